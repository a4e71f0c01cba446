package io.sealift.protocol.view;

import java.util.List;

/**
 * The withdrawals and rollbacks of an image name, for hosts that follow it. Only the signed entry
 * of a region's latest version has them, because an agent could otherwise mix entries from
 * different times.
 *
 * @param stamp of the last decision
 * @param withdrawn the numbers of the withdrawn versions, also of deleted ones
 * @param takenBackUpTo the highest version that was rolled back or deleted while no newer one was
 *     released; 0 if there is none
 * @param standing the versions after the entry's own, up to that one, that are not taken back
 */
public record NameHistory(
    DecisionStamp stamp, List<Integer> withdrawn, int takenBackUpTo, List<Integer> standing) {
  /**
   * Whether a version after the entry's own is withdrawn, deleted, or skipped by a rollback. False
   * for a version that the entry does not know.
   */
  public boolean hasTakenBack(int number) {
    return withdrawn.contains(number) || (number <= takenBackUpTo && !standing.contains(number));
  }

  /** Returns the highest number that was taken back; 0 if there is none. */
  public int highestTakenBack() {
    return withdrawn.stream().reduce(takenBackUpTo, Math::max);
  }
}
