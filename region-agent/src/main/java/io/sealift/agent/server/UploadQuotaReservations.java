package io.sealift.agent.server;

import io.sealift.agent.transfer.HttpRefusalException;
import io.sealift.model.AccountId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Limits the segments that an account is uploading to this agent. The engine checks a quota only
 * for finished segments, and a user could leave many of them almost finished. Safe for use by many
 * threads.
 */
final class UploadQuotaReservations {
  private final Map<AccountId, Long> taken = new HashMap<>();

  /**
   * Reserves quota for a segment until {@link #free}. An account's only upload may always start, so
   * that the engine can fail its import with a quota error.
   *
   * @param roomBytes the rest of the quota, if there is one
   * @throws HttpRefusalException if the segment must wait for others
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
