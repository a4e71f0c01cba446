package io.sealift.coordinator.decision;

import io.sealift.coordinator.state.CopyJob;
import io.sealift.protocol.api.Refusal;

/** The result of a request from Kafka. */
public sealed interface KafkaRequestResult {
  /**
   * The request was accepted. For a copy request, {@code job} is the new job, or the existing job
   * with the same request token. For a cancel request, it is the cancelled job.
   */
  record Accepted(CopyJob job) implements KafkaRequestResult {}

  /** The request was refused, with the reason. */
  record Refused(Refusal refusal) implements KafkaRequestResult {}
}
