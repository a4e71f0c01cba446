package io.sealift.coordinator.policy;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.state.Quota;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.runtime.config.ByteSize;
import java.util.List;
import java.util.Optional;

/** Enforces the accounts' quotas of stored bytes. Each check takes constant time. */
public final class QuotaValidator {
  private QuotaValidator() {}

  /**
   * Returns an error message with the quota and the usage if storing this many more bytes would
   * exceed the account's quota. Empty otherwise.
   */
  public static Optional<String> describeExcess(
      ClusterState state, AccountId account, RegionId region, long bytes) {
    long usedBytes = state.usage().storedBytes(account, region);
    return Quota.of(state, account, region)
        .filter(quota -> Math.max(bytes, 1) > quota.bytes() - usedBytes)
        .map(quota ->
            "account %s has a quota of %s in region %s, uses %s, and needs %s"
                .formatted(
                    account,
                    ByteSize.formatRounded(quota.bytes()),
                    region,
                    ByteSize.formatRounded(usedBytes),
                    bytes == 0 ? "more" : ByteSize.formatRounded(bytes) + " more"));
  }

  /** Returns the bytes that the account may still store; empty without a quota. */
  public static Optional<Long> remainingBytes(
      ClusterState state, AccountId account, RegionId region) {
    return Quota.of(state, account, region)
        .map(quota -> Math.max(0, quota.bytes() - state.usage().storedBytes(account, region)));
  }

  /**
   * Refuses a copy that would exceed the account's quota in the region. No space is reserved, so
   * the quota is checked again for each segment.
   *
   * @throws RefusedException with {@code QUOTA_EXCEEDED}
   */
  public static void requireCopyFits(
      ClusterState state,
      AccountId account,
      String field,
      RegionId region,
      List<Snapshot> sources) {
    refuseIfExceeded(
        field, describeExcess(state, account, region, state.segments().totalStoredBytes(sources)));
  }

  /**
   * Refuses an import only if the quota is used up, because a disk's size does not tell how much
   * data it has.
   */
  public static void requireNotUsedUp(ClusterState state, AccountId account, RegionId region) {
    refuseIfExceeded("region", describeExcess(state, account, region, 0));
  }

  private static void refuseIfExceeded(String field, Optional<String> excess) {
    if (excess.isPresent()) {
      throw new RefusedException(RefusalReason.QUOTA_EXCEEDED, field, excess.get());
    }
  }

  /**
   * Refuses a change of a quota that is not allowed. A quota may be lower than the usage.
   *
   * @throws RefusedException with {@code NOT_ADMINISTRATOR}, {@code NO_SUCH_ACCOUNT} or {@code
   *     UNKNOWN_REGION}, or with {@code INVALID} for a negative quota
   */
  public static void requireValid(ClusterState state, AccountId caller, Command.SetQuota request) {
    new AccountScopedLookup(state, caller).requireAdministrator();
    if (state.account(request.account()).isEmpty()) {
      throw new RefusedException(RefusalReason.NO_SUCH_ACCOUNT, "accountId", request.account());
    }
    RequestFieldValidator.region("region", request.region().value(), state.regions());
    if (request.bytes().filter(bytes -> bytes < 0).isPresent()) {
      throw RefusedException.invalid("quotaBytes", "must not be negative");
    }
  }
}
