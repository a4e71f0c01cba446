package io.sealift.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transfers that are interrupted, paused, cancelled or started twice, and files that change. */
@Tag("slow")
class ResumedTransferTest extends WithTransfers {
  @Test
  void anInterruptedImportGoesOnWithTheSameToken() throws IOException {
    Path system = disk("system.raw", 2 << 20, 0, 5, 9, 13, 17, 21, 25, 29);
    interruptAt(4);
    CliRun broken = importing(system, "--connections", "1");
    assertThat(broken.exitCode()).isEqualTo(130);
    assertThat(broken.err().lines())
        .containsExactly(
            "sealift: interrupted",
            "sealift: to continue: sealift image import --json --region a --name golden %s --connections 1"
                .formatted(system));
    assertThat(coordinator.cancelled).isEmpty();
    int before = agent.received.get();
    agent.fault = n -> 0;

    CliRun run = importing(system);

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(coordinator.imports).hasSize(1);
    assertThat(before).isEqualTo(3 * BLOCK);
    assertThat(agent.received.get()).isEqualTo(8 * BLOCK);
    String jobId = run.json().path("jobId").asText();
    assertThat(agent.disk(FakeCoordinator.snapshotId(jobId, 0)))
        .isEqualTo(Files.readAllBytes(system));
    assertThat(leftOf(system)).isEmpty();
  }

  @Test
  void anImportGoesOnAfterItsOlderVersionWasDeletedAndItsKeyRenamed() throws IOException {
    Path system = disk("system.raw", 2 << 20, 0, 5, 9, 13, 17);
    coordinator.replies.put(
        "GET /v1/lookup", new FakeCoordinator.Reply(200, "{\"image\":{\"imageId\":\"m-old\"}}"));
    reply("keys", "{\"keyId\":\"key-1\",\"region\":\"a\",\"aliases\":[\"alias/mine\"]}");
    interruptAt(3);
    String[] options = {"--base", "web", "--key", "mine", "--connections", "1"};
    assertThat(importing(system, options).exitCode()).isEqualTo(130);
    agent.fault = n -> 0;
    coordinator.replies.remove("GET /v1/lookup");
    reply("keys", "");

    CliRun run = importing(system, options);

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(coordinator.imports).hasSize(1);
    List<String> requests =
        coordinator.seen.stream()
            .filter(request -> request.pathAndQuery().equals("/v1/imports"))
            .map(request -> request.body().replace(",\"afterVersion\":0", ""))
            .toList();
    assertThat(requests).hasSize(2).containsOnly(requests.get(0));
    assertThat(requests.get(0)).contains("\"baseId\":\"m-old\"", "\"keyId\":\"key-1\"");
    assertThat(leftOf(system)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"web", "m-0123456789abcdefghij"})
  void anImportWithATokenGoesOnAfterItsOlderVersionWasDeleted(String base) throws IOException {
    Path system = disk("system.raw", 1 << 20, 0);
    reply("images", "");
    String command = "image import --region a --request-token t1 --base %s %s";

    CliRun run =
        CliRun.of(coordinator.environment(), command.formatted(base, system).split(" ", -1));

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(run.err().lines())
        .filteredOn(line -> line.contains("--base"))
        .containsExactly(
            "--base: region a has no single image \"%s\"; Sealift chooses the older version"
                .formatted(base));
    assertThat(coordinator.imports.values())
        .singleElement()
        .satisfies(request -> assertThat(request.has("baseId")).isFalse());
  }

  /** Without a token, the import is new, and the name is a mistake. */
  @Test
  void aNewImportNeedsTheOlderVersionThatItNames() throws IOException {
    reply("images", "");

    CliRun run = importing(disk("system.raw", 1 << 20, 0), "--base", "web");

    assertThat(run.exitCode()).isEqualTo(3);
    assertThat(coordinator.imports).isEmpty();
  }

  private void reply(String collection, String object) {
    coordinator.replies.put(
        "GET /v1/" + collection,
        new FakeCoordinator.Reply(200, "{\"%s\":[%s]}".formatted(collection, object)));
  }

  @Test
  void anImportNeverMixesTwoStatesOfAFileWithTheSameToken() throws IOException {
    Path system = disk("system.raw", 2 << 20, 0, 5, 9, 13, 17, 21, 25, 29);
    interruptAt(4);
    importing(system, "--request-token", "t1", "--connections", "1");
    agent.fault = n -> 0;
    FileTime before = Files.getLastModifiedTime(system);
    change(system, 5);
    Files.setLastModifiedTime(system, before);

    CliRun run = importing(system, "--request-token", "t1");

    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.err())
        .contains(
            "system.raw is not the disk that this import started with: segment 1 differs",
            "the import was cancelled",
            "a new import needs another --request-token");
    assertThat(coordinator.completed).isEmpty();
    assertThat(coordinator.cancelled).containsExactly("j-t1");
  }

  @Test
  void aTokenOfAFinishedImportIsOnlyTakenForTheSameBytes() throws IOException {
    Path system = disk("system.raw", 2 << 20, 0, 5, 9, 13);
    assertThat(importing(system, "--request-token", "t1").exitCode()).isZero();

    CliRun again = importing(system, "--request-token", "t1");
    change(system, 5);
    CliRun changed = importing(system, "--request-token", "t1");

    assertThat(again.exitCode()).as(again.err()).isZero();
    assertThat(again.json().path("imageId").asText()).isEqualTo("m-t1");
    assertThat(again.json().path("sentBytes").asLong()).isZero();
    assertThat(changed.exitCode()).isEqualTo(1);
    assertThat(changed.err()).contains("segment 1 differs", "another --request-token");
    assertThat(changed.out()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anImportOfAFileThatChangedSinceCancelsTheOldOneAndStartsAnew(boolean grown)
      throws IOException {
    Path system = disk("system.raw", 2 << 20, 0, 5, 9, 13, 17, 21, 25, 29);
    interruptAt(4);
    importing(system, "--connections", "1");
    agent.fault = n -> 0;
    Set<String> first = Set.copyOf(coordinator.imports.keySet());
    if (grown) {
      append(system);
    } else {
      change(system, 5);
    }

    CliRun run = importing(system);

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(coordinator.cancelled).containsExactlyElementsOf(first);
    assertThat(agent.disk(FakeCoordinator.snapshotId(run.json().path("jobId").asText(), 0)))
        .isEqualTo(Files.readAllBytes(system));
    assertThat(leftOf(system)).isEmpty();
  }

  /** An import ends by itself if it is not continued for a day. */
  @Test
  void anImportWhoseJobHasEndedMeanwhileStartsAnew() throws IOException {
    Path system = disk("system.raw", 1 << 20, 0, 4, 8, 12);
    interruptAt(2);
    assertThat(importing(system, "--connections", "1").exitCode()).isEqualTo(130);
    agent.fault = n -> 0;
    coordinator.cancelled.addAll(coordinator.imports.keySet());

    CliRun run = importing(system);

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(agent.disk(FakeCoordinator.snapshotId(run.json().path("jobId").asText(), 0)))
        .isEqualTo(Files.readAllBytes(system));
    assertThat(leftOf(system)).isEmpty();
  }

  @Test
  void anImportThatNeverStartedLooksUpItsNamesAgainAfterARefusal() throws IOException {
    Path system = disk("system.raw", 1 << 20, 0, 4, 8, 12);
    coordinator.replies.put("POST /v1/imports", FakeCoordinator.error(500, "InternalError"));
    importing(system);
    assertThat(leftOf(system)).isNotEmpty();

    coordinator.replies.put("POST /v1/imports", FakeCoordinator.error(403, "Forbidden"));
    importing(system);
    assertThat(leftOf(system)).isNotEmpty();

    coordinator.replies.put("POST /v1/imports", FakeCoordinator.error(404, "ImageNotFound"));
    importing(system);
    assertThat(leftOf(system)).isEmpty();
  }

  @Test
  void aFileThatChangesIsRefusedAndNotCompleted() throws IOException {
    Path system = disk("system.raw", 1 << 20, 0, 4, 8, 12);
    agent.fault =
        n -> {
          if (n == 2) {
            append(system);
          }
          return 0;
        };

    CliRun run = importing(system, "--connections", "1");

    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.err()).contains("changed during the import; the import was cancelled");
    assertThat(leftOf(system)).isEmpty();
    assertThat(coordinator.completed).isEmpty();
    assertThat(coordinator.cancelled).hasSize(1);
  }

  @Test
  void anImportThatIsPausedGoesOnWhenItsJobDoes() throws IOException {
    Path system = disk("system.raw", 2 << 20, 0, 5, 9, 13);
    agent.fault =
        n -> {
          if (n == 2) {
            coordinator.paused.set(2);
          }
          return n == 2 ? 409 : 0;
        };

    CliRun run = importing(system, "--request-token", "t1", "--connections", "1");

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(coordinator.cancelled).isEmpty();
    assertThat(agent.disk(FakeCoordinator.snapshotId("j-t1", 0)))
        .isEqualTo(Files.readAllBytes(system));
  }

  @Test
  void anImportThatIsCancelledBeforeItIsCompleteEnds() throws IOException {
    coordinator.refuseComplete.set(Integer.MAX_VALUE);
    agent.fault =
        n -> {
          coordinator.cancelled.addAll(coordinator.imports.keySet());
          return 0;
        };

    assertThat(importing(disk("system.raw", 1 << 20, 0)).exitCode()).isEqualTo(5);
  }

  @Test
  void anImportThatIsCancelledWhileItSendsLeavesNothingBehind() throws IOException {
    agent.fault =
        n -> {
          coordinator.cancelled.addAll(coordinator.imports.keySet());
          return 409;
        };

    Path system = disk("system.raw", 1 << 20, 0);

    CliRun run = importing(system);

    assertThat(run.exitCode()).isEqualTo(5);
    assertThat(run.err()).contains("import cancelled");
    assertThat(leftOf(system)).isEmpty();
  }

  @Test
  void anInterruptedExportFetchesOnlyWhatIsMissing() throws IOException {
    Path system = disk("system.raw", 2 << 20, 0, 5, 9, 13, 17, 21, 25, 29);
    importing(system, "--request-token", "t1");
    Path output = directory.resolve("out.raw");
    int afterImport = agent.requests.get();
    interruptAt(afterImport + 4);
    CliRun broken = exporting("m-t1", output, "--connections", "1");
    assertThat(broken.exitCode()).isEqualTo(130);
    assertThat(broken.err()).contains("to continue: sealift image export --json m-t1 --region a");
    assertThat(output).doesNotExist();
    agent.fault = n -> 0;

    CliRun run = exporting("m-t1", output);

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(run.json().path("receivedBytes").asLong()).isEqualTo(5 * BLOCK);
    assertThat(Files.mismatch(system, output)).isEqualTo(-1);
  }

  @Test
  void anInterruptedExportOntoAnOlderFileStillReceivesOnlyTheDifference() throws IOException {
    Path system = disk("system.raw", 2 << 20, 0, 5, 9, 13, 17, 21, 25, 29);
    Path output = Files.copy(system, directory.resolve("out.raw"));
    for (int block : new int[] {5, 17, 29}) {
      change(system, block);
    }
    importing(system, "--request-token", "t1");
    interruptAt(agent.requests.get() + 4);
    String[] options = {"--force", "--connections", "1"};
    assertThat(exporting("m-t1", output, options).exitCode()).isEqualTo(130);
    assertThat(Files.mismatch(system, output)).isPositive();
    agent.fault = n -> 0;

    CliRun run = exporting("m-t1", output, options);

    assertThat(run.exitCode()).as(run.err()).isZero();
    // The first run received block 5.
    assertThat(run.json().path("receivedBytes").asLong()).isEqualTo(2 * BLOCK);
    assertThat(Files.mismatch(system, output)).isEqualTo(-1);
  }

  @Test
  void aSecondExportToTheSameFileIsRefused() throws Exception {
    Path system = disk("system.raw", 1 << 20, 0, 4, 8);
    importing(system, "--request-token", "t1");
    Path output = directory.resolve("out.raw");
    int afterImport = agent.requests.get();
    AtomicReference<CliRun> second = new AtomicReference<>();
    agent.fault =
        n -> {
          if (n == afterImport + 2) {
            second.set(exporting("m-t1", output));
          }
          return 0;
        };

    CliRun first = exporting("m-t1", output, "--connections", "1");

    CliRun refused = Objects.requireNonNull(second.get());
    assertThat(refused.exitCode()).isEqualTo(4);
    assertThat(refused.err()).contains("another export is writing " + output + ".part");
    assertThat(first.exitCode()).as(first.err()).isZero();
    assertThat(Files.mismatch(system, output)).isEqualTo(-1);
    assertThat(leftOf(output)).isEmpty();
  }

  private static void append(Path file) {
    try (RandomAccessFile disk = new RandomAccessFile(file.toFile(), "rw")) {
      disk.seek(disk.length());
      disk.write(1);
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }
}
