package io.sealift.coordinator.decision;

import static io.sealift.coordinator.TestCommands.submitImport;
import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.copy;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.batch.EnginePolicy;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.query.JobReader;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.AgentId;
import io.sealift.model.AttemptId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.TaskId;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.message.TaskMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A copy lives through what is away for a while, and leaves others their agents meanwhile. */
class OutageTest {
  private static final int SLOTS = 2;
  private final FakeRegions cluster = new FakeRegions();

  @BeforeEach
  void agents() {
    cluster.agents(NORTH, SLOTS, SLOTS);
    cluster.agents(SOUTH, SLOTS, SLOTS);
  }

  private TargetCopy creating(Integer... segments) {
    return cluster.creating(copy("t", cluster.image(segments), to(SOUTH)), ACME);
  }

  /** Lets every task fail for so long; gives how many were tried at once, at most, at its end. */
  private int outage(FailureCode code, Duration time) {
    Instant end = cluster.now.plus(time);
    int max = 0;
    while (cluster.now.isBefore(end)) {
      cluster.agents(SOUTH, SLOTS, SLOTS);
      max = cluster.tasks.size();
      while (!cluster.tasks.isEmpty()) {
        cluster.fail(cluster.tasks.remove(0), code);
      }
      cluster.pass(Duration.ofSeconds(1));
    }
    return max;
  }

  private TargetState state(TargetCopy target) {
    return cluster.again(target).state();
  }

  @Test
  @Tag("gate")
  void aCopyKeepsWhatItHasAndGoesOnWhenItsSourceIsBack() {
    TargetCopy target = creating(0, 1, 2, 3);
    cluster.perform(cluster.take(TaskMessage.CopySegment.class));

    int tried = outage(FailureCode.SOURCE_UNREACHABLE, Duration.ofHours(23));

    assertThat(tried).as("tries at once").isLessThanOrEqualTo(1);
    assertThat(state(target)).isInstanceOf(TargetState.Creating.class);
    assertThat(cluster.state.segments().of(target.snapshots().get(0))).hasSize(1);
    cluster.pass(Duration.ofSeconds(16));
    assertThat(cluster.tasks).as("one tries whether it is over").hasSize(1);
    cluster.perform(cluster.tasks.remove(0));
    assertThat(cluster.tasks).as("then all go on").hasSize(2);
    cluster.work();
    assertThat(state(target)).isInstanceOf(TargetState.Available.class);
  }

  @Test
  void aCopyThatHasNotBegunWaitsToo() {
    CopyJobId job =
        cluster.accepted(ACME, new Command.SubmitCopy(copy("t", cluster.image(0), to(SOUTH))));

    outage(FailureCode.KEY_SERVICE_UNAVAILABLE, Duration.ofHours(1));

    assertThat(cluster.target(job, SOUTH).state()).isInstanceOf(TargetState.Preflight.class);
  }

  @Test
  @Tag("gate")
  void afterADayItFailsAndSaysWhy() {
    TargetCopy target = creating(0, 1);

    outage(FailureCode.SOURCE_UNREACHABLE, Duration.ofHours(25));

    assertThat(state(target))
        .isInstanceOfSatisfying(
            TargetState.CreateFailed.class,
            failed -> assertThat(failed.code()).isEqualTo(FailureCode.SOURCE_UNREACHABLE));
  }

  @Test
  void aSegmentThatAloneCannotBeReadKeepsNoOtherWaiting() {
    TargetCopy target = creating(0, 1, 2, 3);
    TaskMessage.CopySegment bad = cluster.take(TaskMessage.CopySegment.class);
    cluster.fail(bad, FailureCode.SOURCE_UNREACHABLE);

    cluster.work();

    assertThat(cluster.state.segments().of(target.snapshots().get(0))).hasSize(3);
    assertThat(cluster.state.openWork().tasksOf(target.id()))
        .singleElement()
        .extracting(AgentTask::outage)
        .isEqualTo(
            Optional.of(
                new AgentTask.Outage(
                    FailureCode.SOURCE_UNREACHABLE,
                    "region south-1 reports: \"because\"",
                    cluster.now)));
  }

  @ParameterizedTest
  @EnumSource(names = {"NO_TICKET", "NO_AGENT"})
  void whatAgentsHandBackWaitsAndAfterAWhileSaysWhy(FailureCode code) {
    CopyJobId job =
        cluster.accepted(ACME, new Command.SubmitCopy(copy("t", cluster.image(0), to(SOUTH))));
    TaskMessage task = cluster.take(TaskMessage.PrepareTarget.class);
    cluster.fail(task, code);
    assertThat(outages(job)).isEmpty();

    for (int tries = 2; tries < 100; tries++) {
      cluster.pass(Duration.ofSeconds(16));
      cluster.fail(cluster.take(TaskMessage.PrepareTarget.class), code);
    }

    assertThat(outages(job)).extracting(AgentTask.Outage::code).containsExactly(code);
    assertThat(cluster.target(job, SOUTH).state()).isInstanceOf(TargetState.Preflight.class);
    assertThat(cluster.target(job, SOUTH).failedAttempts()).isZero();
    cluster.pass(Duration.ofSeconds(16));
    cluster.work();
    assertThat(outages(job)).isEmpty();
  }

  private List<AgentTask.Outage> outages(CopyJobId job) {
    return cluster.state.openWork().tasksOf(cluster.target(job, SOUTH).id()).stream()
        .flatMap(task -> task.outage().stream())
        .toList();
  }

  @Test
  void anImportWaitsOnlyForAService() {
    CopyJobId job =
        cluster.accepted(
            ACME, submitImport(cluster.importRequest("t", Optional.empty(), Optional.empty())));

    outage(FailureCode.KEY_SERVICE_UNAVAILABLE, Duration.ofMinutes(10));
    assertThat(cluster.target(job, NORTH).state().isTerminal()).isFalse();

    outage(FailureCode.TICKET_REFUSED, Duration.ofMinutes(1));

    assertThat(cluster.target(job, NORTH).state()).isInstanceOf(TargetState.CreateFailed.class);
  }

  @Test
  void aHangIsShownUntilTheNextAttemptGainsBytes() {
    CopyJobId job = creating(0).jobId();
    TaskMessage first = cluster.take(TaskMessage.CopySegment.class);
    cluster.fail(first, FailureCode.STALLED);
    cluster.pass(Duration.ofSeconds(1));
    TaskMessage second = cluster.take(TaskMessage.CopySegment.class);

    cluster.running(first, 1);
    cluster.running(second, 0);
    assertThat(outages(job))
        .extracting(AgentTask.Outage::code)
        .containsExactly(FailureCode.STALLED);

    cluster.running(second, 1);
    assertThat(outages(job)).isEmpty();
  }

  @Test
  void anImportThatHangsShowsWhyAndFailsAfterFiveAttempts() {
    CopyJobId job =
        cluster.accepted(
            ACME, submitImport(cluster.importRequest("t", Optional.empty(), Optional.empty())));

    cluster.fail(cluster.take(TaskMessage.PrepareTarget.class), FailureCode.STALLED);
    assertThat(cluster.state.openWork().tasksOf(cluster.target(job, NORTH).id()))
        .singleElement()
        .matches(AgentTask::hasStalled);

    outage(FailureCode.STALLED, Duration.ofMinutes(1));
    assertThat(cluster.target(job, NORTH).state()).isInstanceOf(TargetState.CreateFailed.class);
    assertThat(cluster.target(job, NORTH).failedAttempts())
        .isEqualTo(EnginePolicy.ATTEMPTS_PER_TASK);
  }

  @Test
  void aStoresOutageIsNotShownWhileTheNextAttemptGainsBytes() {
    TargetCopy target = creating(0);
    ProgressAggregator progress = new ProgressAggregator();
    cluster.fail(cluster.take(TaskMessage.CopySegment.class), FailureCode.STORE_UNAVAILABLE);
    cluster.pass(Duration.ofSeconds(1));
    TaskMessage second = cluster.take(TaskMessage.CopySegment.class);
    assertThat(shownReason(target, progress)).contains(FailureCode.STORE_UNAVAILABLE);

    var attempt = new ReportMessage.RunningAttempt(second.head(), new AttemptId("a-2"), 1000);
    progress.accept(
        new ReportMessage.AttemptsRunning(new AgentId("south-1"), SOUTH, List.of(attempt)),
        cluster.now);
    assertThat(shownReason(target, progress)).isEmpty();

    cluster.fail(second, FailureCode.STORE_UNAVAILABLE);
    assertThat(shownReason(target, progress)).contains(FailureCode.STORE_UNAVAILABLE);

    cluster.pass(Duration.ofSeconds(5));
    TaskMessage third = cluster.take(TaskMessage.CopySegment.class);
    for (long bytes : List.of(500L, 1000L, 1001L)) {
      var again = new ReportMessage.RunningAttempt(third.head(), new AttemptId("a-3"), bytes);
      progress.accept(
          new ReportMessage.AttemptsRunning(new AgentId("south-1"), SOUTH, List.of(again)),
          cluster.now);
      assertThat(shownReason(target, progress).isEmpty()).isEqualTo(bytes > 1000);
    }
  }

  private Optional<FailureCode> shownReason(TargetCopy target, ProgressAggregator progress) {
    LiveAgents agents = new LiveAgents();
    agents.recordRegistration(
        TestAgents.agent("one", target.region(), 2, 2, cluster.now), cluster.now);
    return new JobReader(progress, agents, Duration.ZERO)
        .job(cluster.state, ACME, target.jobId(), cluster.now)
        .flatMap(job -> job.targets().get(0).waitingReason())
        .map(reason -> reason.code());
  }

  @Test
  void anUploadInTheMiddleOfASegmentIsNotSilent() {
    TargetCopy upload = cluster.creatingImport(ACME, "slow", Optional.empty());
    ProgressAggregator progress = new ProgressAggregator();
    cluster.pass(Duration.ofMinutes(9));
    progress.accept(cluster.uploading(upload, 1000), cluster.now);

    cluster.pass(Duration.ofSeconds(14));
    assertThat(shownReason(upload, progress)).isEmpty();
    cluster.pass(Duration.ofSeconds(2));
    assertThat(shownReason(upload, progress)).contains(FailureCode.NO_DATA);
  }

  @Test
  void anOpenConnectionWithoutDataSaysSoAfterAMinute() {
    TargetCopy upload = cluster.creatingImport(ACME, "cut", Optional.empty());
    ProgressAggregator progress = new ProgressAggregator();
    var same = cluster.uploading(upload, 1000);
    for (int seconds = 0; seconds <= 70; seconds += 10) {
      progress.accept(same, cluster.now);
      assertThat(shownReason(upload, progress).isPresent()).isEqualTo(seconds > 60);
      cluster.pass(Duration.ofSeconds(10));
    }

    progress.accept(cluster.uploading(upload, 2000), cluster.now);
    assertThat(shownReason(upload, progress)).isEmpty();
  }

  @Test
  void anUploadWithoutNewSegmentsSaysSo() {
    TargetCopy upload = cluster.creatingImport(ACME, "left", Optional.empty());
    ProgressAggregator progress = new ProgressAggregator();
    cluster.pass(Duration.ofSeconds(14));
    assertThat(shownReason(upload, progress)).isEmpty();

    cluster.pass(Duration.ofSeconds(2));
    assertThat(shownReason(upload, progress)).contains(FailureCode.NO_DATA);

    AttemptId attempt = cluster.attempt();
    TaskHeader head = new TaskHeader(new TaskId("t-1"), 1, upload.jobId(), upload.region());
    progress.accept(
        new ReportMessage.SegmentSealed(
            head,
            attempt,
            new AgentId("north-1"),
            upload.snapshots().get(0),
            cluster.receipt(0, attempt, 1000)),
        cluster.now);
    assertThat(shownReason(upload, progress)).isEmpty();
  }
}
