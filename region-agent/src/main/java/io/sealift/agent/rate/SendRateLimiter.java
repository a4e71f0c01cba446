package io.sealift.agent.rate;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.sealift.model.RegionId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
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

  private static final int GRANTS_PER_SECOND = 100;
  private static final int MIN_GRANT_BYTES = 8 << 10;

  /** How many bytes a flow may send between two of its turns. */
  private static final int CREDIT_BYTES = 32 << 10;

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

  /** The bytes that each flow has sent since its last turn. */
  @GuardedBy("this")
  private final Map<Flow, Long> debts = new HashMap<>();

  @GuardedBy("this")
  private long nextFreeNanos;

  @GuardedBy("this")
  private boolean isScheduled;

  private volatile long bytesPerSecond = Long.MAX_VALUE;

  /** Creates a limiter without a limit. */
  public SendRateLimiter(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.nextFreeNanos = nanoTime.getAsLong();
  }

  /** Sets the limit in bytes per second, with packet headers: 0 is off, and empty is no limit. */
  public synchronized void setLimit(Optional<Long> rate) {
    bytesPerSecond = rate.orElse(Long.MAX_VALUE);
    nextFreeNanos = nanoTime.getAsLong();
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
   * @param onGrant gets the most bytes that it may send, or 0 if sending is off. It must {@link
   *     #charge} the bytes that it sends
   */
  public synchronized void request(Flow flow, LongConsumer onGrant, Scheduler scheduler) {
    waiting.computeIfAbsent(flow, key -> new ArrayDeque<>()).add(onGrant);
    if (!isScheduled) {
      schedule(scheduler);
    }
  }

  /** Takes a closed connection out of the queue. */
  public synchronized void cancel(LongConsumer onGrant) {
    waiting.values().forEach(callbacks -> callbacks.remove(onGrant));
    waiting.values().removeIf(Deque::isEmpty);
  }

  /** Counts bytes that were sent, which delays the next turn. */
  public synchronized void charge(long bytes) {
    if (isLimited() && !isOff()) {
      long now = nanoTime.getAsLong();
      long costNanos =
          TimeUnit.SECONDS.toNanos(RegionRateLimiter.wireBytes(bytes)) / bytesPerSecond;
      nextFreeNanos = now + Math.max(nextFreeNanos - now, -BURST_NANOS) + costNanos;
    }
  }

  /** Whether the flow may send a few bytes without waiting for its turn. */
  public synchronized boolean hasCredit(Flow flow) {
    return debts.getOrDefault(flow, 0L) < CREDIT_BYTES;
  }

  /**
   * Counts bytes that were sent outside a turn. The flow's next turn pays for them. If they counted
   * at once, a flood of small responses to one site would stop the turns of all others.
   */
  public synchronized void chargeLater(Flow flow, long bytes) {
    debts.merge(flow, bytes, Long::sum);
  }

  private synchronized void schedule(Scheduler scheduler) {
    isScheduled = !waiting.isEmpty();
    if (isScheduled) {
      long delayNanos = Math.clamp(nextFreeNanos - nanoTime.getAsLong(), 0, MAX_PAUSE_NANOS);
      scheduler.after(delayNanos, () -> grantNext(scheduler));
    }
  }

  // Only one turn at a time, so that its connection can queue again before a background transfer is
  // chosen.
  private void grantNext(Scheduler scheduler) {
    try {
      // Read the rate after taking the turn, because a change of the rate may have made it due.
      Optional<LongConsumer> next = takeNext();
      long bytes = isOff() ? 0 : Math.max(MIN_GRANT_BYTES, bytesPerSecond / GRANTS_PER_SECOND);
      next.ifPresent(onGrant -> onGrant.accept(bytes));
    } finally {
      schedule(scheduler);
    }
  }

  private synchronized Optional<LongConsumer> takeNext() {
    if (waiting.isEmpty() || nextFreeNanos - nanoTime.getAsLong() > 0) {
      return Optional.empty();
    }
    Flow flow =
        waiting.keySet().stream()
            .filter(candidate -> !candidate.isBackground())
            .findFirst()
            .orElse(waiting.keySet().iterator().next());
    Deque<LongConsumer> callbacks = Objects.requireNonNull(waiting.remove(flow));
    if (callbacks.size() > 1) {
      waiting.put(flow, callbacks);
    }
    Optional.ofNullable(debts.remove(flow)).ifPresent(this::charge);
    return Optional.of(callbacks.remove());
  }
}
