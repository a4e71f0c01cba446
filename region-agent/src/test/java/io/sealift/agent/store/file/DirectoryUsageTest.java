package io.sealift.agent.store.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.store.OrphanFilePolicy;
import io.sealift.agent.store.ReferencedFiles;
import io.sealift.agent.store.StoreSweeper;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.SegmentFileName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the sweeper of a directory reports as the store's use. */
class DirectoryUsageTest implements ReferencedFiles {
  @TempDir Path directory;
  private FileStore store;
  private StoreSweeper sweeper;

  @BeforeEach
  void open() throws Exception {
    store = new FileStore(directory, 0);
    Clock later = Clock.offset(Clock.systemUTC(), Duration.ofHours(1));
    sweeper = store.sweeper(new OrphanFilePolicy(this, ids -> {}, Duration.ofMinutes(10), later));
  }

  @Override
  public Set<SegmentFileName> listedIn(byte[] manifest) {
    return Set.of();
  }

  @Override
  public boolean isManifestVerified(SnapshotId snapshot) {
    return false;
  }

  private Path file(String snapshot, String name) throws IOException {
    return Files.createDirectories(directory.resolve("snapshots/" + snapshot)).resolve(name);
  }

  private Optional<Long> sweep() {
    sweeper.run();
    return sweeper.measureUsedBytes(false);
  }

  @Test
  void aSharedFileCountsOnceUntilItsLastSnapshotIsDeleted() throws Exception {
    Path base = Files.write(file("s-1", "base"), new byte[1000]);
    Files.write(file("s-1", "own"), new byte[200]);
    Files.createLink(file("s-2", "base"), base);
    Files.write(file("s-2", "overlay"), new byte[30]);
    Files.createLink(directory.resolve("link-of-a-backup"), base);
    assertThat(sweep()).contains(1230L);

    store.delete(new SnapshotId("s-1"));
    assertThat(sweep()).contains(1030L);

    store.delete(new SnapshotId("s-2"));
    assertThat(sweep()).contains(0L);
  }

  @Test
  void theFilesOfARunningImportCountAndAStoreWithoutChangesIsNotCountedAgain() throws Exception {
    Path first = Files.write(file("s-1", "first"), new byte[100]);
    Files.setLastModifiedTime(first.getParent(), FileTime.fromMillis(0));
    assertThat(sweep()).contains(100L);

    Files.write(file("s-1", "second"), new byte[20]);
    store.commit(new SnapshotId("s-1"), new byte[3]);
    assertThat(sweep()).contains(123L);

    // Stored files never grow, so only a needless count would see this.
    Files.write(first, new byte[5000]);
    assertThat(sweep()).contains(123L);
  }

  @Test
  void aLargeStoreIsCountedInSeveralSweeps() throws Exception {
    Path base = Files.write(directory.resolve("base"), new byte[7]);
    for (int snapshot = 0; snapshot < 3; snapshot++) {
      Path first = Files.createLink(file("s-" + snapshot, "first"), base);
      for (int i = 0; i < DirectoryUsage.FILES_PER_CALL / 2; i++) {
        Files.createLink(first.resolveSibling("link-" + i), base);
      }
    }

    assertThat(sweep()).isEmpty();
    assertThat(sweep()).contains(7L);
  }
}
