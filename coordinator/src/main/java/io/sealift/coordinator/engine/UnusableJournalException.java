package io.sealift.coordinator.engine;

/**
 * Thrown when this coordinator must not use the journal: records were lost, or a newer release
 * wrote records that it cannot read.
 */
public final class UnusableJournalException extends JournalAccessLostException {
  public UnusableJournalException(String reason) {
    super(reason, null);
  }
}
