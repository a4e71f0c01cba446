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
  private static final int DEFAULT_MAX_FAILURES = 100;
  private static final int MAX_ADDRESSES = 10_000;
  private static final long MINUTE_SECONDS = 60;
  // Once MAX_ADDRESSES addresses are tracked, all further addresses share this map key.
  private static final String OVERFLOW_KEY = "others";

  private final int maxFailures;
  private final Counter refusalCounter;
  private final Counter throttledCounter;
  private final Map<String, Integer> failuresByAddress = new HashMap<>();
  private long windowMinute;

  public AuthFailureLimiter(int maxFailures, MeterRegistry meters) {
    this.maxFailures = maxFailures;
    this.refusalCounter = meters.counter(ApiMetricNames.AUTHENTICATION_REFUSALS);
    this.throttledCounter = meters.counter(ApiMetricNames.ADDRESSES_THROTTLED);
  }

  public static AuthFailureLimiter withDefaultLimit(MeterRegistry meters) {
    return new AuthFailureLimiter(DEFAULT_MAX_FAILURES, meters);
  }

  /**
   * Counts a failed authentication, and returns the exception to throw: {@code refusal} itself, or
   * {@code TOO_MANY_REQUESTS} if the address is over its limit.
   */
  public RefusedException recordRefusal(RefusedException refusal, String address, Instant now) {
    return recordFailure(address, now)
        ? refusal
        : new RefusedException(
            RefusalReason.TOO_MANY_REQUESTS,
            "authorization",
            "too many failed attempts from this address, try again in a minute");
  }

  /** Counts a failed authentication. Returns whether the address is still within its limit. */
  public boolean recordFailure(String address, Instant now) {
    int count = increment(address, Math.floorDiv(now.getEpochSecond(), MINUTE_SECONDS));
    refusalCounter.increment();
    if (count == maxFailures + 1) {
      throttledCounter.increment();
      LOGGER
          .atWarn()
          .addKeyValue("address", address)
          .log("many requests from one address failed authentication");
    }
    return count <= maxFailures;
  }

  private synchronized int increment(String address, long currentMinute) {
    if (windowMinute != currentMinute) {
      windowMinute = currentMinute;
      failuresByAddress.clear();
    }
    boolean hasRoom =
        failuresByAddress.size() < MAX_ADDRESSES || failuresByAddress.containsKey(address);
    return failuresByAddress.merge(hasRoom ? address : OVERFLOW_KEY, 1, Integer::sum);
  }
}
