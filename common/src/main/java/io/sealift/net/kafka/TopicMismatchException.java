package io.sealift.net.kafka;

import java.util.List;

/** Existing topics with properties that would lose records or their order. */
public final class TopicMismatchException extends RuntimeException {
  public TopicMismatchException(List<String> problems) {
    super("topics have the wrong configuration: " + String.join("; ", problems));
  }
}
