package io.sealift.client;

import io.sealift.client.report.FailureWithRemedy;
import io.sealift.protocol.api.Remedy;
import java.io.IOException;
import java.util.Optional;

/**
 * Thrown if no coordinator could process a request: the connection failed or broke, a proxy could
 * not reach a coordinator, or Kafka is unavailable. It does not imply that access is denied or that
 * an object is missing.
 */
public final class NoCoordinatorException extends FailureWithRemedy.IoFailure {
  NoCoordinatorException(String text, Optional<Remedy> remedy, IOException cause) {
    super(text, remedy, cause);
  }
}
