package io.sealift.coordinator.progress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.sealift.coordinator.progress.OneTarget.Said;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.SealedSegment;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.AttemptId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.SnapshotId;
import io.sealift.model.TaskId;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.ReportMessage.SegmentSealed;
import io.sealift.protocol.message.TaskHeader;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class ProgressAggregatorTest extends OneTarget {
  @Test
  void whatIsSealedCountsWithoutAnyMessage() {
    seal(0, "a-1");
    seal(1, "a-2");
    TargetProgress progress = progress(NOW);
    assertThat(progress.bytesDone()).isEqualTo(2 * plainBytes());
    assertThat(progress.percent()).isEqualTo(25);
    assertThat(progress.bytesPerSecond()).isEmpty();
  }

  @Test
  void aSegmentCountsOnceHoweverManyAttemptsRunAtIt() {
    dispatch(0);
    say(running(0, "a-1", 1000, NOW));
    say(running(0, "a-2", 3000, NOW));
    assertThat(progress(NOW).bytesDone()).isEqualTo(3000);
  }

  @Test
  void anAttemptCannotClaimMoreThanItsSegmentHolds() {
    dispatch(0);
    say(running(0, "a-1", Long.MAX_VALUE, NOW));
    assertThat(progress(NOW).bytesDone()).isEqualTo(SEGMENT_BYTES);
  }

  @Test
  void aTaskThatIsNotTheTargetsAddsNothing() {
    say(running(3, "a-1", 1000, NOW));
    assertThat(progress(NOW).bytesDone()).isZero();
  }

  @Test
  void aSealedSegmentIsNotCountedAgainByItsAttempt() {
    dispatch(0);
    say(running(0, "a-1", 1000, NOW));
    put(new SealedSegment(TARGET, receipt(0, "a-1"), 0));
    assertThat(progress(NOW).bytesDone()).isEqualTo(plainBytes());
  }

  @Test
  void whatWasShownDoesNotGoDownWhenAnAttemptStartsAgain() {
    dispatch(0);
    say(running(0, "a-1", 1000, NOW));
    assertThat(progress(NOW).bytesDone()).isEqualTo(1000);
    state.apply(AgentTask.KIND + "t-0", null);
    assertThat(progress(NOW).bytesDone()).isEqualTo(1000);
  }

  @Test
  void aRetryOfTheUsersStartsFromNothing() {
    dispatch(0);
    say(running(0, "a-1", 1000, NOW));
    assertThat(progress(NOW).bytesDone()).isEqualTo(1000);
    TargetCopy target = target(new TargetState.Creating(NOW), false);
    put(target.nextRound(List.of(new SnapshotId("s-other")), new TargetState.Waiting(NOW)));
    state.apply(AgentTask.KIND + "t-0", null);
    assertThat(progress(NOW).bytesDone()).isZero();
  }

  @Test
  void whatEndedStaysWhereItWasThoughItsSegmentsAreGone() {
    long sealed = plainBytes();
    put(target(new TargetState.Cancelled(NOW, sealed), false));
    assertThat(progress(NOW).bytesDone()).isEqualTo(sealed);
    put(target(new TargetState.CreateFailed(NOW, FailureCode.NO_SPACE, "full", sealed), false));
    assertThat(progress(NOW).bytesDone()).isEqualTo(sealed);
  }

  @Test
  void theProgressOfAFailedTargetDoesNotGoDown() {
    dispatch(0);
    say(running(0, "a-1", 1000, NOW));
    assertThat(progress(NOW).bytesDone()).isEqualTo(1000);
    put(target(new TargetState.CreateFailed(NOW, FailureCode.NO_SPACE, "full", 0), false));
    assertThat(progress(NOW).bytesDone()).isEqualTo(1000);
  }

  @Test
  void theProgressOfADiskDoesNotGoDownWhenItsTaskIsGone() {
    TargetCopy target = target(new TargetState.Creating(NOW), false);
    dispatch(0);
    say(running(0, "a-1", 1000, NOW));
    assertThat(aggregator.diskBytes(state, target)).containsEntry(TARGET, 1000L);

    state.apply(AgentTask.KIND + "t-0", null);

    assertThat(aggregator.diskBytes(state, target)).containsEntry(TARGET, 1000L);
  }

  @Test
  void onlyAnAvailableTargetIsAtAHundred() {
    for (int segment = 0; segment < SEGMENTS; segment++) {
      seal(segment, "a-" + segment);
    }
    put(target(new TargetState.Committing(NOW), false));
    assertThat(progress(NOW).percent()).isEqualTo(99);
    put(target(new TargetState.Available(NOW, 0), false));
    assertThat(progress(NOW).percent()).isEqualTo(100);
    assertThat(progress(NOW).bytesDone()).isEqualTo(progress(NOW).bytesTotal());
  }

  @Test
  void anImportTurnsOutToHoldWhatWasSealed() {
    put(target(new TargetState.Creating(NOW), true));
    seal(0, "a-1");
    assertThat(progress(NOW).bytesTotal()).isEqualTo(SEGMENTS * plainBytes());
    put(target(new TargetState.Available(NOW, 0), true));
    assertThat(progress(NOW).bytesTotal()).isEqualTo(plainBytes());
    assertThat(progress(NOW).bytesDone()).isEqualTo(plainBytes());
  }

  @Test
  void theRunningAttemptsOfAnUploadCountEachSegmentOnce() {
    put(target(new TargetState.Creating(NOW), true));
    say(running(0, "a-1", 1000, NOW));
    say(running(0, "a-2", 3000, NOW));
    say(running(1, "a-3", 500, NOW));
    assertThat(progress(NOW).bytesDone()).isEqualTo(3500);

    aggregator.accept(
        new ReportMessage.SegmentSealed(
            head(0), new AttemptId("a-2"), AGENT, TARGET, receipt(0, "a-2")),
        NOW);
    seal(0, "a-2");

    assertThat(progress(NOW).bytesDone()).isEqualTo(plainBytes() + 500);
  }

  @Test
  void anUploadCannotClaimMoreThanItsImageHolds() {
    put(target(new TargetState.Creating(NOW), true));
    say(running(0, "a-1", Long.MAX_VALUE, NOW));
    say(running(1, "a-2", Long.MAX_VALUE, NOW));

    assertThat(progress(NOW).bytesDone()).isEqualTo(SEGMENTS * plainBytes());
  }

  @Test
  void aSteadyRateIsFoundAndGivesTheTimeThatIsLeft() {
    dispatch(0);
    long rate = 1 << 20;
    for (int second = 0; second <= 20; second++) {
      say(running(0, "a-1", second * rate, NOW.plusSeconds(second)));
    }
    TargetProgress progress = progress(NOW.plusSeconds(20));
    assertThat(progress.bytesPerSecond().orElseThrow()).isBetween(rate * 9 / 10, rate * 11 / 10);
    long left = progress.bytesTotal() - progress.bytesDone();
    assertThat(progress.etaSeconds().orElseThrow())
        .isBetween(left / rate * 9 / 10, left / rate * 12 / 10);
    TargetProgress later = progress(NOW.plus(Duration.ofMinutes(2)));
    assertThat(later.bytesPerSecond()).isEmpty();
    assertThat(later.etaSeconds()).isEmpty();
  }

  @Test
  void theTimeLeftAfterACrashIncludesWhatIsSentAgain() {
    dispatch(0);
    long lost = 50 << 20;
    long rate = 1 << 16;
    say(running(0, "a-1", lost, NOW));
    for (int second = 0; second <= 20; second++) {
      say(running(0, "a-2", second * rate, NOW.plusSeconds(600 + second)));
    }

    TargetProgress progress = progress(NOW.plusSeconds(620));

    assertThat(progress.bytesDone()).isEqualTo(lost);
    assertThat(progress.etaSeconds().orElseThrow() * progress.bytesPerSecond().orElseThrow())
        .isCloseTo(progress.bytesTotal() - 20 * rate, within(1L << 20));
  }

  @Test
  void aPausedTargetHasNoRate() {
    dispatch(0);
    say(running(0, "a-1", 0, NOW));
    say(running(0, "a-1", 1000, NOW.plusSeconds(1)));
    put(target(new TargetState.Paused(NOW), false));
    assertThat(progress(NOW.plusSeconds(1)).bytesPerSecond()).isEmpty();
    assertThat(progress(NOW.plusSeconds(1)).bytesDone()).isEqualTo(1000);
  }

  @Test
  void whatNobodyAsksForAnyMoreIsForgotten() {
    dispatch(0);
    say(running(0, "a-1", 1000, NOW));
    for (int job = 0; job < 100; job++) {
      TaskHeader head = new TaskHeader(new TaskId("t-x"), 1, new CopyJobId("j-other" + job), EAST);
      say(new Said(running(head, "a-1", 1), NOW));
    }
    aggregator.sweep(state, NOW.plusSeconds(60));
    assertThat(aggregator.size()).isEqualTo(101);
    aggregator.sweep(state, NOW.plus(Duration.ofMinutes(10)));
    assertThat(aggregator.size()).isEqualTo(1);
    assertThat(progress(NOW.plus(Duration.ofMinutes(10))).bytesDone()).isEqualTo(1000);
    put(target(new TargetState.Available(NOW, 0), false));
    aggregator.sweep(state, NOW.plus(Duration.ofMinutes(10)));
    assertThat(aggregator.size()).isZero();
  }

  static LongStream seeds() {
    return LongStream.range(0, 100);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void whatIsShownIsBoundedAndNeverGoesDown(long seed) {
    Random random = new Random(seed);
    long shown = 0;
    int percent = 0;
    for (int step = 0; step < 300; step++) {
      Instant now = NOW.plusMillis(step * 200L);
      int segment = random.nextInt(SEGMENTS);
      boolean isSealed = state.segments().of(TARGET).containsKey(segment);
      switch (random.nextInt(8)) {
        case 0 -> {
          if (!isSealed) {
            dispatch(segment);
          }
        }
        case 1 -> state.apply(AgentTask.KIND + "t-" + segment, null);
        case 2 -> {
          if (!isSealed && random.nextInt(4) == 0) {
            seal(segment, "a-" + segment);
          }
        }
        case 3 -> aggregator.sweep(state, now);
        default -> say(anything(random, segment, now));
      }
      TargetProgress progress = progress(now);
      assertThat(progress.bytesDone()).as("seed " + seed).isBetween(shown, progress.bytesTotal());
      assertThat(progress.percent()).as("seed " + seed).isBetween(percent, 99);
      shown = progress.bytesDone();
      percent = progress.percent();
    }
  }

  private static Said anything(Random random, int segment, Instant now) {
    String attempt = "a-" + segment + "x" + random.nextInt(3);
    long bytes = (long) (random.nextDouble() * 1.3 * plainBytes());
    return running(segment, attempt, bytes, now.minusMillis(random.nextInt(60_000)));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void theSameMessagesInAnyOrderAndTwiceShowTheSame(long seed) {
    Random random = new Random(seed);
    List<Said> messages = new ArrayList<>();
    for (int segment = 0; segment < SEGMENTS; segment++) {
      dispatch(segment);
    }
    for (int i = 0; i < 200; i++) {
      messages.add(
          anything(random, random.nextInt(SEGMENTS), NOW.plusMillis(random.nextInt(9000))));
    }
    for (int segment = 0; segment < 3; segment++) {
      AttemptId attempt = new AttemptId("a-" + segment + "x0");
      messages.add(
          new Said(
              new SegmentSealed(
                  head(segment), attempt, AGENT, TARGET, receipt(segment, attempt.value())),
              NOW.plusSeconds(5)));
      seal(segment, attempt.value());
    }
    messages.forEach(this::say);
    Instant now = NOW.plusSeconds(9);
    TargetProgress once = progress(now);

    ProgressAggregator other = new ProgressAggregator();
    List<Said> shuffled = new ArrayList<>(messages);
    shuffled.addAll(messages.subList(0, random.nextInt(messages.size())));
    Collections.shuffle(shuffled, random);
    for (Said said : shuffled) {
      other.accept(said.message(), said.at());
      if (random.nextInt(10) == 0) {
        progress(other, now);
      }
    }
    assertThat(progress(other, now)).as("seed " + seed).isEqualTo(once);
    assertThat(once.bytesPerSecond()).isPresent();
  }

  @Test
  void aSlowCopyHasASteadyRateBetweenItsBlocksAndNoneWhenItStalls() {
    dispatch(0);
    long rate = 64 << 10;
    for (int second = 0; second <= 120; second++) {
      Instant now = NOW.plusSeconds(second);
      if (second % 2 == 0) {
        say(running(0, "a-1", Math.min(10, second / 8) * 8L * rate, now));
      }
      if (second >= 8 && second <= 80) {
        assertThat(progress(now).bytesPerSecond()).as("second " + second).contains(rate);
      }
    }

    assertThat(progress(NOW.plusSeconds(120)).bytesPerSecond()).isEmpty();
    TargetId id = target(new TargetState.Creating(NOW), false).id();
    assertThat(aggregator.statistics(id).rates().bytes().subList(1, 81)).containsOnly(rate);
  }

  @Test
  void aCopyThatHasStalledForTenSecondsHasNoTimeLeft() {
    dispatch(0);
    for (int second = 0; second <= 10; second++) {
      say(running(0, "a-1", second * 1000L, NOW.plusSeconds(second)));
    }

    assertThat(progress(NOW.plusSeconds(11)).etaSeconds()).isPresent();
    assertThat(progress(NOW.plusSeconds(22)).etaSeconds()).isEmpty();
  }

  @Test
  void anUploadThatEndedBeforeTheClockWasSetBackIsAbandoned() {
    TargetCopy upload = target(new TargetState.Creating(NOW), true);
    dispatch(0);
    say(running(0, "a-1", 1000, NOW));

    assertThat(aggregator.isAbandoned(upload, NOW)).isFalse();
    assertThat(aggregator.isAbandoned(upload, NOW.minusSeconds(3600))).isTrue();
  }
}
