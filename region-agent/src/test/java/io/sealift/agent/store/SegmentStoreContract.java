package io.sealift.agent.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.agent.snapshot.ShuffledSegment;
import io.sealift.model.AttemptId;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotId;
import io.sealift.model.StopSignal;
import io.sealift.protocol.message.SegmentFileName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The promises of every store. */
public abstract class SegmentStoreContract {
  public static final SnapshotId SNAPSHOT = new SnapshotId("s-1");
  public static final AttemptId ATTEMPT = new AttemptId("a-1");
  protected static final SnapshotId NEWER = new SnapshotId("s-2");
  protected static final SegmentFileName FILE = new SegmentFileName(0, ATTEMPT);
  private SegmentStore store;

  /** Opens the store of this test as one more agent. The store is empty at first. */
  protected abstract SegmentStore open() throws StoreException;

  /** Whether a linked file takes no space in this store. */
  protected abstract boolean hasHardLinks();

  /** Whether a later attempt finds the bytes of an interrupted one. */
  protected boolean keepsParts() {
    return true;
  }

  @BeforeEach
  void makeStore() throws Exception {
    store = open();
  }

  @Test
  void aFileIsVisibleToAllAgentsOnlyWhenItIsComplete() throws Exception {
    SegmentStore other = open();
    SegmentFileName name = new SegmentFileName(0, ATTEMPT);
    store.prepare(SNAPSHOT);
    try (WritableSegmentFile file = store.create(SNAPSHOT, 0, ATTEMPT)) {
      file.write(ByteBuffer.wrap(new byte[10]), 0);
      assertThat(other.files(SNAPSHOT, 0)).isEmpty();
      assertThatThrownBy(() -> other.open(SNAPSHOT, name))
          .isInstanceOfSatisfying(
              StoreException.class,
              e -> assertThat(e.code()).isEqualTo(FailureCode.SOURCE_CORRUPT));

      file.complete();
    }
    assertThat(other.files(SNAPSHOT, 0)).containsExactly(name);
    assertThat(other.files(SNAPSHOT, 1)).isEmpty();
  }

  @Test
  void aFileOfADeletedSnapshotCannotBeCompleted() throws Exception {
    store.prepare(SNAPSHOT);
    try (WritableSegmentFile file = store.create(SNAPSHOT, 0, ATTEMPT)) {
      open().delete(SNAPSHOT);
      assertThatThrownBy(file::complete).isInstanceOf(StoreException.class);
    }
    assertThat(store.snapshots()).isEmpty();
    assertThat(store.files(SNAPSHOT, 0)).isEmpty();
  }

  @Test
  void onlyRetainedFilesAndTheManifestStay() throws Exception {
    SegmentFileName named = new SegmentFileName(0, ATTEMPT);
    store.prepare(SNAPSHOT);
    write(0, ATTEMPT, "x", "y");
    write(0, new AttemptId("a-2"), "x", "y");
    store.commit(SNAPSHOT, bytes("manifest"));

    store.retain(SNAPSHOT, Set.of(named));

    assertThat(store.files(SNAPSHOT, 0)).containsExactly(named);
    assertThat(store.manifest(SNAPSHOT)).contains(bytes("manifest"));
  }

  @Test
  void aSnapshotIsFinishedByItsCommit() throws Exception {
    store.prepare(SNAPSHOT);
    store.requireUnfinished(SNAPSHOT);
    store.commit(SNAPSHOT, bytes("manifest"));

    assertThat(open().isCommitted(SNAPSHOT)).isTrue();
    assertThatThrownBy(() -> store.requireUnfinished(SNAPSHOT)).hasMessageContaining("finished");
  }

  @Test
  void aCompleteFileIsReadBack() throws Exception {
    store.prepare(SNAPSHOT);
    write(3, ATTEMPT, "head", "body");

    try (StoredFile file = store.open(SNAPSHOT, new SegmentFileName(3, ATTEMPT))) {
      ByteBuffer read = ByteBuffer.allocate(8);
      file.read(read, 0);
      assertThat(file.lengthBytes()).isEqualTo(8);
      assertThat(new String(read.array(), StandardCharsets.UTF_8)).isEqualTo("headbody");
    }
  }

  @Test
  void anUnfinishedFileCanBeReadAndShortened() throws Exception {
    store.prepare(SNAPSHOT);
    try (WritableSegmentFile file = store.create(SNAPSHOT, 0, ATTEMPT)) {
      file.write(ByteBuffer.wrap(bytes("early")), 100);
      ByteBuffer moved = ByteBuffer.allocate(5);
      file.read(moved, 100);
      assertThatThrownBy(() -> file.read(ByteBuffer.allocate(6), 100))
          .isInstanceOf(StoreException.class);
      file.write(moved.flip(), 0);
      file.truncate(5);
      file.complete();
    }

    assertThat(content(new SegmentFileName(0, ATTEMPT))).isEqualTo(bytes("early"));
  }

  @Test
  void blocksAreStoredAlikeInWhateverOrderTheyArrive() throws Exception {
    store.prepare(SNAPSHOT);
    for (int seed = 0; seed < 10; seed++) {
      ShuffledSegment segment = new ShuffledSegment(seed);
      AttemptId attempt = new AttemptId("a-" + seed);
      try (WritableSegmentFile file = store.create(SNAPSHOT, 0, attempt)) {
        segment.write(file, attempt);
        file.complete();
      }

      assertThat(content(new SegmentFileName(0, attempt)))
          .as("seed %d", seed)
          .isEqualTo(segment.expectedFile());
    }
  }

  private byte[] content(SegmentFileName name) throws StoreException {
    return content(SNAPSHOT, name);
  }

  private byte[] content(SnapshotId snapshot, SegmentFileName name) throws StoreException {
    try (StoredFile file = store.open(snapshot, name)) {
      ByteBuffer all = ByteBuffer.allocate((int) file.lengthBytes());
      file.read(all, 0);
      return all.array();
    }
  }

  @Test
  void aFileThatIsNotCompleteIsGoneAfterClose() throws Exception {
    store.prepare(SNAPSHOT);
    try (WritableSegmentFile file = store.create(SNAPSHOT, 0, ATTEMPT)) {
      file.write(ByteBuffer.wrap(new byte[10]), 0);
    }
    assertThat(store.files(SNAPSHOT, 0)).isEmpty();
  }

  @Test
  void theBytesOfAnAttemptStayForTheNextOneAtItsSegment() throws Exception {
    store.prepare(SNAPSHOT);
    try (WritableSegmentFile file = store.create(SNAPSHOT, 1, ATTEMPT)) {
      file.write(ByteBuffer.wrap(bytes("half")), 0);
      file.flush();
    }
    write(10, ATTEMPT, "fini", "shed");

    if (!keepsParts()) {
      assertThat(store.cache().directory()).isEmptyDirectory();
      return;
    }
    assertThat(parts(1)).singleElement().satisfies(part -> assertThat(part).hasContent("half"));
    assertThat(parts(10))
        .singleElement()
        .satisfies(part -> assertThat(part).hasContent("finished"));
    assertThat(store.cache().otherParts(SNAPSHOT, new SegmentFileName(1, ATTEMPT))).isEmpty();
    store.cache().deleteParts(SNAPSHOT, 1);
    assertThat(parts(1)).isEmpty();
    assertThat(parts(10)).hasSize(1);
  }

  @Test
  void anAttemptDoesNotNeedItsSpareFile() throws Exception {
    store.prepare(SNAPSHOT);
    try (WritableSegmentFile file = store.create(SNAPSHOT, 0, ATTEMPT)) {
      file.write(ByteBuffer.wrap(bytes("head")), 0);
      store.cache().deleteParts(SNAPSHOT, 0);
      file.write(ByteBuffer.wrap(bytes("body")), 4);
      file.complete();
    }

    assertThat(content(new SegmentFileName(0, ATTEMPT))).isEqualTo(bytes("headbody"));
  }

  @Test
  void aFinishedSnapshotKeepsItsPatchesButNoBytesOfAttempts() throws Exception {
    store.prepare(SNAPSHOT);
    write(0, ATTEMPT, "x", "y");
    Path patch = patch(SNAPSHOT, "s-0");
    store.commit(SNAPSHOT, bytes("manifest"));

    store.retain(SNAPSHOT, Set.of(new SegmentFileName(0, ATTEMPT)));

    assertThat(parts(0)).isEmpty();
    assertThat(patch).exists();
    assertThat(content(new SegmentFileName(0, ATTEMPT))).isEqualTo(bytes("xy"));
  }

  @Test
  void deletingRemovesTheSpareFilesThatNeedTheSnapshot() throws Exception {
    store.prepare(SNAPSHOT);
    write(0, ATTEMPT, "x", "y");
    Path toIt = patch(SNAPSHOT, "s-0");
    Path fromIt = patch(new SnapshotId("s-2"), SNAPSHOT.value());
    Path unrelated = patch(new SnapshotId("s-11"), "s-10");

    store.delete(SNAPSHOT);

    assertThat(parts(0)).isEmpty();
    assertThat(toIt).doesNotExist();
    assertThat(fromIt).doesNotExist();
    assertThat(unrelated).exists();
  }

  private List<Path> parts(int segment) {
    return store
        .cache()
        .otherParts(SNAPSHOT, new SegmentFileName(segment, new AttemptId("a-next")));
  }

  private Path patch(SnapshotId newer, String older) throws IOException {
    return Files.write(store.cache().patchPath(newer, 0, older), bytes("patch"));
  }

  @Test
  void anAttemptNeverOverwritesAFile() throws Exception {
    store.prepare(SNAPSHOT);
    write(0, ATTEMPT, "x", "y");
    assertThatThrownBy(() -> write(0, ATTEMPT, "other", "bytes"))
        .isInstanceOf(StoreException.class);
    try (StoredFile file = store.open(SNAPSHOT, new SegmentFileName(0, ATTEMPT))) {
      assertThat(file.lengthBytes()).isEqualTo(2);
    }
  }

  @Test
  void aSnapshotThatWasNotPreparedTakesNoFile() {
    assertThatThrownBy(() -> store.create(SNAPSHOT, 0, ATTEMPT))
        .isInstanceOf(StoreException.class)
        .hasMessage("cannot write snapshot s-1: it is not prepared, or deleted");
  }

  @Test
  void preparingTwiceKeepsWhatIsThere() throws Exception {
    store.prepare(SNAPSHOT);
    write(0, ATTEMPT, "x", "y");
    store.prepare(SNAPSHOT);
    assertThat(store.files(SNAPSHOT, 0)).containsExactly(new SegmentFileName(0, ATTEMPT));
  }

  @Test
  void aSnapshotHasNoManifestBeforeItsCommit() throws Exception {
    store.prepare(SNAPSHOT);
    assertThat(store.manifest(SNAPSHOT)).isEmpty();
    assertThat(store.snapshots()).containsExactly(SNAPSHOT);
  }

  @Test
  void theFirstCommitStays() throws Exception {
    store.prepare(SNAPSHOT);
    byte[] first = store.commit(SNAPSHOT, bytes("first"));
    byte[] second = store.commit(SNAPSHOT, bytes("second"));
    assertThat(first).isEqualTo(bytes("first"));
    assertThat(second).isEqualTo(bytes("first"));
    assertThat(store.manifest(SNAPSHOT)).contains(bytes("first"));
  }

  @Test
  void agentsThatCommitAtOnceAgreeOnOneManifest() throws Exception {
    List<SegmentStore> agents = List.of(store, open(), open(), open());
    try (ExecutorService threads = Executors.newFixedThreadPool(agents.size())) {
      for (int round = 0; round < 20; round++) {
        SnapshotId snapshot = new SnapshotId("s-" + round);
        store.prepare(snapshot);
        CyclicBarrier start = new CyclicBarrier(agents.size());
        List<Callable<byte[]>> commits = new ArrayList<>();
        for (SegmentStore agent : agents) {
          byte[] manifest = bytes("of agent " + commits.size());
          commits.add(() -> {
            start.await();
            return agent.commit(snapshot, manifest);
          });
        }

        for (Future<byte[]> result : threads.invokeAll(commits)) {
          assertThat(store.manifest(snapshot)).contains(result.get());
        }
      }
    }
  }

  /** Commits a file that no server keeps with its metadata, and prepares the next snapshot. */
  protected byte[] olderVersion() throws StoreException {
    byte[] content = new byte[(1 << 20) + 7];
    new SplittableRandom(1).nextBytes(content);
    store.prepare(SNAPSHOT);
    try (WritableSegmentFile file = store.create(SNAPSHOT, 0, ATTEMPT)) {
      file.write(ByteBuffer.wrap(content), 0);
      file.complete();
    }
    store.commit(SNAPSHOT, bytes("manifest"));
    store.prepare(NEWER);
    return content;
  }

  private boolean link() throws FailureException {
    return store.link(SNAPSHOT, NEWER, FILE, StopSignal.NONE);
  }

  @Test
  void aLinkedFileOutlivesTheSnapshotThatItCameFrom() throws Exception {
    byte[] content = olderVersion();

    assertThat(link()).isTrue();
    store.syncLinks(NEWER);
    store.delete(SNAPSHOT);

    assertThat(open().files(NEWER, 0)).containsExactly(FILE);
    assertThat(content(NEWER, FILE)).isEqualTo(content);
    store.delete(NEWER);
    assertThat(store.snapshots()).isEmpty();
  }

  @Test
  void deletingTheNewerSnapshotLeavesTheOlderFile() throws Exception {
    byte[] content = olderVersion();
    link();

    store.delete(NEWER);

    assertThat(content(FILE)).isEqualTo(content);
  }

  @Test
  void aSnapshotCanBeDeletedWhileItsFileIsRead() throws Exception {
    olderVersion();

    try (StoredFile _ = store.open(SNAPSHOT, FILE)) {
      open().delete(SNAPSHOT);

      assertThat(store.snapshots()).containsExactly(NEWER);
    }
  }

  @Test
  void linkingNeverReplacesAFile() throws Exception {
    olderVersion();
    try (WritableSegmentFile file = store.create(NEWER, 0, ATTEMPT)) {
      file.write(ByteBuffer.wrap(bytes("first")), 0);
      file.complete();
    }

    assertThat(link()).isTrue();

    assertThat(content(NEWER, FILE)).isEqualTo(bytes("first"));
  }

  @Test
  void twoAttemptsMayLinkOneFileAtOnce() throws Exception {
    byte[] content = olderVersion();
    SegmentStore other = open();

    StopSignal overtaken =
        () -> assertThat(other.link(SNAPSHOT, NEWER, FILE, StopSignal.NONE)).isTrue();

    assertThat(store.link(SNAPSHOT, NEWER, FILE, overtaken)).isTrue();
    assertThat(content(NEWER, FILE)).isEqualTo(content);
  }

  @Test
  void aFileThatIsGoneIsNotLinkedAndOthersStillAre() throws Exception {
    olderVersion();

    assertThat(store.link(SNAPSHOT, NEWER, new SegmentFileName(1, ATTEMPT), StopSignal.NONE))
        .isFalse();
    assertThat(store.link(new SnapshotId("s-gone"), NEWER, FILE, StopSignal.NONE)).isFalse();

    assertThat(store.files(NEWER, 0)).isEmpty();
    assertThat(store.files(NEWER, 1)).isEmpty();
    assertThat(link()).isTrue();
  }

  @Test
  void aLinkDoesNotBringBackADeletedSnapshot() throws Exception {
    olderVersion();
    open().delete(NEWER);

    assertThatThrownBy(this::link)
        .hasMessage("cannot write snapshot s-2: it is not prepared, or deleted");

    assertThat(store.snapshots()).containsExactly(SNAPSHOT);
  }

  @Test
  void onlyAHardLinkIsTheSameFile() throws Exception {
    olderVersion();
    assertThat(store.isSameFile(SNAPSHOT, NEWER, FILE)).isFalse();

    link();

    assertThat(store.hasHardLinks()).isEqualTo(hasHardLinks());
    assertThat(store.isSameFile(SNAPSHOT, NEWER, FILE)).isEqualTo(hasHardLinks());
  }

  @Test
  void aDeletedSnapshotCannotBeCommitted() throws Exception {
    store.prepare(SNAPSHOT);
    store.delete(SNAPSHOT);
    assertThatThrownBy(() -> store.commit(SNAPSHOT, bytes("late")))
        .isInstanceOf(StoreException.class);
    assertThat(store.snapshots()).isEmpty();
  }

  @Test
  void deletingRemovesFilesAndManifest() throws Exception {
    store.prepare(SNAPSHOT);
    write(0, ATTEMPT, "x", "y");
    store.commit(SNAPSHOT, bytes("manifest"));
    store.delete(SNAPSHOT);
    assertThat(store.snapshots()).isEmpty();
    assertThat(store.manifest(SNAPSHOT)).isEmpty();
    assertThatThrownBy(() -> store.open(SNAPSHOT, new SegmentFileName(0, ATTEMPT)))
        .isInstanceOf(StoreException.class);
  }

  @Test
  void deletingWhatIsNotThereDoesNothing() throws Exception {
    store.delete(SNAPSHOT);
    assertThat(store.snapshots()).isEmpty();
  }

  @Test
  void aDeletedSnapshotStaysDeletedWhileALateAttemptWrites() throws Exception {
    store.prepare(SNAPSHOT);
    AtomicBoolean stop = new AtomicBoolean();
    Thread late = new Thread(() -> writeUntil(stop));
    late.start();
    try {
      store.delete(SNAPSHOT);
      assertThat(store.snapshots()).isEmpty();
    } finally {
      stop.set(true);
      late.join();
    }
    assertThat(store.snapshots()).isEmpty();
  }

  private void writeUntil(AtomicBoolean stop) {
    for (int i = 0; !stop.get() && i < 100_000; i++) {
      try (WritableSegmentFile file = store.create(SNAPSHOT, 0, new AttemptId("a-" + i))) {
        file.write(ByteBuffer.wrap(new byte[1]), 0);
      } catch (StoreException e) {
        // Deleted under the attempt's feet, as it must be.
        return;
      }
    }
  }

  @Test
  void readingPastTheEndFails() throws Exception {
    store.prepare(SNAPSHOT);
    write(0, ATTEMPT, "ab", "cd");
    try (StoredFile file = store.open(SNAPSHOT, new SegmentFileName(0, ATTEMPT))) {
      assertThatThrownBy(() -> file.read(ByteBuffer.allocate(5), 0))
          .isInstanceOfSatisfying(
              StoreException.class,
              e -> assertThat(e.code()).isEqualTo(FailureCode.SOURCE_CORRUPT));
    }
  }

  @Test
  void spaceIsKnown() throws Exception {
    assertThat(store.space().freeBytes()).isBetween(1L, store.space().totalBytes());
  }

  private void write(int segment, AttemptId attempt, String head, String body)
      throws StoreException {
    try (WritableSegmentFile file = store.create(SNAPSHOT, segment, attempt)) {
      // The head is written last, in its reserved place.
      file.write(ByteBuffer.wrap(bytes(body)), head.length());
      file.write(ByteBuffer.wrap(bytes(head)), 0);
      file.complete();
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
