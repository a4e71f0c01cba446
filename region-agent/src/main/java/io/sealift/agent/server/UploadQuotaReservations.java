package io.sealift.agent.server;

import io.sealift.agent.transfer.HttpRefusalException;
import io.sealift.model.AccountId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Reserves quota for the segments that an account is still uploading to this agent. The engine
 * counts only finished segments, so a user could otherwise exceed the quota with many unfinished
 * ones. Thread-safe.
 */
final class UploadQuotaReservations {
  private final Map<AccountId, Long> reservedBytes = new HashMap<>();

  /**
   * Reserves quota for a segment upload until {@link #release} is called. Always succeeds if the
   * account has no other upload running, so that an import over its quota is failed by the engine
   * instead of waiting forever.
   *
   * @param remainingQuotaBytes the rest of the quota, if there is one
   * @throws HttpRefusalException if the segment must wait for the account's other uploads
   */
  synchronized void reserve(AccountId account, long bytes, Optional<Long> remainingQuotaBytes)
      throws HttpRefusalException {
    long alreadyReserved = reservedBytes.getOrDefault(account, 0L);
    if (alreadyReserved > 0
        && alreadyReserved + bytes > remainingQuotaBytes.orElse(Long.MAX_VALUE)) {
      throw new HttpRefusalException(429, "other uploads need the rest of the account's quota");
    }
    reservedBytes.put(account, alreadyReserved + bytes);
  }

  synchronized void release(AccountId account, long bytes) {
    reservedBytes.computeIfPresent(account, (key, total) -> total == bytes ? null : total - bytes);
  }
}
