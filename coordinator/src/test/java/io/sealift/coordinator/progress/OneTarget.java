package io.sealift.coordinator.progress;

import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.SealedSegment;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.TestDigests;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.AgentId;
import io.sealift.model.AttemptId;
import io.sealift.model.CopyJobId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.TaskId;
import io.sealift.protocol.message.CommittedSnapshot;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.ReportMessage.AttemptsRunning;
import io.sealift.protocol.message.ReportMessage.RunningAttempt;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.message.TransferMode;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** One target of eight segments, and what agents say of it. */
abstract class OneTarget {
  static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  static final CopyJobId JOB = new CopyJobId("j-1");
  static final RegionId EAST = new RegionId("east");
  static final SnapshotId SOURCE = new SnapshotId("s-source");
  static final SnapshotId TARGET = new SnapshotId("s-target");
  static final AgentId AGENT = new AgentId("east-1");
  static final int SEGMENTS = 8;
  static final long SEGMENT_BYTES = 64L << 20;

  record Said(ReportMessage message, Instant at) {}

  final ClusterState state = new ClusterState();
  final ProgressAggregator aggregator = new ProgressAggregator();

  OneTarget() {
    put(
        snapshot(SOURCE, Optional.empty())
            .committed(
                new CommittedSnapshot(
                    SOURCE,
                    "0".repeat(64),
                    "ff",
                    SEGMENTS * plainBytes(),
                    SEGMENTS * SEGMENT_BYTES),
                0));
    put(snapshot(TARGET, Optional.of(new SourceSnapshot(EAST, SOURCE, new SealId("c-1")))));
    put(target(new TargetState.Creating(NOW), false));
  }

  void put(Entity entity) {
    state.apply(entity.key(), entity);
  }

  static Snapshot snapshot(SnapshotId id, Optional<SourceSnapshot> source) {
    return new Snapshot(
        id,
        EAST,
        new AccountId("alice"),
        "disk",
        SnapshotGeometry.ofSize(SEGMENTS * SEGMENT_BYTES),
        KeyReference.DEFAULT,
        Snapshot.Status.CREATING,
        JOB,
        source,
        Optional.empty(),
        Optional.empty(),
        0,
        Optional.empty(),
        NOW,
        id,
        TestDigests.of(id),
        Optional.empty(),
        true,
        Optional.empty(),
        Optional.empty());
  }

  static TargetCopy target(TargetState targetState, boolean imported) {
    return new TargetCopy(
        JOB,
        EAST,
        new AccountId("alice"),
        imported,
        KeyReference.DEFAULT,
        Optional.empty(),
        List.of(TARGET),
        targetState,
        SEGMENTS * plainBytes(),
        0,
        1,
        NOW,
        TransferMode.AUTO,
        Optional.empty());
  }

  static long plainBytes() {
    return SEGMENT_BYTES / 2;
  }

  static SegmentReceipt receipt(int segment, String attempt) {
    return new SegmentReceipt(
        segment, new AttemptId(attempt), 1, plainBytes(), SEGMENT_BYTES, "0".repeat(64));
  }

  static TaskHeader head(int segment) {
    return new TaskHeader(new TaskId("t-" + segment), 1, JOB, EAST);
  }

  static AttemptsRunning running(TaskHeader head, String attempt, long bytes) {
    return new AttemptsRunning(
        AGENT, EAST, List.of(new RunningAttempt(head, new AttemptId(attempt), bytes)));
  }

  static Said running(int segment, String attempt, long bytes, Instant at) {
    return new Said(running(head(segment), attempt, bytes), at);
  }

  void dispatch(int segment) {
    put(
        new AgentTask(
            head(segment).taskId(),
            JOB,
            EAST,
            new AgentTask.Segment(TARGET, segment),
            1,
            0,
            Optional.empty(),
            AgentTask.Phase.DISPATCHED,
            NOW,
            Optional.empty()));
  }

  void seal(int segment, String attempt) {
    put(new SealedSegment(TARGET, receipt(segment, attempt), 0));
    state.apply(AgentTask.KIND + head(segment).taskId(), null);
  }

  void say(Said said) {
    aggregator.accept(said.message(), said.at());
  }

  TargetProgress progress(Instant now) {
    return progress(aggregator, now);
  }

  TargetProgress progress(ProgressAggregator of, Instant now) {
    return of.of(state, (TargetCopy) state.find("target/j-1/east").orElseThrow(), now);
  }
}
