package io.sealift.coordinator.decision;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.policy.replication.ReplicationPlanner;
import io.sealift.coordinator.policy.routing.Reachability;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.query.JobReader;
import io.sealift.coordinator.state.RegionRateLimit;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TestRegions;
import io.sealift.model.FailureCode;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.DirectiveMessage;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TunnelAccess;
import io.sealift.protocol.ticket.TransferTicket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the engine follows a send limit. The time begins on a Thursday at midnight. */
class UplinkTest {

  private final TestName web = new TestName();
  private final FakeRegions cluster = web.cluster;

  private void set(RegionId region, String fields) {
    assertThat(web.administer(TestRegions.set(region, fields))).isEmpty();
  }

  private Optional<Long> share() {
    return ((DirectiveMessage.RegionDirective) RegionRateLimit.directive(cluster.state, NORTH))
        .sendBytesPerSecond();
  }

  /** Imports a version, and leaves the segment tasks of its copies open. */
  private void startRelease(TestRule rule) {
    set(NORTH, "'maxSendBytesPerSecond':2500000");
    web.imported();
    web.slow.addAll(List.of(SOUTH, WEST));
    web.set(rule);
    while (cluster.all(TaskMessage.PrepareTarget.class).findAny().isPresent()) {
      web.stores.perform(cluster.take(TaskMessage.PrepareTarget.class));
    }
  }

  private TargetCopy copyTo(RegionId region) {
    return cluster.target(web.image(1, region).jobId(), region);
  }

  private List<RegionId> inBackground() {
    return cluster
        .all(TaskMessage.CopySegment.class)
        .map(cluster::ticketOf)
        .filter(ticket -> ticket.background())
        .map(TransferTicket.Pull::target)
        .toList();
  }

  @Test
  void agentsShareTheRateOfTheWindow() {
    set(NORTH, "'sendWindows':[{'hours':'01:00-02:00','bytesPerSecond':100000}]");
    assertThat(share()).isEmpty();
    web.pass(Duration.ofHours(1));
    assertThat(share()).contains(100_000L);
    cluster.agent(NORTH, "second", 4, 4);
    assertThat(share()).contains(50_000L);
    web.pass(Duration.ofHours(1));
    assertThat(share()).isEmpty();
  }

  @Test
  void aRelayedCopyGetsAShareOfTheHeadOfficesLimit() {
    set(SOUTH, "'via':'west-1'");
    startRelease(TestRule.to(SOUTH, WEST));
    web.recover(WEST);
    long before = share().orElseThrow();

    for (RegionId region : List.of(SOUTH, WEST, NORTH)) {
      cluster.agent(
          TestAgents.agent("agent-" + region, region, 4, 4, cluster.now)
              .withTunnel(Optional.of(new TunnelAccess(region.equals(NORTH)))));
    }

    assertThat(copyTo(SOUTH).fetchesFrom(cluster.state)).contains(WEST);
    assertThat(share()).contains(before / 2);
  }

  @Test
  void anOptionalSiteComesLastAndSaysSo() {
    startRelease(TestRule.to(SOUTH, WEST).optional(WEST));
    LiveAgents agents = new LiveAgents();
    for (RegionId region : List.of(SOUTH, WEST)) {
      agents.recordRegistration(TestAgents.agent("a", region, 4, 4, cluster.now), cluster.now);
    }
    JobReader jobs = new JobReader(new ProgressAggregator(), agents, Duration.ZERO);

    assertThat(inBackground()).containsExactly(WEST);
    assertThat(
            Stream.of(SOUTH, WEST)
                .map(region ->
                    jobs.job(cluster.state, ACME, copyTo(region).jobId(), cluster.now)
                        .orElseThrow())
                .map(job ->
                    job.targets().get(0).waitingReason().map(why -> why.code().name()).orElse("")))
        .containsExactly("", "UPLINK_BUSY");
  }

  @Test
  void theOptionalHubOfARequiredSiteDoesNotComeLast() {
    set(SOUTH, "'via':'west-1'");
    startRelease(TestRule.to(SOUTH, WEST).optional(WEST));

    assertThat(cluster.state.openWork().dispatchedSegments(WEST)).isOne();
    assertThat(inBackground()).isEmpty();
  }

  @Test
  void aSourceThatIsOffFailsNoCopy() {
    startRelease(TestRule.to(SOUTH));
    set(NORTH, "'sendWindows':[{'hours':'thu-sat','bytesPerSecond':0}]");
    cluster.fail(cluster.take(TaskMessage.CopySegment.class), FailureCode.SOURCE_UNREACHABLE);
    web.recover(SOUTH);
    web.pass(Duration.ofDays(2));

    assertThat(cluster.state.openWork().tasksOf(copyTo(SOUTH).id())).isEmpty();
    assertThat(copyTo(SOUTH).failedAttempts()).isZero();
    assertThat(web.waitingReason(copyTo(SOUTH)))
        .isEqualTo("region north-1 sends nothing until Sun 00:00 UTC");
    web.pass(Duration.ofDays(1));
    assertThat(web.availableIn(SOUTH)).containsExactly(1);
  }

  @Test
  void aSourceThatStaysOffBlocksTheRelease() {
    startRelease(TestRule.to(SOUTH));
    set(NORTH, "'maxSendBytesPerSecond':0");
    var planner =
        new ReplicationPlanner(
            web.versions,
            web.versions.rule().orElseThrow(),
            cluster.policy.catalog(),
            any -> true,
            (source, target) -> Reachability.OPEN,
            cluster.now);

    assertThat(planner.releaseBlocker(TestName.WEB.version(1), SOUTH).orElseThrow().reason())
        .isEqualTo("region north-1 sends nothing until its send limit is changed");
  }

  @ParameterizedTest
  @CsvSource({"0, 1", "40, 0"})
  void aRefusedTicketIsNoFailureIfItExpiredDuringTheWait(int minutes, int failures) {
    startRelease(TestRule.to(SOUTH));
    cluster.now = cluster.now.plus(Duration.ofMinutes(minutes));
    cluster.fail(cluster.take(TaskMessage.CopySegment.class), FailureCode.TICKET_REFUSED);

    assertThat(copyTo(SOUTH).failedAttempts()).isEqualTo(failures);
    web.recover(SOUTH);
    assertThat(web.availableIn(SOUTH)).containsExactly(1);
  }

  @Test
  void waitingCopiesLeaveASlotFreeUntilTheLimitEnds() {
    set(NORTH, "'maxSendBytesPerSecond':2500000");
    web.slow.add(SOUTH);
    for (int number = 1; number <= 5; number++) {
      web.imported();
      web.copied("web", to(SOUTH));
      web.stores.perform(cluster.take(TaskMessage.PrepareTarget.class));
    }

    assertThat(cluster.state.openWork().dispatchedSegments(SOUTH)).isEqualTo(3);
    set(NORTH, "'sendUnlimited':true");
    assertThat(cluster.state.openWork().dispatchedSegments(SOUTH)).isEqualTo(5);
  }
}
