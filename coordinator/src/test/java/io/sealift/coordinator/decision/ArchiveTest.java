package io.sealift.coordinator.decision;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.copy;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.RosStackCommand.CreateStack;
import io.sealift.coordinator.command.RosStackCommand.OnFailure;
import io.sealift.coordinator.command.RosStackCommand.StackRequest;
import io.sealift.coordinator.state.ClockReading;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RosStack;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetHistory;
import io.sealift.coordinator.state.cluster.ArchivedJobOrOperation;
import io.sealift.model.CopyJobId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.OperationState;
import io.sealift.protocol.message.CopyRequest;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Work that ended long ago leaves the journal. */
class ArchiveTest {
  private final FakeRegions cluster = new FakeRegions();
  private final Image source = cluster.image(0);

  @BeforeEach
  void agents() {
    cluster.agents(NORTH, 4, 4);
    cluster.agents(SOUTH, 4, 4);
  }

  private TargetCopy copied(CopyRequest request) {
    CopyJobId job = cluster.accepted(ACME, new Command.SubmitCopy(request));
    cluster.work();
    return cluster.target(job, SOUTH);
  }

  @Test
  void anEndedJobMovesToTheArchiveAndItsImageStays() {
    CopyRequest request = copy("token-1", source, to(SOUTH));
    TargetCopy target = copied(request);
    cluster.pass(Duration.ofDays(29));
    assertThat(cluster.state.job(target.jobId())).isPresent();
    assertThat(cluster.last.archived()).isEmpty();

    cluster.pass(Duration.ofDays(2));

    assertThat(cluster.state.job(target.jobId())).isEmpty();
    assertThat(cluster.state.target(target.id())).isEmpty();
    assertThat(cluster.state.find(TargetHistory.KIND + target.id())).isEmpty();
    assertThat(cluster.image(target).status()).isEqualTo(ImageStatus.AVAILABLE);
    ArchivedJobOrOperation archived =
        cluster.last.archived().stream()
            .filter(orOperation -> orOperation.key().equals("job/acme/" + target.jobId()))
            .findFirst()
            .orElseThrow();
    assertThat(archived.asState().target(target.id())).contains(target);
    assertThat(archived.images()).contains(cluster.image(target));
    assertThat(archived.digest())
        .isPresent()
        .isEqualTo(cluster.image(target).digest(cluster.state));
  }

  @Test
  void aRunningJobStays() {
    CopyJobId job =
        cluster.accepted(ACME, new Command.SubmitCopy(copy("token-1", source, to(SOUTH))));

    cluster.pass(Duration.ofDays(100));

    assertThat(cluster.state.job(job)).map(CopyJob::state).contains(JobState.RUNNING);
  }

  /** The older job is forgotten, so its token is free. */
  @Test
  void aTokenCanBeUsedAgain() {
    CopyRequest request = copy("token-1", source, to(SOUTH));
    TargetCopy first = copied(request);
    cluster.pass(Duration.ofDays(31));

    assertThat(copied(request).jobId()).isNotEqualTo(first.jobId());
  }

  @Test
  void anOperationMovesToTheArchive() {
    CopyJobId operation = cluster.accepted(ACME, new Command.VerifyImage(source.imageId()));
    cluster.work();
    assertThat(cluster.state.operation(operation))
        .map(Operation::state)
        .contains(OperationState.SUCCEEDED);

    cluster.pass(Duration.ofDays(31));

    assertThat(cluster.state.operation(operation)).isEmpty();
    assertThat(cluster.last.archived())
        .extracting(ArchivedJobOrOperation::key)
        .contains("operation/acme/" + operation);
  }

  @Test
  void theJobOfAStackStays() {
    String stack =
        cluster
            .command(
                ACME,
                new CreateStack(
                    new StackRequest(
                        "web",
                        copy("token-1", source, to(SOUTH)),
                        Map.of(),
                        Optional.empty(),
                        Optional.empty(),
                        OnFailure.ROLL_BACK,
                        Map.of(),
                        Optional.empty())))
            .subject()
            .orElseThrow();
    cluster.work();

    cluster.pass(Duration.ofDays(31));

    RosStack found = cluster.state.find(RosStack.class, RosStack.KIND + stack).orElseThrow();
    assertThat(cluster.state.job(found.jobId())).isPresent();
  }

  @Test
  void aClockThatJumpsAheadArchivesNothing() {
    TargetCopy target = copied(copy("token-1", source, to(SOUTH)));
    cluster.pass(Duration.ofDays(20));
    cluster.state.apply(
        ClockReading.KEY, ClockReading.next(cluster.state, cluster.now, cluster.now));
    cluster.clockError = Duration.ofDays(180);

    cluster.pass(Duration.ofMinutes(1));

    assertThat(cluster.state.job(target.jobId())).isPresent();
  }

  @Test
  void aJobThatEndedWhileTheClockWasBehindStaysAfterTheCorrection() {
    cluster.clockError = Duration.ofDays(-20_000);
    TargetCopy target = copied(copy("token-1", source, to(SOUTH)));
    cluster.clockError = Duration.ZERO;

    cluster.pass(Duration.ofDays(1));

    assertThat(cluster.state.job(target.jobId())).isPresent();
  }

  @Test
  void onlyTheSuccessfulJobsOfRulesMoveAfterADay() {
    TestName web = new TestName();
    web.imported();
    web.slow.add(FakeRegions.WEST);
    web.set(TestRule.to(SOUTH, FakeRegions.WEST));
    CopyJobId cancelled = web.image(1, FakeRegions.WEST).jobId();
    web.cluster.control(cancelled, Command.Action.CANCEL);
    CopyJob succeeded = web.cluster.job(web.image(1, SOUTH).jobId());
    web.pass(Duration.ofHours(23));
    assertThat(web.jobs()).contains(succeeded);

    web.pass(Duration.ofHours(2));

    assertThat(web.jobs())
        .map(CopyJob::jobId)
        .containsExactlyInAnyOrder(cancelled, web.image(1, NORTH).jobId());
    assertThat(succeeded.request(web.cluster.state)).isEmpty();
    assertThat(web.availableIn(SOUTH)).containsExactly(1);
  }
}
