package io.sealift.coordinator.decision;

import io.sealift.coordinator.state.CopyJob;
import io.sealift.protocol.api.Refusal;

/** The result of a request from Kafka. */
public sealed interface RequestVerdict {
  /**
   * The request was accepted. The job is a new one, the one that an earlier request with its token
   * created, or the one that it has cancelled.
   */
  record Accepted(CopyJob job) implements RequestVerdict {}

  /** The request was refused, with the reason. */
  record Refused(Refusal refusal) implements RequestVerdict {}
}
