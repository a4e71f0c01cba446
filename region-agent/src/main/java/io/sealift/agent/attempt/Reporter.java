package io.sealift.agent.attempt;

import io.sealift.model.TraceParent;
import io.sealift.protocol.message.ReportMessage;

/** Reports to the engine. Safe for use by many threads. */
public interface Reporter {
  /** Sends a message that may be lost, because the next one replaces it. Never blocks. */
  void sendBestEffort(ReportMessage message);

  /**
   * Sends a message and returns when it is durable.
   *
   * @throws ReportFailedException if Kafka did not acknowledge the message
   */
  void publish(ReportMessage message) throws ReportFailedException;

  /** Returns a reporter that adds its messages to this trace. */
  default Reporter withTrace(TraceParent trace) {
    return this;
  }
}
