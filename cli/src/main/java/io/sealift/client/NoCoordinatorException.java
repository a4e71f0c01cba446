package io.sealift.client;

import io.sealift.client.report.FailureWithRemedy;
import io.sealift.protocol.api.Remedy;
import java.io.IOException;
import java.util.Optional;

/**
 * No coordinator has dealt with a request: there was no trusted connection, it broke, a proxy found
 * no coordinator, or the coordinator has no Kafka. So it says nothing about rights or objects.
 */
public final class NoCoordinatorException extends FailureWithRemedy.IoFailure {
  NoCoordinatorException(String text, Optional<Remedy> remedy, IOException cause) {
    super(text, remedy, cause);
  }
}
