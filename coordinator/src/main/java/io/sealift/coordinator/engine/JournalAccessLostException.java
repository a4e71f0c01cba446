package io.sealift.coordinator.engine;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when this coordinator can no longer append to the journal, because another one took over
 * or because Kafka failed. It may try to claim the engine again.
 */
public sealed class JournalAccessLostException extends Exception permits UnusableJournalException {
  public JournalAccessLostException(String reason, @Nullable Throwable cause) {
    super(reason, cause);
  }
}
