package io.sealift.coordinator.account;

import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.model.AccountId;
import io.sealift.net.server.FairShareLimiter;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the nonces that this and the other coordinators have accepted, grouped by the minute in
 * which they expire. Safe for use by many threads.
 *
 * <p>The cache never forgets a nonce to make room. If it is full, it refuses new requests of this
 * coordinator. No single account or access key may fill the cache. Nonces of other coordinators are
 * always added, because the limit applies at every coordinator.
 *
 * <p>If the clock was ahead and is set back, the cache may have forgotten nonces too early. It then
 * refuses requests from that time, so no request is accepted twice.
 */
public final class NonceCache {
  private static final int MAX_NONCES = 600_000;
  private static final long MAX_EVICTED_MINUTES = Duration.ofDays(7).toMinutes();
  private static final String NO_CLAIM_YET = "";

  enum UseResult {
    FRESH,
    USED,
    /**
     * The cache has already evicted nonces with this expiry time, so it cannot rule out a replay.
     */
    FORGOTTEN,
    FULL
  }

  private record Nonce(String accessKeyId, String text) {}

  private final FairShareLimiter<String> capacity;
  private final TreeMap<Long, Map<Nonce, String>> claimsByMinute = new TreeMap<>();
  private final UnaryOperator<String> accountOfKey;

  /**
   * The number of cached nonces, by expiry minute and account. Counting by account stops an account
   * from evading its limit by replacing access keys.
   */
  private final Map<Long, Map<String, Integer>> countsByMinute = new HashMap<>();

  private final TreeSet<Long> evictedMinutes = new TreeSet<>();

  public NonceCache(ClusterStateReplica replica) {
    this(
        MAX_NONCES,
        key ->
            replica
                .read(state -> state.accessKeys().ownerOf(key))
                .map(AccountId::value)
                .orElse(key));
  }

  NonceCache(int max, UnaryOperator<String> accountOfKey) {
    this.accountOfKey = accountOfKey;
    this.capacity = new FairShareLimiter<>(max);
  }

  /** Records a nonce that must not be used again before {@code expires}. */
  UseResult use(String accessKeyId, String text, Instant expires, Instant now) {
    // Look up the account before taking this cache's lock, because the lookup takes the cluster
    // state's lock.
    return use(accountOfKey.apply(accessKeyId), accessKeyId, text, expires, now);
  }

  private synchronized UseResult use(
      String account, String accessKeyId, String text, Instant expires, Instant now) {
    evictBefore(minuteOf(now));
    Nonce nonce = new Nonce(accessKeyId, text);
    if (findBucket(nonce) != null) {
      return UseResult.USED;
    }
    if (evictedMinutes.contains(minuteOf(expires))) {
      return UseResult.FORGOTTEN;
    }
    if (!hasRoom(account) || !capacity.tryAcquire(accessKeyId)) {
      return UseResult.FULL;
    }
    add(account, nonce, expires, NO_CLAIM_YET);
    return UseResult.FRESH;
  }

  /** Returns whether any coordinator has used the nonce, as far as this cache remembers. */
  synchronized boolean contains(String accessKeyId, String text) {
    return findBucket(new Nonce(accessKeyId, text)) != null;
  }

  /**
   * Records a coordinator's claim to have accepted a nonce, as read from the {@link NonceLog}.
   * Every coordinator must pass the claims in the same order.
   *
   * @return whether it is the first claim for its nonce
   */
  public boolean applyClaim(NonceClaim claim, Instant now) {
    return applyClaim(accountOfKey.apply(claim.accessKeyId()), claim, now);
  }

  private synchronized boolean applyClaim(String account, NonceClaim claim, Instant now) {
    long minute = minuteOf(now);
    evictBefore(minute);
    Nonce nonce = new Nonce(claim.accessKeyId(), claim.nonce());
    Map<Nonce, String> bucket = findBucket(nonce);
    if (bucket == null) {
      if (minuteOf(claim.expires()) >= minute) {
        capacity.add(nonce.accessKeyId());
        add(account, nonce, claim.expires(), claim.claimId());
      } else {
        recordEvictedMinute(minuteOf(claim.expires()));
      }
      return true;
    }
    if (NO_CLAIM_YET.equals(bucket.get(nonce))) {
      bucket.put(nonce, claim.claimId());
    }
    return claim.claimId().equals(bucket.get(nonce));
  }

  private @Nullable Map<Nonce, String> findBucket(Nonce nonce) {
    for (Map<Nonce, String> bucket : claimsByMinute.values()) {
      if (bucket.containsKey(nonce)) {
        return bucket;
      }
    }
    return null;
  }

  /**
   * Whether the account may cache another nonce. It must hold fewer than twice the number of free
   * places, which limits it to two thirds of the capacity that other accounts do not use.
   */
  private boolean hasRoom(String account) {
    return countsByMinute.values().stream()
            .mapToInt(countsByAccount -> countsByAccount.getOrDefault(account, 0))
            .sum()
        < 2 * capacity.available();
  }

  private void add(String account, Nonce nonce, Instant expires, String claimId) {
    countsByMinute
        .computeIfAbsent(minuteOf(expires), minute -> new HashMap<>())
        .merge(account, 1, Integer::sum);
    claimsByMinute
        .computeIfAbsent(minuteOf(expires), minute -> new HashMap<>())
        .put(nonce, claimId);
  }

  /**
   * Records that the nonces expiring in this minute were evicted, so that requests with that expiry
   * are refused as possible replays. Call this only for minutes that had nonces. Otherwise, after a
   * forward clock jump is corrected, requests would be refused for the whole skipped period.
   */
  private void recordEvictedMinute(long minute) {
    evictedMinutes.add(minute);
    if (evictedMinutes.size() > MAX_EVICTED_MINUTES) {
      evictedMinutes.remove(evictedMinutes.first());
    }
  }

  private void evictBefore(long minute) {
    while (!claimsByMinute.isEmpty() && claimsByMinute.firstKey() < minute) {
      recordEvictedMinute(claimsByMinute.firstKey());
      countsByMinute.remove(claimsByMinute.firstKey());
      Set<Nonce> expired = claimsByMinute.pollFirstEntry().getValue().keySet();
      expired.forEach(nonce -> capacity.release(nonce.accessKeyId()));
    }
  }

  private static long minuteOf(Instant time) {
    return time.getEpochSecond() / Duration.ofMinutes(1).toSeconds();
  }
}
