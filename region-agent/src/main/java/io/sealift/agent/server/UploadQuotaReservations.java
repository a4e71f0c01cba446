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
  private final Map<AccountId, Long> taken = new HashMap<>();

  /**
   * Reserves quota for a segment upload until {@link #free} is called. Always succeeds if the
   * account has no other upload running, so that an import over its quota is failed by the engine
   * instead of waiting forever.
   *
   * @param roomBytes the rest of the quota, if there is one
   * @throws HttpRefusalException if the segment must wait for the account's other uploads
   */
  synchronized void take(AccountId account, long bytes, Optional<Long> roomBytes)
      throws HttpRefusalException {
    long others = taken.getOrDefault(account, 0L);
    if (others > 0 && others + bytes > roomBytes.orElse(Long.MAX_VALUE)) {
      throw new HttpRefusalException(429, "other uploads need the rest of the account's quota");
    }
    taken.put(account, others + bytes);
  }

  synchronized void free(AccountId account, long bytes) {
    taken.computeIfPresent(account, (key, all) -> all == bytes ? null : all - bytes);
  }
}
