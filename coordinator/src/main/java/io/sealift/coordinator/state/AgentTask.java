package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.TaskId;
import io.sealift.protocol.message.SnapshotVerificationRange;
import io.sealift.protocol.message.TaskHeader;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Work given to the agents of a region, kept until the journal holds its result.
 *
 * @param jobId the id of the job or operation
 * @param dispatch how many times the task was published
 * @param failures the number of failed attempts since {@code furthest} last increased
 * @param furthest the most plain bytes that a failed attempt has finished
 * @param phase whether the task is published, or waits to be published again
 * @param phaseSince when the task was published or, while it waits, the earliest time to publish it
 *     again. Measured by {@code EngineClock}, which stops while no engine runs, and so lags behind
 *     the wall clock
 * @param outage the outage that currently blocks the task, if any
 */
@JsonTypeName("task")
@RecordBuilder
public record AgentTask(
    TaskId taskId,
    CopyJobId jobId,
    RegionId region,
    Work work,
    int dispatch,
    int failures,
    Optional<Long> furthest,
    Phase phase,
    Instant phaseSince,
    Optional<Outage> outage)
    implements Entity, AgentTaskBuilder.With {
  public static final String KIND = "task/";

  @Override
  public String key() {
    return KIND + taskId;
  }

  /** Returns the id of the target, operation or deletion that the task belongs to. */
  public TargetId targetId() {
    return new TargetId(jobId, region);
  }

  /** Returns the part of the task that identifies it in messages to agents. */
  public TaskHeader head() {
    return new TaskHeader(taskId, dispatch, jobId, region);
  }

  /** Returns the header with which the journal publishes the task now. */
  public TaskHeader head(EntityLookup state) {
    return new TaskHeader(
        taskId, dispatch, jobId, region, Optional.of(JournalRevision.journalEpoch(state)));
  }

  /**
   * Whether the task waits for an outage to end, such as an unreachable source. The field {@code
   * outage} is also set when an agent just hands the task back. That does not count here, because
   * it does not affect the target's other tasks.
   */
  public boolean isBlocked() {
    return outage.filter(cause -> cause.code().isOutage()).isPresent();
  }

  /** Whether the last attempt hung. */
  public boolean hasStalled() {
    return outage.filter(cause -> cause.code() == FailureCode.STALLED).isPresent();
  }

  /** Returns a copy with the outage cleared, for use when an attempt makes progress again. */
  public AgentTask withoutOutage() {
    return withOutage(Optional.empty());
  }

  public AgentTask redispatched(Instant time) {
    return with().phase(Phase.DISPATCHED).dispatch(dispatch + 1).phaseSince(time).build();
  }

  public AgentTask parked(Instant notBefore) {
    return with().phase(Phase.PARKED).phaseSince(notBefore).outage(Optional.empty()).build();
  }

  /**
   * Returns a copy that records the outage, and that is not published again before {@code
   * notBefore}.
   */
  public AgentTask blockedBy(Outage cause, Instant notBefore) {
    return parked(notBefore).withOutage(Optional.of(cause));
  }

  /**
   * Returns a copy that counts one more failed attempt. If this attempt made more progress than any
   * earlier one, the earlier failures are no longer counted.
   *
   * @param bytesDone how many plain bytes the attempt had finished
   */
  public AgentTask afterFailure(long bytesDone) {
    return bytesDone > furthest.orElse(0L)
        ? withFailures(1).withFurthest(Optional.of(bytesDone))
        : withFailures(failures + 1);
  }

  /** Whether agents can take the task now. A parked task is published again later. */
  public enum Phase {
    DISPATCHED,
    PARKED
  }

  /**
   * An outage that blocks the task. For example, the source region cannot be reached, or agents
   * hand the task back.
   *
   * @param reason one line for users
   * @param since the first attempt that met the outage
   */
  public record Outage(FailureCode code, String reason, Instant since) {}

  /** The kind of work, with its parameters. */
  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
  public sealed interface Work {}

  /** A task that runs the checks before a copy: key, permissions, space and source. */
  public record Prepare() implements Work {}

  /** A task that links a target's equal segments. The others get their tasks after it. */
  public record Link() implements Work {}

  /** A task that copies one segment of a target's snapshot. */
  public record Segment(SnapshotId snapshotId, int segment) implements Work, Comparable<Segment> {
    @Override
    public int compareTo(Segment other) {
      int bySnapshot = snapshotId.compareTo(other.snapshotId);
      return bySnapshot != 0 ? bySnapshot : Integer.compare(segment, other.segment);
    }
  }

  /** A task that writes the manifests of a target. */
  public record Commit() implements Work {}

  /** A task that deletes snapshots from the region's store. */
  public record Delete(List<SnapshotId> snapshots) implements Work {
    public Delete {
      snapshots = List.copyOf(snapshots);
    }
  }

  /** A task that runs the {@link Operation} with the same id. */
  public record Operate() implements Work {}

  /**
   * A task that checks parts of snapshots for damage.
   *
   * @param maxBytesPerSecond empty for no limit
   * @param reached the scrub's progress after this task; empty if the task is no part of a scrub
   */
  public record Check(
      List<SnapshotVerificationRange> snapshots,
      Optional<Long> maxBytesPerSecond,
      Optional<Scrub.Pass> reached)
      implements Work {
    /** The placeholder job id of the tasks that check suspected damage. */
    public static final CopyJobId SUSPICION_JOB_ID = new CopyJobId("j-suspicion");

    public Check {
      snapshots = List.copyOf(snapshots);
    }
  }
}
