package io.sealift.protocol.ticket;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Estimates the current time on the coordinators' clocks, because an agent's own clock may be
 * wrong. It adds the elapsed monotonic time to the last time that a coordinator announced.
 * Thread-safe.
 */
public final class CoordinatorTimeEstimator {
  private final InstantSource wallClock;
  private final InstantSource monotonicClock;
  private volatile Optional<Duration> monotonicOffset = Optional.empty();
  private Instant heardAt;
  private volatile boolean isLive;

  /**
   * The size of a recent jump of the coordinator's clock that the engine has not accepted yet, as
   * of the last announcement. Positive for a forward jump, and normally zero.
   */
  private Duration unconfirmedJump = Duration.ZERO;

  /**
   * Creates an estimator that has not heard from a coordinator yet.
   *
   * @param wallClock this machine's clock
   * @param monotonicClock a clock that does not jump
   */
  public CoordinatorTimeEstimator(InstantSource wallClock, InstantSource monotonicClock) {
    this.wallClock = wallClock;
    this.monotonicClock = monotonicClock;
    this.heardAt = wallClock.instant();
  }

  /**
   * The saved estimate of the coordinators' time, from which a restarted agent continues.
   *
   * @param heardAt the time of the last announcement
   * @param now {@code heardAt} plus the agent's running time since that announcement
   */
  public record Estimate(Instant heardAt, Instant now) {}

  /**
   * Updates the estimate from a coordinator's announcement that has just arrived.
   *
   * @param announcedAt the coordinator's clock reading
   * @param confirmed a time that has certainly been reached, even if the coordinator's clock has
   *     jumped ahead
   */
  public synchronized void recordAnnouncement(Instant announcedAt, Instant confirmed) {
    unconfirmedJump = Duration.between(confirmed, announcedAt);
    heardAt = announcedAt;
    monotonicOffset = Optional.of(Duration.between(monotonicClock.instant(), announcedAt));
    isLive = true;
  }

  /**
   * Resumes from a time estimate that was saved or announced before this agent started. Never moves
   * the current estimate back, and does nothing once a live announcement has arrived.
   */
  public synchronized void resume(Estimate savedEstimate) {
    if (isLive) {
      return;
    }
    if (monotonicOffset.isEmpty() || savedEstimate.heardAt().isAfter(heardAt)) {
      heardAt = savedEstimate.heardAt();
    }
    if (monotonicOffset.isEmpty() || savedEstimate.now().isAfter(now())) {
      monotonicOffset =
          Optional.of(Duration.between(monotonicClock.instant(), savedEstimate.now()));
    }
  }

  public synchronized Estimate estimate() {
    return new Estimate(heardAt, now());
  }

  /** Returns the time since the last announcement. Empty if there was none since the start. */
  public synchronized Optional<Duration> timeSinceAnnouncement() {
    return isLive ? Optional.of(Duration.between(heardAt, now())) : Optional.empty();
  }

  /**
   * Returns the coordinators' estimated time, or this machine's time if there is no estimate yet.
   */
  public Instant now() {
    return monotonicOffset
        .map(offset -> monotonicClock.instant().plus(offset))
        .orElseGet(wallClock::instant);
  }

  /**
   * Returns how far this machine's clock is ahead of the coordinators' time. Empty until a
   * coordinator has announced its time.
   */
  public Optional<Duration> clockOffset() {
    return isLive ? Optional.of(Duration.between(now(), wallClock.instant())) : Optional.empty();
  }

  /**
   * Returns an upper estimate of the current time, for starting a period that must not end early.
   * This is the coordinators' time. If their clock has recently jumped back, the jump is added
   * again, because it may be an error.
   */
  public synchronized Instant upperBound() {
    return unconfirmedJump.isNegative() ? now().minus(unconfirmedJump) : now();
  }

  /**
   * Returns a lower bound of the current time, for actions that cannot be undone: the minimum of
   * the local clock, the coordinators' clock and that clock without its recent jumps. Returns the
   * epoch until a coordinator has announced its time.
   */
  public synchronized Instant lowerBound() {
    return isLive
        ? Collections.min(List.of(wallClock.instant(), now(), now().minus(unconfirmedJump)))
        : Instant.EPOCH;
  }
}
