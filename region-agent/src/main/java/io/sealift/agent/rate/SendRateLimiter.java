package io.sealift.agent.rate;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.sealift.model.RegionId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Limits what this agent sends to other regions: a token bucket with a fair queue.
 *
 * <p>Regions take turns, however many connections each has. A connection asks again only after its
 * socket has taken the last bytes, so a slow receiver leaves its share to the others. Background
 * transfers get a turn only while no other one waits. Never blocks. Thread-safe.
 */
public final class SendRateLimiter {

  private static final int TURNS_PER_SECOND = 100;
  private static final int MIN_TURN_BYTES = 8 << 10;

  /**
   * The bucket's depth. It makes up for a late timer, and is too short to fill a router's queue.
   */
  private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** The longest sleep, so that a new limit takes effect soon. */
  private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Runs an action later, never on the caller's stack. */
  @FunctionalInterface
  public interface Scheduler {
    void after(long nanos, Runnable action);
  }

  /** The receiver of a transfer, and its priority. */
  public record Flow(RegionId region, boolean isBackground) {}

  private final LongSupplier nanoTime;

  /** The waiting connections, with the flows in the order of their next turns. */
  @GuardedBy("this")
  private final Map<Flow, Deque<LongConsumer>> waiting = new LinkedHashMap<>();

  @GuardedBy("this")
  private long freeAtNanos;

  @GuardedBy("this")
  private boolean isScheduled;

  private volatile long bytesPerSecond = Long.MAX_VALUE;

  /** Creates a limiter without a limit. */
  public SendRateLimiter(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.freeAtNanos = nanoTime.getAsLong();
  }

  /** Sets the limit in bytes per second, with packet headers: 0 is off, and empty is no limit. */
  public synchronized void set(Optional<Long> rate) {
    bytesPerSecond = rate.orElse(Long.MAX_VALUE);
    freeAtNanos = nanoTime.getAsLong();
  }

  public boolean isLimited() {
    return bytesPerSecond != Long.MAX_VALUE;
  }

  public boolean isOff() {
    return bytesPerSecond == 0;
  }

  /**
   * Queues a connection for one turn.
   *
   * @param turn gets the most bytes that it may send, or 0 if sending is off. It must {@link
   *     #charge} the bytes that it sends
   */
  public synchronized void request(Flow flow, LongConsumer turn, Scheduler scheduler) {
    waiting.computeIfAbsent(flow, key -> new ArrayDeque<>()).add(turn);
    if (!isScheduled) {
      schedule(scheduler);
    }
  }

  /** Takes a closed connection out of the queue. */
  public synchronized void cancel(LongConsumer turn) {
    waiting.values().forEach(turns -> turns.remove(turn));
    waiting.values().removeIf(Deque::isEmpty);
  }

  /** Counts bytes that were sent, which delays the next turn. */
  public synchronized void charge(long bytes) {
    if (isLimited() && !isOff()) {
      long now = nanoTime.getAsLong();
      long cost = TimeUnit.SECONDS.toNanos(RegionRateLimiter.onWire(bytes)) / bytesPerSecond;
      freeAtNanos = now + Math.max(freeAtNanos - now, -BURST_NANOS) + cost;
    }
  }

  private synchronized void schedule(Scheduler scheduler) {
    isScheduled = !waiting.isEmpty();
    if (isScheduled) {
      long pause = Math.max(0, Math.min(MAX_PAUSE_NANOS, freeAtNanos - nanoTime.getAsLong()));
      scheduler.after(pause, () -> giveTurn(scheduler));
    }
  }

  // Only one turn at a time, so that its connection can queue again before a background transfer is
  // chosen.
  private void giveTurn(Scheduler scheduler) {
    try {
      // Read the rate after taking the turn, because a change of the rate may have made it due.
      Optional<LongConsumer> next = takeNext();
      long bytes = isOff() ? 0 : Math.max(MIN_TURN_BYTES, bytesPerSecond / TURNS_PER_SECOND);
      next.ifPresent(turn -> turn.accept(bytes));
    } finally {
      schedule(scheduler);
    }
  }

  private synchronized Optional<LongConsumer> takeNext() {
    if (waiting.isEmpty() || freeAtNanos - nanoTime.getAsLong() > 0) {
      return Optional.empty();
    }
    Flow flow =
        waiting.keySet().stream()
            .filter(each -> !each.isBackground())
            .findFirst()
            .orElse(waiting.keySet().iterator().next());
    Deque<LongConsumer> turns = Objects.requireNonNull(waiting.remove(flow));
    if (turns.size() > 1) {
      waiting.put(flow, turns);
    }
    return Optional.of(turns.remove());
  }
}
