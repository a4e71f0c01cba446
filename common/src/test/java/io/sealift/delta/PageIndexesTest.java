package io.sealift.delta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.copy.FailureCode;
import io.sealift.copy.FailureException;
import io.sealift.copy.StopSignal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PageIndexesTest {
  private static final long FINGERPRINT = 0x1234_5678_9ABC_DEF0L;
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private final AtomicLong nanos = new AtomicLong();
  private final PageIndexes indexes = new PageIndexes(1_000, PATIENCE, nanos::get);
  private final List<String> read = new ArrayList<>();

  private PageIndex of(String base, String source, long pages) throws Exception {
    return indexes.of(
        new PageIndexes.Use(base, new Pages(source.hashCode())),
        () -> pages,
        (index, stop) -> {
          read.add(base);
          index.add(FINGERPRINT, 7);
        },
        StopSignal.NONE);
  }

  /** Segments of both disks of an image arrive in turn. */
  @Test
  void eachOfTwoOlderVersionsIsReadOnce() throws Exception {
    for (int segment = 0; segment < 3; segment++) {
      assertThat(of("s-system", "c-1", 500).find(FINGERPRINT)).isEqualTo(7);
      assertThat(of("s-data", "c-2", 500).find(FINGERPRINT)).isEqualTo(7);
    }
    assertThat(read).containsExactly("s-system", "s-data");
  }

  @Test
  void twoDisksWithOneOlderVersionHaveTheirOwnFingerprints() throws Exception {
    assertThat(of("s-old", "c-1", 10)).isNotSameAs(of("s-old", "c-2", 10));
  }

  @Test
  void aLargeDiskTakesNoMoreThanTheLimit() throws Exception {
    assertThat(of("s-large", "c-1", Long.MAX_VALUE).pages()).isEqualTo(1_000);
  }

  @Test
  void aDiskOf100GiBLeavesRoomForOthers() throws Exception {
    PageIndexes large = PageIndexes.ofBytes(128 << 20);
    for (String base : List.of("s-one", "s-two")) {
      PageIndexes.Use use = new PageIndexes.Use(base, new Pages(1));

      PageIndex index = large.of(use, () -> 25 << 20, (empty, stop) -> {}, StopSignal.NONE);

      assertThat(index.pages() * PageIndex.BYTES_PER_PAGE).isEqualTo(64 << 20);
    }
  }

  @Test
  void anotherDiskIsNotReadWhileThereIsNoRoomForItsIndex() throws Exception {
    assertThat(of("s-large", "c-1", 900).pages()).isEqualTo(900);

    assertThat(of("s-other", "c-2", 900).find(FINGERPRINT)).isEqualTo(-1);
    assertThat(of("s-large", "c-1", 900).find(FINGERPRINT)).isEqualTo(7);
    assertThat(read).containsExactly("s-large");
  }

  /** The second index is asked for while the first one is being filled. */
  @Test
  void oneIndexDoesNotHoldUpAnother() throws Exception {
    PageIndex ready = of("s-ready", "c-1", 10);
    FutureTask<List<PageIndex>> others =
        new FutureTask<>(() -> List.of(of("s-ready", "c-1", 10), of("s-new", "c-2", 10)));

    indexes.of(
        large(),
        () -> 500,
        (index, stop) -> {
          new Thread(others).start();
          assertThat(others).succeedsWithin(PATIENCE);
        },
        StopSignal.NONE);

    assertThat(others.get().get(0)).isSameAs(ready);
    assertThat(others.get().get(1).find(FINGERPRINT)).isEqualTo(7);
  }

  @Test
  void workThatWaitsForAnIndexCanBeStopped() throws Exception {
    AtomicInteger checks = new AtomicInteger();
    StopSignal soon =
        () -> {
          if (checks.incrementAndGet() > 1) {
            throw new FailureException(FailureCode.CANCELLED, "cancelled");
          }
        };
    FutureTask<PageIndex> waiting =
        new FutureTask<>(() -> indexes.of(large(), () -> 500, (index, stop) -> {}, soon));

    indexes.of(
        large(),
        () -> 500,
        (index, stop) -> {
          new Thread(waiting).start();
          assertThat(waiting)
              .failsWithin(PATIENCE)
              .withThrowableOfType(ExecutionException.class)
              .withMessageContaining("cancelled");
        },
        StopSignal.NONE);
  }

  @Test
  void aHalfFilledIndexIsNotUsed() throws Exception {
    PageIndexes.Filling stopped =
        (index, stop) -> {
          throw new FailureException(FailureCode.CANCELLED, "cancelled");
        };
    assertThatThrownBy(() -> indexes.of(large(), () -> 900, stopped, StopSignal.NONE))
        .hasMessage("cancelled");

    assertThat(of("s-large", "c-1", 900).find(FINGERPRINT)).isEqualTo(7);
  }

  private static PageIndexes.Use large() {
    return new PageIndexes.Use("s-large", new Pages("c-1".hashCode()));
  }

  /** Work that waits holds a slot, which other copies need. */
  @Test
  void workDoesNotWaitLongForALargeIndex() throws Exception {
    PageIndexes impatient = new PageIndexes(1_000, Duration.ZERO, System::nanoTime);
    FutureTask<PageIndex> waiting =
        new FutureTask<>(
            () -> impatient.of(large(), () -> 500, (index, stop) -> {}, StopSignal.NONE));

    impatient.of(
        large(),
        () -> 500,
        (index, stop) -> {
          new Thread(waiting).start();
          assertThat(waiting).succeedsWithin(PATIENCE);
        },
        StopSignal.NONE);

    assertThat(waiting.get().pages()).isZero();
  }

  @Test
  void anUnusedIndexStaysUntilAnotherOneNeedsItsRoom() throws Exception {
    of("s-large", "c-1", 900);
    nanos.addAndGet(Duration.ofMinutes(10).toNanos());
    of("s-large", "c-1", 900);
    nanos.addAndGet(Duration.ofMinutes(2).toNanos());

    assertThat(of("s-other", "c-2", 900).find(FINGERPRINT)).isEqualTo(7);
    assertThat(read).containsExactly("s-large", "s-other");
  }
}
