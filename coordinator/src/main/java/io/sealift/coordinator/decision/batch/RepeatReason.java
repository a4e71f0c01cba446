package io.sealift.coordinator.decision.batch;

/** Why the engine publishes a task again. */
public enum RepeatReason {
  /** No agent has reported on the task since its publication, or since a gap in contact. */
  UNSTARTED,
  /** The attempt has stopped reporting, although the region's agents are heard. */
  SILENT,
  /** The attempt lacked a service or a link. */
  OUTAGE,
  /** The attempt failed for another reason, or its agent gave the task back. */
  FAILED
}
