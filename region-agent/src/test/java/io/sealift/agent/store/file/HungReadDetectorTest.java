package io.sealift.agent.store.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.StoreLayout;
import io.sealift.model.AttemptId;
import io.sealift.model.FailureCode;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.SegmentFileName;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A named pipe imitates a file on a failing disk: opening it does not return. */
@Timeout(120)
class HungReadDetectorTest {
  private static final Duration LIMIT = Duration.ofSeconds(16);
  private static final SnapshotId BAD = new SnapshotId("s-bad");
  private static final SnapshotId GOOD = new SnapshotId("s-good");
  private static final SegmentFileName FILE = new SegmentFileName(3, new AttemptId("a-1"));
  private static final SegmentFileName OTHER = new SegmentFileName(4, new AttemptId("a-1"));
  private final List<String> suspected = new CopyOnWriteArrayList<>();
  private final List<Thread> readers = new ArrayList<>();
  @TempDir Path directory;
  private Path pipe;
  private FileStore store;

  @BeforeEach
  void makeStore() throws Exception {
    store = new FileStore(directory, 0);
    for (SnapshotId snapshot : List.of(BAD, GOOD)) {
      store.prepare(snapshot);
      Files.write(path(snapshot, FILE), new byte[1]);
      Files.write(path(snapshot, OTHER), new byte[1]);
      store.commit(snapshot, new byte[1]);
    }
    pipe = directory.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
  }

  @AfterEach
  void letReadsReturn() throws Exception {
    until(() -> {
      new RandomAccessFile(pipe.toFile(), "rw").close();
      // A probe must not write while the directory is deleted.
      return Thread.getAllStackTraces().keySet().stream()
          .noneMatch(thread -> readers.contains(thread) || thread.getName().equals("store-probe"));
    });
  }

  @Test
  void aSegmentThatHangsInAWorkingStoreIsDamageUntilItsReadReturns() throws Exception {
    hang(path(BAD, FILE), 1, () -> store.open(BAD, FILE));

    watchUntil(() -> !suspected.isEmpty());

    assertThat(suspected).containsExactly("s-bad/3");
    for (SegmentFileName file : List.of(FILE, OTHER)) {
      StoreException refusal = refusal(file).orElseThrow();
      assertThat(refusal.isDamage()).isTrue();
      assertThat(refusal).hasMessageContaining("segment 3 of snapshot s-bad");
    }
    assertThat(store.manifest(BAD)).isPresent();
    store.open(GOOD, FILE).close();
    letReadsReturn();
    assertThat(refusal(OTHER)).isEmpty();
  }

  @Test
  void aManifestThatHangsInAWorkingStoreIsDamage() throws Exception {
    hang(path(BAD, FILE).resolveSibling("manifest.json"), 1, () -> store.manifest(BAD));

    watchUntil(() -> !suspected.isEmpty());

    assertThat(catchThrowableOfType(StoreException.class, () -> store.manifest(BAD)).isDamage())
        .isTrue();
    assertThat(store.manifest(GOOD)).isPresent();
  }

  @Test
  void aDeadStoreIsNoDamageAndTakesFewThreadsForASnapshot() throws Exception {
    Files.createLink(directory.resolve("store.json"), pipe);
    hang(path(BAD, FILE), 4, () -> store.open(BAD, FILE));

    watchUntil(() -> refusal(OTHER).isPresent());
    for (int second = 0; second < 1000; second++) {
      watch();
    }

    StoreException refusal = refusal(FILE).orElseThrow();
    assertThat(refusal.code()).isEqualTo(FailureCode.STALLED);
    assertThat(refusal.isDamage()).isFalse();
    assertThat(suspected).isEmpty();
  }

  private void hang(Path file, int threads, Callable<?> read) throws Exception {
    Files.delete(file);
    Files.createLink(file, pipe);
    for (int i = 0; i < threads; i++) {
      Thread reader = new Thread(new FutureTask<>(read));
      reader.setDaemon(true);
      reader.start();
      readers.add(reader);
    }
    // A reader that came later could be refused.
    until(() -> readers.stream().allMatch(HungReadDetectorTest::isOpening));
  }

  private static boolean isOpening(Thread reader) {
    return Stream.of(reader.getStackTrace())
        .anyMatch(frame -> frame.getMethodName().matches("newFileChannel|newByteChannel"));
  }

  private static void until(Callable<Boolean> condition) throws Exception {
    while (!condition.call()) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      Thread.onSpinWait();
    }
  }

  private void watch() {
    store.checkForHangs(
        SystemRuntime.INSTANCE,
        LIMIT,
        (snapshot, segment) -> suspected.add(snapshot + "/" + segment));
  }

  private void watchUntil(Callable<Boolean> condition) throws Exception {
    until(() -> {
      watch();
      return condition.call();
    });
  }

  private Optional<StoreException> refusal(SegmentFileName file) {
    try {
      store.open(BAD, file).close();
      return Optional.empty();
    } catch (StoreException e) {
      return Optional.of(e);
    }
  }

  private Path path(SnapshotId snapshot, SegmentFileName file) {
    return directory.resolve("snapshots/" + snapshot).resolve(StoreLayout.nameOf(file));
  }
}
