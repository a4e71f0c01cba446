package io.sealift.coordinator.tunnel;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Ticker;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.sealift.net.dial.LoopbackSockets;
import io.sealift.net.server.FairShareLimiter;
import io.sealift.runtime.telemetry.ApiMetricNames;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits open tunnels. Kafka, copies and users each have their own pool, so that blocks cannot
 * crowd out tasks, and users cannot crowd out sites. Thread-safe.
 */
final class TunnelLimits {
  /**
   * One caller's tunnels in a pool. An agent needs about 11 for Kafka, and up to 32 for each
   * source.
   */
  static final int MAX_TUNNELS_PER_CALLER = 200;

  /** How often a site may make another dial back. Each call costs the other about 5 kB. */
  static final int MAX_CALLS_PER_MINUTE = 300;

  /** The calls that a site may make without a copy. A probe needs two. */
  static final int MAX_PROBE_CALLS_PER_HOUR = 20;

  /** Enough for a TLS handshake. */
  static final int MAX_PROBE_BYTES = 8_000;

  private static final int FRAMES_PER_SECOND = 5_000;

  /** The sizes allow 300 sites. A tunnel to a stalled receiver holds about 100 KiB. */
  private enum Pool {
    KAFKA(4_096),
    COPIES(2_048),
    USERS(512);

    private final int size;

    Pool(int size) {
      this.size = size;
    }
  }

  private final Map<Pool, FairShareLimiter<String>> pools = new EnumMap<>(Pool.class);
  private final Cache<List<String>, AtomicInteger> callCounts =
      Caffeine.newBuilder().expireAfterWrite(Duration.ofMinutes(1)).executor(Runnable::run).build();

  private final Cache<List<String>, AtomicInteger> probeCounts =
      Caffeine.newBuilder().expireAfterWrite(Duration.ofHours(1)).executor(Runnable::run).build();
  private final Cache<String, FrameRateLimiter> frameLimiters =
      Caffeine.newBuilder().expireAfterAccess(Duration.ofDays(1)).executor(Runnable::run).build();

  TunnelLimits(MeterRegistry meters) {
    for (Pool pool : Pool.values()) {
      var slots = new FairShareLimiter<String>(pool.size, MAX_TUNNELS_PER_CALLER);
      pools.put(pool, slots);
      meters.gauge(
          ApiMetricNames.TUNNELS,
          Tags.of("kind", pool.name().toLowerCase(Locale.ROOT)),
          slots,
          limiter -> pool.size - limiter.available());
    }
  }

  /**
   * Takes a slot, and returns the action that frees it. Returns empty if the caller has its share.
   */
  Optional<Runnable> acquire(TunnelGrant grant, boolean isKafka) {
    if (grant.destination() instanceof TunnelGrant.CalledAgent agent
        && !mayCall(grant.caller(), agent)) {
      return Optional.empty();
    }
    Pool blockPool = grant.kind() == LoopbackSockets.CallerKind.SITE ? Pool.COPIES : Pool.USERS;
    FairShareLimiter<String> slots =
        Objects.requireNonNull(pools.get(isKafka ? Pool.KAFKA : blockPool));
    return slots.tryAcquire(grant.caller())
        ? Optional.of(() -> slots.release(grant.caller()))
        : Optional.empty();
  }

  private boolean mayCall(String caller, TunnelGrant.CalledAgent agent) {
    boolean isProbe = agent.purpose() == TunnelGrant.Purpose.PROBE;
    AtomicInteger callCount =
        (isProbe ? probeCounts : callCounts)
            .get(List.of(caller, agent.region().value()), _ -> new AtomicInteger());
    return callCount.incrementAndGet()
        <= (isProbe ? MAX_PROBE_CALLS_PER_HOUR : MAX_CALLS_PER_MINUTE);
  }

  FrameRateLimiter frameLimiterFor(TunnelGrant grant) {
    return frameLimiters.get(
        grant.sourceAddress(), _ -> new FrameRateLimiter(FRAMES_PER_SECOND, Ticker.systemTicker()));
  }
}
