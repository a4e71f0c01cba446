package io.sealift.protocol.view;

import io.sealift.model.AccountId;
import java.util.List;

/**
 * The decisions about an image name of which a region offers no version. It takes the place of the
 * latest version's {@link VersionWithdrawalHistory}. It lists each version by its number, because a
 * version that a restore has forgotten must not look deleted.
 *
 * @param stamp the sequence number of the name's last decision
 * @param deleted the versions that were deleted in all regions
 */
public record VacantName(
    AccountId owner,
    String name,
    DecisionSequenceNumber stamp,
    List<Integer> withdrawn,
    List<Integer> deleted) {
  /** Whether the version was withdrawn or deleted, so that hosts must not offer it. */
  public boolean hasEnded(int number) {
    return withdrawn.contains(number) || deleted.contains(number);
  }
}
