package io.sealift.client;

import io.sealift.client.report.FailureWithRemedy;
import io.sealift.protocol.api.Remedy;
import java.io.IOException;
import java.util.Optional;

/**
 * Thrown if a request got no decision from a coordinator: there was no trusted connection, it
 * broke, a proxy found no coordinator, or the coordinator has no Kafka. It does not imply that
 * access is denied or that an object is missing.
 */
public final class NoCoordinatorException extends FailureWithRemedy.IoFailure {
  NoCoordinatorException(String text, Optional<Remedy> remedy, IOException cause) {
    super(text, remedy, cause);
  }
}
