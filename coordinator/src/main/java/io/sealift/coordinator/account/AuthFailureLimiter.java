package io.sealift.coordinator.account;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.runtime.telemetry.ApiMetricNames;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits how many requests from one address may fail authentication in a minute. Above the limit,
 * the caller no longer gets the reason, only the advice to retry later, and the log names the
 * address. Requests with a valid signature are always accepted, so an attacker cannot lock out
 * others who share an address. Safe for use by many threads.
 */
public final class AuthFailureLimiter {
  private static final Logger LOGGER = LoggerFactory.getLogger(AuthFailureLimiter.class);
  private static final int USUAL = 100;
  private static final int MAX_ADDRESSES = 10_000;
  private static final long MINUTE_SECONDS = 60;
  // Once MAX_ADDRESSES addresses are tracked, all further addresses share this map key.
  private static final String OTHERS = "others";

  private final int most;
  private final Counter refusals;
  private final Counter throttled;
  private final Map<String, Integer> counts = new HashMap<>();
  private long minute;

  public AuthFailureLimiter(int most, MeterRegistry meters) {
    this.most = most;
    this.refusals = meters.counter(ApiMetricNames.AUTHENTICATION_REFUSALS);
    this.throttled = meters.counter(ApiMetricNames.ADDRESSES_THROTTLED);
  }

  public static AuthFailureLimiter withDefaultLimit(MeterRegistry meters) {
    return new AuthFailureLimiter(USUAL, meters);
  }

  /**
   * Counts a failed authentication, and returns the exception to throw: {@code refusal} itself, or
   * {@code TOO_MANY_REQUESTS} if the address is over its limit.
   */
  public RefusedException counted(RefusedException refusal, String address, Instant now) {
    return count(address, now)
        ? refusal
        : new RefusedException(
            RefusalReason.TOO_MANY_REQUESTS,
            "authorization",
            "too many failed attempts from this address, try again in a minute");
  }

  /** Counts a failed authentication. Returns whether the address is still within its limit. */
  public boolean count(String address, Instant now) {
    int count = increment(address, Math.floorDiv(now.getEpochSecond(), MINUTE_SECONDS));
    refusals.increment();
    if (count == most + 1) {
      throttled.increment();
      LOGGER
          .atWarn()
          .addKeyValue("address", address)
          .log("many requests from one address failed authentication");
    }
    return count <= most;
  }

  private synchronized int increment(String address, long present) {
    if (minute != present) {
      minute = present;
      counts.clear();
    }
    boolean hasRoom = counts.size() < MAX_ADDRESSES || counts.containsKey(address);
    return counts.merge(hasRoom ? address : OTHERS, 1, Integer::sum);
  }
}
