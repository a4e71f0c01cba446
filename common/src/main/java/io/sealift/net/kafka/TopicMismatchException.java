package io.sealift.net.kafka;

import java.util.List;

/** Thrown when existing Kafka topics have settings that could lose or reorder records. */
public final class TopicMismatchException extends RuntimeException {
  public TopicMismatchException(List<String> problems) {
    super("topics have the wrong configuration: " + String.join("; ", problems));
  }
}
