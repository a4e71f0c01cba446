package io.sealift.agent.importexport;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.file.StoreLock;
import io.sealift.copy.AccountId;
import io.sealift.copy.AgentId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeftoversTest {
  private static final AgentId FIRST = new AgentId("first");
  private static final AgentId SECOND = new AgentId("second");
  private static final AccountId ACME = new AccountId("acme");

  @TempDir Path directory;
  private Path bucket = Path.of("");

  @BeforeEach
  void makeBucket() throws IOException {
    bucket = Files.createDirectories(directory.resolve("exchange/acme/images/nightly"));
    Files.writeString(bucket.resolve(".hidden.part"), "a user's own");
  }

  private ImportExportDirectory exchange(AgentId agent) throws StoreException {
    return ImportExportDirectory.open(
        directory.resolve("exchange"), directory.resolve("store"), agent, Optional.empty());
  }

  /** Begins an export and a conversion, and never ends them. */
  private void beginWork(ImportExportDirectory exchange) throws Exception {
    ExportedFile output = exchange.create(ACME, "images", "nightly/vm.raw", "a-1");
    output.write(ByteBuffer.wrap(new byte[] {1, 2, 3}), 0);
    exchange.scratch().file("a-2.raw").open().close();
    assertThat(names(bucket)).containsExactly(".hidden.part", ".vm.raw.a-1.part");
  }

  private static List<String> names(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  @Test
  void whatADeadAgentLeftIsDeletedByAnother() throws Exception {
    StoreLock life = StoreLock.acquire(directory.resolve("store"), FIRST);
    beginWork(exchange(FIRST));
    StoreLock other = StoreLock.acquire(directory.resolve("store"), SECOND);
    ImportExportDirectory survivor = exchange(SECOND);

    survivor.leftovers().sweep();
    assertThat(names(bucket)).containsExactly(".hidden.part", ".vm.raw.a-1.part");
    assertThat(names(directory.resolve("store/scratch"))).containsExactly("first", "second");

    life.close();
    survivor.leftovers().sweep();
    assertThat(names(bucket)).containsExactly(".hidden.part");
    assertThat(names(directory.resolve("store/scratch"))).containsExactly("second");
    other.close();
  }

  @Test
  void aLinkInPlaceOfAFolderIsNotFollowed() throws Exception {
    Path scratch = Files.createDirectories(directory.resolve("store/scratch"));
    Files.createSymbolicLink(scratch.resolve("first"), bucket);

    exchange(FIRST);

    assertThat(names(bucket)).containsExactly(".hidden.part");
  }

  @Test
  void anAgentThatStartsAgainDeletesWhatItLeft() throws Exception {
    beginWork(exchange(FIRST));

    ImportExportDirectory restarted = exchange(FIRST);

    assertThat(names(bucket)).containsExactly(".hidden.part");
    assertThat(names(directory.resolve("store/scratch/first"))).isEmpty();
    assertThat(restarted.scratch()).isNotNull();
  }

  @Test
  void aFinishedExportLeavesNothingBesideIt() throws Exception {
    ImportExportDirectory exchange = exchange(FIRST);
    try (ExportedFile output = exchange.create(ACME, "images", "nightly/vm.raw", "a-1")) {
      output.complete(5);
    }
    try (ExportedFile output = exchange.create(ACME, "images", "nightly/cut.raw", "a-2")) {
      output.write(ByteBuffer.wrap(new byte[] {1}), 0);
    }

    assertThat(names(bucket)).containsExactly(".hidden.part", "vm.raw");
    assertThat(names(directory.resolve("store/scratch/first"))).isEmpty();
  }

  @Test
  void foreignFilesDoNotEndTheSweep() throws Exception {
    Path scratch = Files.createDirectories(directory.resolve("store/scratch"));
    for (int i = 0; i < 10; i++) {
      Files.createFile(scratch.resolve("_foreign" + i));
      Files.createDirectory(scratch.resolve("dead" + i));
    }

    try (StoreLock lock = StoreLock.acquire(directory.resolve("store"), SECOND)) {
      exchange(lock.agentId()).leftovers().sweep();
    }

    assertThat(names(scratch)).hasSize(11).noneMatch(name -> name.contains("dead"));
  }
}
