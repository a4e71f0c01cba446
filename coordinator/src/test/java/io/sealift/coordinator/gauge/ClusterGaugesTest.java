package io.sealift.coordinator.gauge;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.RegionTraffic;
import io.sealift.coordinator.state.SealedSegment;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetHistory;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.TestRegions;
import io.sealift.model.AccountId;
import io.sealift.model.AgentId;
import io.sealift.model.AttemptId;
import io.sealift.model.CopyJobId;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.RequestToken;
import io.sealift.model.SnapshotId;
import io.sealift.model.TaskId;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.ReportMessage.SegmentSealed;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.StageTimes;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.message.TransferMode;
import io.sealift.runtime.telemetry.MetricNames;
import io.sealift.runtime.telemetry.SiteMetricNames;
import io.sealift.runtime.telemetry.TargetMetricNames;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a coordinator tells whoever watches over it. */
class ClusterGaugesTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final RegionId EAST = new RegionId("east");
  private static final RegionId WEST = new RegionId("west");
  private static final AccountId ALICE = new AccountId("alice");

  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final ClusterStateReplica replica = TestRegions.view(EAST, WEST);
  private final LiveAgents agents = new LiveAgents();
  private final ProgressAggregator progress = new ProgressAggregator();
  private final ClusterGauges gauges = new ClusterGauges(replica, agents, progress, registry);

  private double value(String name, String... tags) {
    return registry.get(name).tags(tags).gauge().value();
  }

  private Optional<Gauge> gauge(String name, String... tags) {
    return Optional.ofNullable(registry.find(name).tags(tags).gauge());
  }

  @Test
  void aRegionWithoutAgentsIsSeen() {
    agents.recordRegistration(agent("agent-1"), NOW);

    gauges.refresh(NOW, List.of(), List.of());
    assertThat(value(MetricNames.AGENTS, "region", "east", "state", "alive")).isEqualTo(1);
    assertThat(value(MetricNames.AGENTS, "region", "west", "state", "alive")).isZero();
    assertThat(value(MetricNames.SLOTS, "region", "east", "state", "free")).isEqualTo(3);
    assertThat(value(MetricNames.SLOTS, "region", "east", "state", "busy")).isEqualTo(1);

    gauges.refresh(NOW.plusSeconds(60), List.of(), List.of());
    assertThat(value(MetricNames.AGENTS, "region", "east", "state", "alive")).isZero();
    assertThat(value(MetricNames.AGENTS, "region", "east", "state", "silent")).isEqualTo(1);
  }

  @Test
  void theNextDeletionOfARegionsKeysIsSeenUntilItIsTakenBack() {
    replica.apply("key/key-1", key("key-1", KeyState.PENDING_DELETION, NOW.plusSeconds(7000)));
    replica.apply("key/key-2", key("key-2", KeyState.PENDING_DELETION, NOW.plusSeconds(500)));

    gauges.refresh(NOW, List.of(), List.of());
    assertThat(value(MetricNames.KEY_DELETION, "region", "east")).isEqualTo(500);
    assertThat(value(MetricNames.KEYS, "region", "east", "state", "pending-deletion")).isEqualTo(2);
    assertThat(gauge(MetricNames.KEY_DELETION, "region", "west")).isEmpty();

    replica.apply("key/key-1", null);
    replica.apply("key/key-2", null);
    gauges.refresh(NOW, List.of(), List.of());
    assertThat(gauge(MetricNames.KEY_DELETION, "region", "east")).isEmpty();
  }

  @Test
  void aRunningTargetThatDoesNotMoveIsSeenToStall() {
    TargetCopy target = target("j-1", false, new TargetState.Creating(NOW));
    replica.apply(target.key(), target);

    gauges.refresh(NOW, List.of(), List.of());
    gauges.refresh(NOW.plusSeconds(90), List.of(), List.of());
    assertThat(value(TargetMetricNames.STALLED, "position", "1")).isEqualTo(90);
    assertThat(value(TargetMetricNames.RUNNING, "position", "1")).isEqualTo(90);
    assertThat(value(TargetMetricNames.SIZE, "position", "1")).isEqualTo(1000);
    assertThat(value(TargetMetricNames.SEALED, "position", "1")).isZero();

    TargetCopy later = target.withState(new TargetState.Committing(NOW.plusSeconds(100)));
    replica.apply(later.key(), later);
    gauges.refresh(NOW.plusSeconds(120), List.of(), List.of());
    assertThat(value(TargetMetricNames.STALLED, "position", "1")).isZero();
    assertThat(value(TargetMetricNames.RUNNING, "position", "1")).isEqualTo(20);

    TargetCopy ended = target.withState(new TargetState.Available(NOW.plusSeconds(130), 0));
    replica.apply(ended.key(), ended);
    gauges.refresh(NOW.plusSeconds(130), List.of(), List.of());
    assertThat(gauge(TargetMetricNames.STALLED, "position", "1")).isEmpty();
  }

  @Test
  void theBytesThatTheRegionReceivedAreLessThanTheFinishedOnes() {
    TargetCopy target = target("j-1", false, new TargetState.Creating(NOW));
    replica.apply(target.key(), target);
    AttemptId attempt = new AttemptId("a-1");
    SealedSegment segment =
        new SealedSegment(
            new SnapshotId("s-1"), new SegmentReceipt(0, attempt, 1, 100, 4096, "0".repeat(64)), 7);
    replica.apply(segment.key(), segment);

    gauges.refresh(NOW, List.of(), List.of());

    assertThat(value(TargetMetricNames.SEALED, "position", "1")).isEqualTo(100);
    assertThat(value(TargetMetricNames.TRANSFERRED, "position", "1")).isEqualTo(7);
  }

  @Test
  void whereTheTimeOfARunningTargetGoesIsSeenUntilItEnds() {
    TargetCopy target = target("j-1", false, new TargetState.Creating(NOW));
    replica.apply(target.key(), target);
    TargetHistory history =
        new TargetHistory(
            target.jobId(),
            EAST,
            List.of(
                new TargetState.Waiting(NOW.minusSeconds(40)),
                new TargetState.Preflight(NOW.minusSeconds(10)),
                target.state()));
    replica.apply(history.key(), history);
    progress.accept(sealed(new StageTimes(0, 0, 0, 0, 1500, 0, 0, 0, 250, 0)), NOW);

    gauges.refresh(NOW, List.of(), List.of());
    assertThat(value(TargetMetricNames.STAGE, "position", "1", "stage", "network")).isEqualTo(1.5);
    assertThat(value(TargetMetricNames.STAGE, "position", "1", "stage", "write")).isEqualTo(0.25);
    assertThat(value(TargetMetricNames.STAGE, "position", "1", "stage", "queue")).isEqualTo(30);
    assertThat(registry.get(TargetMetricNames.STAGE).gauges()).hasSize(11);

    TargetCopy ended = target.withState(new TargetState.Available(NOW, 0));
    replica.apply(ended.key(), ended);
    gauges.refresh(NOW, List.of(), List.of());
    assertThat(gauge(TargetMetricNames.STAGE, "position", "1")).isEmpty();
  }

  @Test
  void anImportThatWaitsForItsUserDoesNotStall() {
    TargetCopy target = target("j-2", true, new TargetState.Creating(NOW));
    replica.apply(target.key(), target);

    gauges.refresh(NOW.plus(Duration.ofHours(2)), List.of(), List.of());

    assertThat(gauge(TargetMetricNames.STALLED, "position", "1")).isEmpty();
    assertThat(gauge(TargetMetricNames.SIZE, "position", "1")).isPresent();
  }

  @Test
  void theLimitOfAJobIsSeen() {
    CopyJob job =
        new CopyJob(
            new CopyJobId("j-3"),
            ALICE,
            JobKind.COPY,
            JobState.RUNNING,
            new RequestToken("t"),
            Optional.empty(),
            Optional.empty(),
            List.of(),
            List.of(EAST),
            0,
            Optional.of(4096L),
            NOW,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    TargetCopy target = target("j-3", false, new TargetState.Creating(NOW));
    replica.apply(job.key(), job);
    replica.apply(target.key(), target);

    gauges.refresh(NOW, List.of(), List.of());

    assertThat(value(TargetMetricNames.LIMIT, "position", "1")).isEqualTo(4096);
  }

  @Test
  void ofVeryManyTargetsThoseThatRunTheLongestAreShown() {
    for (int i = 0; i < 250; i++) {
      TargetCopy target = target("j-n" + i, false, new TargetState.Creating(NOW.plusSeconds(i)));
      replica.apply(target.key(), target);
    }

    gauges.refresh(NOW.plusSeconds(300), List.of(), List.of());

    assertThat(registry.get(TargetMetricNames.SIZE).gauges()).hasSize(200);
    assertThat(value(TargetMetricNames.RUNNING, "position", "1")).isEqualTo(300);
    assertThat(value(TargetMetricNames.RUNNING, "position", "200")).isEqualTo(101);
  }

  @Test
  void furtherJobsAddNoTimeSeries() {
    Set<Object> series = new HashSet<>();
    for (int i = 0; i < 20; i++) {
      TargetCopy target = target("j-n" + i, false, new TargetState.Creating(NOW));
      replica.apply(target.key(), target);
      gauges.refresh(NOW, List.of(), List.of());
      series.add(registry.get(TargetMetricNames.SIZE).gauge().getId());
      replica.apply(target.key(), null);
    }

    assertThat(series).hasSize(1);
  }

  private static TargetCopy target(String job, boolean imported, TargetState state) {
    return new TargetCopy(
        new CopyJobId(job),
        EAST,
        ALICE,
        imported,
        KeyReference.DEFAULT,
        Optional.empty(),
        List.of(new SnapshotId("s-1")),
        state,
        1000,
        0,
        1,
        NOW,
        TransferMode.AUTO,
        Optional.empty());
  }

  private static SegmentSealed sealed(StageTimes times) {
    AttemptId attempt = new AttemptId("a-1");
    return new SegmentSealed(
        new TaskHeader(new TaskId("t-1"), 1, new CopyJobId("j-1"), EAST),
        attempt,
        new AgentId("east-1"),
        new SnapshotId("s-1"),
        new SegmentReceipt(0, attempt, 1, 100, 4096, "0".repeat(64)),
        0,
        Optional.of(times));
  }

  private static RegionKey key(String id, KeyState state, Instant deletionAt) {
    return new RegionKey(
        new KeyDescription(
            new KeyId(id),
            EAST,
            Optional.of(ALICE),
            state,
            1,
            "",
            NOW,
            Optional.of(deletionAt),
            Optional.empty(),
            0));
  }

  private static AgentRegistered agent(String id) {
    return TestAgents.agent(id, EAST, 4, 3, NOW);
  }

  /** Prometheus computes a rate from two samples, so the first copy needs a zero before it. */
  @Test
  void theTimesOfCopiesAreZeroBeforeTheFirstCopy() {
    gauges.refresh(NOW, List.of(), List.of());

    assertThat(registry.get(MetricNames.QUEUE_WAIT).tag("region", "west").timer().count()).isZero();
    assertThat(registry.get(TargetMetricNames.DURATION).tag("region", "west").timers())
        .extracting(timer -> timer.getId().getTag("outcome"))
        .containsExactlyInAnyOrder("available", "create-failed", "cancelled");
  }

  @Test
  void trafficStartsAgainEachMonthAndSurvivesAWrongClock() {
    RegionTraffic traffic = new RegionTraffic(WEST, Map.of());
    for (int days = 400; days >= 0; days--) {
      traffic = traffic.plus(10, NOW.minus(Duration.ofDays(days)));
    }
    traffic = traffic.plus(1, Instant.EPOCH).plus(1, NOW.plus(Duration.ofDays(999)));
    replica.apply(traffic.key(), traffic);

    gauges.refresh(NOW, List.of(), List.of());

    assertThat(traffic.bytesByMonth()).hasSize(6);
    assertThat(value(SiteMetricNames.RECEIVED, "region", "west", "month", "current")).isEqualTo(10);
    assertThat(value(SiteMetricNames.RECEIVED, "region", "west", "month", "previous"))
        .isEqualTo(280);
    assertThat(value(SiteMetricNames.RECEIVED, "region", "east", "month", "current")).isZero();
  }
}
