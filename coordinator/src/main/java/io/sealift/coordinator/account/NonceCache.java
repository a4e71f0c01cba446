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
  private static final long MAX_FORGOTTEN_MINUTES = Duration.ofDays(7).toMinutes();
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

  private final FairShareLimiter<String> places;
  private final TreeMap<Long, Map<Nonce, String>> claims = new TreeMap<>();
  private final UnaryOperator<String> accountOfKey;

  /**
   * The number of cached nonces, by expiry minute and account. Counting by account stops an account
   * from evading its limit by replacing access keys.
   */
  private final Map<Long, Map<String, Integer>> counts = new HashMap<>();

  private final TreeSet<Long> forgottenMinutes = new TreeSet<>();

  public NonceCache(ClusterStateReplica view) {
    this(
        MAX_NONCES,
        key ->
            view.read(state -> state.accessKeys().ownerOf(key)).map(AccountId::value).orElse(key));
  }

  NonceCache(int most, UnaryOperator<String> accountOfKey) {
    this.accountOfKey = accountOfKey;
    this.places = new FairShareLimiter<>(most);
  }

  /** Records a nonce that must not be used again before {@code expires}. */
  UseResult use(String accessKeyId, String text, Instant expires, Instant now) {
    // Look up the account before taking this cache's lock, because the lookup takes the cluster
    // state's lock.
    return use(accountOfKey.apply(accessKeyId), accessKeyId, text, expires, now);
  }

  private synchronized UseResult use(
      String account, String accessKeyId, String text, Instant expires, Instant now) {
    forgetBefore(minuteOf(now));
    Nonce nonce = new Nonce(accessKeyId, text);
    if (holderOf(nonce) != null) {
      return UseResult.USED;
    }
    if (forgottenMinutes.contains(minuteOf(expires))) {
      return UseResult.FORGOTTEN;
    }
    if (!hasRoom(account) || !places.tryAcquire(accessKeyId)) {
      return UseResult.FULL;
    }
    add(account, nonce, expires, NO_CLAIM_YET);
    return UseResult.FRESH;
  }

  /** Returns whether any coordinator has used the nonce, as far as this cache remembers. */
  synchronized boolean knows(String accessKeyId, String text) {
    return holderOf(new Nonce(accessKeyId, text)) != null;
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
    forgetBefore(minute);
    Nonce nonce = new Nonce(claim.accessKeyId(), claim.nonce());
    Map<Nonce, String> holder = holderOf(nonce);
    if (holder == null) {
      if (minuteOf(claim.expires()) >= minute) {
        places.add(nonce.accessKeyId());
        add(account, nonce, claim.expires(), claim.claimId());
      } else {
        forgotten(minuteOf(claim.expires()));
      }
      return true;
    }
    if (NO_CLAIM_YET.equals(holder.get(nonce))) {
      holder.put(nonce, claim.claimId());
    }
    return claim.claimId().equals(holder.get(nonce));
  }

  private @Nullable Map<Nonce, String> holderOf(Nonce nonce) {
    for (Map<Nonce, String> used : claims.values()) {
      if (used.containsKey(nonce)) {
        return used;
      }
    }
    return null;
  }

  /**
   * Whether the account may cache another nonce. It must hold fewer than twice the number of free
   * places, which limits it to two thirds of the capacity that other accounts do not use.
   */
  private boolean hasRoom(String account) {
    return counts.values().stream().mapToInt(each -> each.getOrDefault(account, 0)).sum()
        < 2 * places.available();
  }

  private void add(String account, Nonce nonce, Instant expires, String claimId) {
    counts
        .computeIfAbsent(minuteOf(expires), minute -> new HashMap<>())
        .merge(account, 1, Integer::sum);
    claims.computeIfAbsent(minuteOf(expires), minute -> new HashMap<>()).put(nonce, claimId);
  }

  /**
   * Records that the nonces expiring in this minute were evicted, so that requests with that expiry
   * are refused as possible replays. Call this only for minutes that had nonces. Otherwise, after a
   * forward clock jump is corrected, requests would be refused for the whole skipped period.
   */
  private void forgotten(long minute) {
    forgottenMinutes.add(minute);
    if (forgottenMinutes.size() > MAX_FORGOTTEN_MINUTES) {
      forgottenMinutes.remove(forgottenMinutes.first());
    }
  }

  private void forgetBefore(long minute) {
    while (!claims.isEmpty() && claims.firstKey() < minute) {
      forgotten(claims.firstKey());
      counts.remove(claims.firstKey());
      Set<Nonce> old = claims.pollFirstEntry().getValue().keySet();
      old.forEach(nonce -> places.release(nonce.accessKeyId()));
    }
  }

  private static long minuteOf(Instant time) {
    return time.getEpochSecond() / Duration.ofMinutes(1).toSeconds();
  }
}
