package io.sealift.protocol.view;

import java.util.List;

/**
 * The withdrawals and rollbacks of an image name, for hosts that follow it. In a site's view, only
 * the signed entry of the latest version carries this history, so that a hostile agent cannot
 * combine entries from different times.
 *
 * @param stamp the sequence number of the last decision
 * @param withdrawn the numbers of the withdrawn versions, also of deleted ones
 * @param takenBackUpTo the highest version that was rolled back or deleted while no newer one was
 *     released; 0 if there is none
 * @param standing the exceptions from {@code takenBackUpTo}: versions up to that number that are
 *     newer than the region's latest, but still valid
 */
public record VersionWithdrawalHistory(
    DecisionSequenceNumber stamp,
    List<Integer> withdrawn,
    int takenBackUpTo,
    List<Integer> standing) {
  /**
   * Whether this version, which must be newer than the region's latest, was withdrawn, deleted, or
   * skipped by a rollback. False for a version that this history does not know.
   */
  public boolean hasTakenBack(int number) {
    return withdrawn.contains(number) || (number <= takenBackUpTo && !standing.contains(number));
  }

  /**
   * Returns the highest version number that was withdrawn, rolled back or deleted; 0 if there is
   * none.
   */
  public int highestTakenBack() {
    return withdrawn.stream().reduce(takenBackUpTo, Math::max);
  }
}
