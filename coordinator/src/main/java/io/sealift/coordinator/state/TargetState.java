package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.sealift.model.FailureCode;
import io.sealift.runtime.json.StrictJson;
import java.time.Instant;

/**
 * The state of a target.
 *
 * <pre>
 *   Waiting ──► Preflight ──► Creating ──► Committing ──► Available
 *      ▲            │             │             │
 *      │            └─────────────┴─────────────┴──► CreateFailed ──(the user's retry)──► Waiting
 *      └── Paused ◄── Waiting, Preflight, Creating
 *   Waiting, Preflight, Creating, Committing, Paused ──► Cancelled
 * </pre>
 *
 * {@link Available} and {@link Cancelled} never change. {@link CreateFailed} changes only when the
 * user retries the job.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "name")
public sealed interface TargetState {
  Instant since();

  /** The name in the journal, in events and in metrics, for example {@code create-failed}. */
  default String word() {
    return StrictJson.nameOf(getClass());
  }

  /**
   * Whether the target has ended: it is available, failed or cancelled. A user can still retry a
   * failed one.
   */
  default boolean isTerminal() {
    return this instanceof Available || this instanceof CreateFailed || this instanceof Cancelled;
  }

  /** Whether the target has left the queue and has not ended. */
  default boolean isRunning() {
    return this instanceof Preflight || this instanceof Creating || this instanceof Committing;
  }

  /** In the queue, until the limit of running copies allows the target to start. */
  record Waiting(Instant since) implements TargetState {}

  /** Agents check key, permissions, space and source. */
  record Preflight(Instant since) implements TargetState {}

  /** Segments are being copied or uploaded. */
  record Creating(Instant since) implements TargetState {}

  /** Every segment is finished; agents write the manifests. */
  record Committing(Instant since) implements TargetState {}

  /** Paused by the user. Finished segments are kept. */
  record Paused(Instant since) implements TargetState {}

  /**
   * The copy can be used.
   *
   * @param transferredBytes how many bytes the region received for it
   */
  record Available(Instant since, long transferredBytes) implements TargetState {}

  /**
   * Ended without a copy.
   *
   * @param reason one line for the user
   * @param bytesDone plain bytes copied before the failure. They are deleted, but the reported
   *     progress must never decrease.
   */
  record CreateFailed(Instant since, FailureCode code, String reason, long bytesDone)
      implements TargetState {}

  /**
   * Cancelled by the user.
   *
   * @param bytesDone plain bytes copied before that
   */
  record Cancelled(Instant since, long bytesDone) implements TargetState {}
}
