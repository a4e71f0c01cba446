package io.sealift.agent.intake;

import io.sealift.protocol.message.AgentMessage;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Tracks whether an agent is busy or resting. After two minutes without work or errors, the agent
 * rests: it leaves its Kafka share group and minimizes traffic, because some sites have metered
 * links. Time is measured by counting heartbeats. Thread-safe.
 */
public final class IdleState {
  /** The heartbeat interval, at which {@link #tick} must be called. */
  static final Duration TICK = Duration.ofSeconds(2);

  /** The default time without work or errors after which an agent rests to save traffic. */
  public static final Duration REST_AFTER = Duration.ofMinutes(2);

  private final Map<String, Object> lastReports = new HashMap<>();
  private final long ticksBeforeRest;
  private long idleTicks;
  private CompletableFuture<Boolean> woken = CompletableFuture.completedFuture(true);

  public IdleState(Duration restAfter) {
    ticksBeforeRest = restAfter.dividedBy(TICK);
  }

  public synchronized void wake() {
    idleTicks = 0;
    woken.complete(true);
  }

  public synchronized boolean isResting() {
    return idleTicks >= ticksBeforeRest;
  }

  /**
   * Counts one heartbeat interval, and returns whether the agent must send its registration now:
   * always while it is busy, once when it starts to rest, and rarely after that.
   */
  synchronized boolean tick() {
    long restingTicks = ++idleTicks - ticksBeforeRest;
    if (restingTicks > 0
        && restingTicks % AgentMessage.RESTING_REPEAT_INTERVAL.dividedBy(TICK) == 0) {
      lastReports.clear();
    }
    return restingTicks < 0
        || restingTicks % AgentMessage.RESTING_HEARTBEAT_INTERVAL.dividedBy(TICK) == 0;
  }

  /**
   * Whether to send this periodic report now. A busy agent always sends it. A resting agent sends
   * it if it differs from the last report of this {@code kind}, and otherwise once an hour.
   */
  synchronized boolean isDue(String kind, Object report) {
    return !report.equals(lastReports.put(kind, report)) || !isResting();
  }

  /** Returns a future that completes as soon as the agent does not rest. */
  synchronized CompletableFuture<Boolean> whenBusy() {
    if (isResting() && woken.isDone()) {
      woken = new CompletableFuture<>();
    }
    return woken;
  }
}
