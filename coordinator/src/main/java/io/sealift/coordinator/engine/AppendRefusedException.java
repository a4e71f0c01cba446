package io.sealift.coordinator.engine;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when Kafka refuses a batch because of its content, for example because a record is too
 * large, or when a command of the batch has missed its deadline. Nothing of the batch was appended.
 * The owner may continue, but must not append the same batch again.
 */
public final class AppendRefusedException extends Exception {
  public AppendRefusedException(String reason, @Nullable Throwable cause) {
    super(reason, cause);
  }
}
