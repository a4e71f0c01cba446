package io.sealift.protocol.view;

/**
 * A logical timestamp that orders the decisions about one image name, such as withdrawals and
 * rollbacks. It is the same for all regions and accounts.
 *
 * @param journal when the journal was created, restored or rebuilt, in milliseconds since 1970. It
 *     is compared first, because a restore resets {@code sequence} to the backup's lower value
 * @param sequence grows with each decision within one journal
 */
public record DecisionSequenceNumber(long journal, long sequence)
    implements Comparable<DecisionSequenceNumber> {
  @Override
  public int compareTo(DecisionSequenceNumber other) {
    return journal == other.journal
        ? Long.compare(sequence, other.sequence)
        : Long.compare(journal, other.journal);
  }

  public boolean isBefore(DecisionSequenceNumber other) {
    return compareTo(other) < 0;
  }
}
