package io.sealift.agent.attempt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.model.AgentId;
import io.sealift.model.AttemptId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.StopSignal;
import io.sealift.model.TaskId;
import io.sealift.protocol.message.JournalPosition;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.SignedJournalPosition;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.ticket.TicketVerifier;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.telemetry.TraceParentFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Agents say that their attempts are running with one message for all of them. */
class RunningAttemptsTest {
  private static final RegionId SOUTH = new RegionId("south");
  private static final AgentId AGENT = new AgentId("south-1");

  private static final TaskId TASK = new TaskId("t-1");
  private static final CopyJobId JOB = new CopyJobId("j-1");
  private static final SnapshotId BASE = new SnapshotId("s-1");
  private static final Duration LIMIT = Duration.ofSeconds(3);

  private final AtomicInteger freed = new AtomicInteger();
  private final List<ReportMessage> sent = new ArrayList<>();
  private final RunningAttempts running = new RunningAttempts(new SimpleMeterRegistry());

  private final EpochFence fence = new EpochFence();

  private AttemptContext attempt(int number) {
    return attempt(number, Optional.empty());
  }

  private AttemptContext attempt(int number, Optional<Long> epoch) {
    Reporter reporter =
        new Reporter() {
          @Override
          public void sendBestEffort(ReportMessage message) {
            sent.add(message);
          }

          @Override
          public void publish(ReportMessage message) {
            sent.add(message);
          }
        };
    return new AttemptContext(
        new AttemptContext.Dependencies(
            SystemRuntime.INSTANCE,
            AGENT,
            new TargetDirectives(SystemRuntime.INSTANCE, SOUTH),
            new TicketVerifier(SystemRuntime.INSTANCE.monotonic()),
            reporter,
            () -> false,
            fence),
        new TraceParentFactory().newTrace(),
        new TaskHeader(TASK, 1, JOB, SOUTH, epoch),
        new AttemptId("a-" + number),
        StopPolicy.NEVER);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 65})
  void oneMessageNamesAnyNumberOfAttempts(int count) throws FailureException {
    for (int number = 0; number < count; number++) {
      AttemptContext attempt = attempt(number);
      running.register(attempt, Optional.empty(), () -> {});
      attempt.recordProgress(number);
      attempt.check();
    }

    assertThat(running.progressMessage(AGENT, SOUTH))
        .hasValueSatisfying(message -> assertThat(message.attempts()).hasSize(count));
    assertThat(sent).isEmpty();
  }

  @Test
  void aRestoreStopsOlderAttemptsAndTheAgentNamesItsEpochOnlyWhenTheyHaveEnded()
      throws FailureException {
    AttemptContext older = attempt(1, Optional.of(5L));
    running.register(older, Optional.empty(), () -> {});
    older.check();

    fence.onSiteMessage(
        new SiteMessage.PositionReached(
            new SignedJournalPosition(new JournalPosition(6, "term", 0), "c2lnbmVk"),
            List.of(),
            List.of()));

    assertThatThrownBy(older::check).hasMessageContaining("was restored");
    attempt(2, Optional.of(6L)).check();
    attempt(3, Optional.empty()).check();
    assertThat(running.lowestEpoch(fence.epoch())).isEqualTo(5);
    running.unregister(older);
    assertThat(running.lowestEpoch(fence.epoch())).isEqualTo(6);
  }

  @Test
  void anAgentWithoutAttemptsSendsNoReport() {
    AttemptContext attempt = attempt(1);
    running.register(attempt, Optional.empty(), () -> {});
    running.unregister(attempt);

    assertThat(running.progressMessage(AGENT, SOUTH)).isEmpty();
  }

  private AttemptContext hanging(int number) {
    AttemptContext attempt = attempt(number);
    running.register(attempt, Optional.of(BASE), freed::incrementAndGet);
    for (int second = 0; second < 10; second++) {
      running.watch(LIMIT);
    }
    return attempt;
  }

  @Test
  void anAttemptThatHangsIsReportedOnceAndStopsIfItContinues() {
    AttemptContext attempt = hanging(1);

    assertThat(sent)
        .singleElement()
        .isInstanceOfSatisfying(
            ReportMessage.AttemptFailed.class,
            failed -> assertThat(failed.code()).isEqualTo(FailureCode.STALLED));
    assertThat(freed).hasValue(1);
    assertThat(running.progressMessage(AGENT, SOUTH)).isEmpty();
    assertThatThrownBy(attempt::check).isInstanceOf(FailureException.class);
  }

  /** Waits for a rate limit, a slot or qemu-img call {@code check}, and gain no byte. */
  @Test
  void anAttemptThatWaitsProperlyIsNeverGivenUp() throws FailureException {
    AttemptContext attempt = attempt(1);
    running.register(attempt, Optional.empty(), freed::incrementAndGet);

    for (int round = 0; round < 100; round++) {
      attempt.check();
      running.watch(LIMIT);
      running.watch(LIMIT);
      running.watch(LIMIT);
    }

    assertThat(sent).isEmpty();
  }

  @Test
  void anAttemptThatHangsHoldsNoCopySlot() throws FailureException {
    CopySlots slots = new CopySlots(SystemRuntime.INSTANCE, 1, 0, job -> false);
    AttemptContext attempt = hanging(1);
    slots.take(JOB, attempt);

    slots.acquire(JOB, StopSignal.NONE);
    slots.release(JOB, attempt);

    assertThat(slots.free()).isZero();
  }

  @Test
  void theTaskAndItsOlderVersionAreAvoidedUntilTheAttemptsReturn() throws FailureException {
    AttemptContext first = hanging(1);
    assertThat(running.hasStuckAttemptFor(TASK) && running.hasStuckAttemptOnBase(BASE)).isTrue();
    running.requireRetryUseful(attempt(2));
    AttemptContext second = hanging(2);
    assertThatThrownBy(() -> running.requireRetryUseful(attempt(3)))
        .hasMessageContaining("still hangs");

    running.unregister(first);
    running.unregister(second);

    assertThat(running.hasStuckAttemptFor(TASK) || running.hasStuckAttemptOnBase(BASE)).isFalse();
    running.requireRetryUseful(attempt(3));
  }

  @Test
  void aHungUploadIsNotBlamedOnTheOlderVersion() {
    AttemptContext attempt = attempt(1);
    running.register(attempt, Optional.of(BASE), () -> {});
    attempt.setUploading(true);

    running.watch(Duration.ZERO);

    assertThat(sent)
        .singleElement()
        .isInstanceOfSatisfying(
            ReportMessage.AttemptFailed.class,
            failed -> assertThat(failed.code()).isEqualTo(FailureCode.STORE_UNAVAILABLE));
    assertThat(running.hasStuckAttemptOnBase(BASE)).isFalse();
  }
}
