package io.sealift.agent.store.file;

import static io.sealift.agent.store.SegmentStoreContract.ATTEMPT;
import static io.sealift.agent.store.SegmentStoreContract.SNAPSHOT;
import static io.sealift.testing.Prerequisites.assumeMachine;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.agent.store.OrphanFilePolicy;
import io.sealift.agent.store.ReferencedFiles;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.WritableSegmentFile;
import io.sealift.model.AgentId;
import io.sealift.model.AttemptId;
import io.sealift.model.FailureCode;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.SegmentFileName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OrphanFileSweeperTest {
  @TempDir Path directory;

  private FileStore newStore() throws Exception {
    return new FileStore(directory, 0);
  }

  @Test
  void aFullDiskIsNoSpaceAndLeavesNoFile() throws Exception {
    Path mount = Files.createDirectory(directory.resolve("small"));
    assumeMachine(mountSmall(mount), "needs the right to mount a tmpfs");
    try {
      FileStore store = new FileStore(mount, 0);
      store.prepare(SNAPSHOT);
      assertThatThrownBy(() -> fill(store))
          .isInstanceOfSatisfying(
              StoreException.class, e -> assertThat(e.code()).isEqualTo(FailureCode.NO_SPACE));
      assertThat(mount.resolve("snapshots/s-1")).isEmptyDirectory();
    } finally {
      run("umount", mount.toString());
    }
  }

  private static void fill(FileStore store) throws StoreException {
    try (WritableSegmentFile file = store.create(SNAPSHOT, 0, ATTEMPT)) {
      for (int i = 0; i < 64; i++) {
        file.write(ByteBuffer.wrap(new byte[64 << 10]), i * (64L << 10));
      }
      file.complete();
    }
  }

  /** In the words of Netty's sendfile over a disk with a bad sector. */
  @Test
  void aFileWithABadSectorIsDamage() {
    StoreException damage =
        StoreException.ofSegment(
            "segment 3 of snapshot s-1",
            new IOException("sendfile(..) failed with error(-5): Input/output error"));

    assertThat(damage.code()).isEqualTo(FailureCode.SOURCE_CORRUPT);
    assertThat(damage)
        .hasMessage(
            "segment 3 of snapshot s-1 cannot be read from the region's store: the disk reports an"
                + " error");
  }

  private static boolean mountSmall(Path mount) throws Exception {
    try {
      return run("mount", "-t", "tmpfs", "-o", "size=1m", "tmpfs", mount.toString());
    } catch (IOException e) {
      return false;
    }
  }

  private static boolean run(String... command) throws Exception {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    return process.waitFor(10, TimeUnit.SECONDS) && process.exitValue() == 0;
  }

  @Test
  void anAgentIdRunsOnce() throws Exception {
    try (AgentIdLock held = AgentIdLock.acquire(directory, new AgentId("agent-1"))) {
      assertThat(held).isNotNull();
      AgentIdLock.acquire(directory, new AgentId("agent-2")).close();
      assertThatThrownBy(() -> AgentIdLock.acquire(directory, new AgentId("agent-1")))
          .hasMessage(
              "cannot use the store as agent agent-1: an agent with this id is already running");
    }
    AgentIdLock.acquire(directory, new AgentId("agent-1")).close();
  }

  /** What every manifest names. */
  private record Named(Set<SegmentFileName> files, boolean certain) implements ReferencedFiles {
    @Override
    public Set<SegmentFileName> listedIn(byte[] manifest) {
      return files;
    }

    @Override
    public boolean isManifestVerified(SnapshotId snapshot) {
      return certain;
    }
  }

  @Test
  void theSweeperDeletesStrayFilesIfItIsCertainAndReportsUncommittedSnapshots() throws Exception {
    FileStore store = newStore();
    SnapshotId open = new SnapshotId("s-open");
    SegmentFileName named = new SegmentFileName(0, ATTEMPT);
    SegmentFileName stray = new SegmentFileName(0, new AttemptId("a-stray"));
    for (SnapshotId snapshot : List.of(SNAPSHOT, open)) {
      store.prepare(snapshot);
      write(store, snapshot, named);
      write(store, snapshot, stray);
    }
    store.commit(SNAPSHOT, new byte[] {1});
    List<SnapshotId> reported = new ArrayList<>();
    Clock later = Clock.offset(Clock.systemUTC(), Duration.ofHours(1));

    ReferencedFiles doubtful = new Named(Set.of(named), false);
    store.sweeper(new OrphanFilePolicy(doubtful, ids -> {}, Duration.ofMinutes(10), later)).run();
    assertThat(store.files(SNAPSHOT, 0)).hasSize(2);

    ReferencedFiles certain = new Named(Set.of(named), true);
    store
        .sweeper(new OrphanFilePolicy(certain, reported::addAll, Duration.ofMinutes(10), later))
        .run();

    assertThat(reported).containsExactly(open);
    assertThat(store.files(SNAPSHOT, 0)).containsExactly(named);
    assertThat(store.files(open, 0)).containsExactlyInAnyOrder(named, stray);
  }

  @Test
  void theSweeperDeletesOldUnfinishedFilesOnlyInCommittedSnapshots() throws Exception {
    FileStore store = newStore();
    SnapshotId open = new SnapshotId("s-open");
    store.prepare(open);
    store.prepare(SNAPSHOT);
    store.commit(SNAPSHOT, new byte[] {1});
    Path left = Files.createFile(directory.resolve("snapshots/s-1/00000000-a-1.seg.part"));
    Clock later = Clock.offset(Clock.systemUTC(), Duration.ofHours(1));

    try (WritableSegmentFile slow = store.create(open, 0, ATTEMPT)) {
      store
          .sweeper(
              new OrphanFilePolicy(
                  new Named(Set.of(new SegmentFileName(0, ATTEMPT)), true),
                  ids -> {},
                  Duration.ofMinutes(10),
                  later))
          .run();
      slow.complete();
    }

    assertThat(left).doesNotExist();
    assertThat(store.files(open, 0)).hasSize(1);
  }

  @Test
  void theSweeperLeavesYoungFilesAlone() throws Exception {
    FileStore store = newStore();
    store.prepare(SNAPSHOT);
    write(store, SNAPSHOT, new SegmentFileName(0, ATTEMPT));
    store.commit(SNAPSHOT, new byte[] {1});

    ReferencedFiles none = new Named(Set.of(), true);
    store
        .sweeper(
            new OrphanFilePolicy(none, ids -> {}, Duration.ofMinutes(10), InstantSource.system()))
        .run();

    assertThat(store.files(SNAPSHOT, 0)).hasSize(1);
  }

  /** Reading thousands of images every few seconds would keep a processor busy. */
  @ParameterizedTest
  @ValueSource(longs = {0, -5, 5})
  void theSweeperReadsAnUnchangedSnapshotOnceWhereverTheClockJumps(long hours) throws Exception {
    FileStore store = newStore();
    SegmentFileName kept = new SegmentFileName(0, ATTEMPT);
    SegmentFileName stray = new SegmentFileName(1, new AttemptId("a-stray"));
    store.prepare(SNAPSHOT);
    write(store, SNAPSHOT, kept);
    store.commit(SNAPSHOT, new byte[] {1});
    AtomicInteger read = new AtomicInteger();
    AtomicReference<Duration> ahead = new AtomicReference<>(Duration.ofHours(10));
    ReferencedFiles counting =
        new ReferencedFiles() {
          @Override
          public Set<SegmentFileName> listedIn(byte[] manifest) {
            read.incrementAndGet();
            return Set.of(kept);
          }

          @Override
          public boolean isManifestVerified(SnapshotId snapshot) {
            return true;
          }
        };
    Runnable sweeper =
        store.sweeper(
            new OrphanFilePolicy(
                counting,
                ids -> {},
                Duration.ofMinutes(10),
                () -> Instant.now().plus(ahead.get())));

    sweeper.run();
    sweeper.run();
    assertThat(read).hasValue(1);

    write(store, SNAPSHOT, stray);
    ahead.updateAndGet(before -> before.plusHours(hours));
    sweeper.run();
    assertThat(store.files(SNAPSHOT, 0)).containsExactly(kept);
    assertThat(store.files(SNAPSHOT, 1)).isEmpty();
  }

  @Test
  void cleanSnapshotsTakeTurnsAlsoWhileTheStoreGetsNewOnes() throws Exception {
    FileStore store = newStore();
    List<SnapshotId> all = new ArrayList<>();
    for (int i = 0; i < OrphanFileSweeper.CLEAN_PER_SWEEP + 10; i++) {
      all.add(new SnapshotId("s-" + i));
      store.prepare(all.get(i));
      store.commit(all.get(i), new byte[] {1});
    }
    Clock later = Clock.offset(Clock.systemUTC(), Duration.ofHours(1));
    Runnable sweeper =
        store.sweeper(
            new OrphanFilePolicy(
                new Named(Set.of(), true), ids -> {}, Duration.ofMinutes(10), later));
    sweeper.run();
    for (SnapshotId snapshot : all) {
      write(store, snapshot, new SegmentFileName(0, ATTEMPT));
    }
    store.prepare(new SnapshotId("s-new"));

    sweeper.run();
    assertThat(files(store, all)).isEqualTo(10);
    sweeper.run();
    assertThat(files(store, all)).isZero();
  }

  private static int files(FileStore store, List<SnapshotId> snapshots) throws StoreException {
    int files = 0;
    for (SnapshotId snapshot : snapshots) {
      files += store.files(snapshot, 0).size();
    }
    return files;
  }

  @Test
  void theSweeperReportsNewAndOpenSnapshotsEachTime() throws Exception {
    FileStore store = newStore();
    store.prepare(SNAPSHOT);
    List<SnapshotId> reported = new ArrayList<>();
    Clock later = Clock.offset(Clock.systemUTC(), Duration.ofHours(1));
    Runnable sweeper =
        store.sweeper(
            new OrphanFilePolicy(
                new Named(Set.of(), true), reported::addAll, Duration.ofMinutes(10), later));

    sweeper.run();
    sweeper.run();
    assertThat(reported).containsExactly(SNAPSHOT, SNAPSHOT);

    SnapshotId open = new SnapshotId("s-open");
    store.prepare(open);
    sweeper.run();
    assertThat(reported).hasSize(4).contains(open);
  }

  @Test
  void aManifestThatCannotBeReadKeepsNothingElseFromBeingSwept() throws Exception {
    FileStore store = newStore();
    SnapshotId open = new SnapshotId("s-open");
    store.prepare(open);
    store.prepare(SNAPSHOT);
    store.commit(SNAPSHOT, new byte[] {1});
    List<SnapshotId> reported = new ArrayList<>();
    ReferencedFiles damaged =
        new ReferencedFiles() {
          @Override
          public Set<SegmentFileName> listedIn(byte[] manifest) throws StoreException {
            throw new StoreException(FailureCode.STORE_FAILED, "cannot read a manifest");
          }

          @Override
          public boolean isManifestVerified(SnapshotId snapshot) {
            return false;
          }
        };

    store
        .sweeper(
            new OrphanFilePolicy(
                damaged, reported::addAll, Duration.ofMinutes(10), InstantSource.system()))
        .run();

    assertThat(reported).containsExactly(open);
  }

  private static void write(FileStore store, SnapshotId snapshot, SegmentFileName name)
      throws StoreException {
    try (WritableSegmentFile file = store.create(snapshot, name.segment(), name.attempt())) {
      file.write(ByteBuffer.wrap(new byte[] {7}), 0);
      file.complete();
    }
  }
}
