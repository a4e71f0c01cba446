package io.sealift.security.ticket;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The coordinators' time, for an agent with a clock that may be wrong. Safe for use by many
 * threads.
 */
public final class CoordinatorTime {
  private final InstantSource wallClock;
  private final InstantSource steady;
  private volatile Optional<Duration> ahead = Optional.empty();
  private Instant heardAt;
  private volatile boolean isLive;

  /**
   * How far the coordinator's clock was ahead of the cluster's confirmed time, which does not
   * follow a clock jump at once, in the last announcement.
   */
  private Duration unconfirmed = Duration.ZERO;

  /**
   * Starts without a message from a coordinator.
   *
   * @param wallClock this machine's clock
   * @param steady a clock that does not jump
   */
  public CoordinatorTime(InstantSource wallClock, InstantSource steady) {
    this.wallClock = wallClock;
    this.steady = steady;
    this.heardAt = wallClock.instant();
  }

  /**
   * The saved estimate of the coordinators' time, from which a restarted agent continues.
   *
   * @param heardAt the time of the last announcement
   * @param now that time, plus the time that the agent has run since
   */
  public record Estimate(Instant heardAt, Instant now) {}

  /**
   * Updates the estimate from a coordinator's announcement that has just arrived.
   *
   * @param at the coordinator's clock reading
   * @param confirmed the cluster's confirmed time, which does not follow a clock jump at once
   */
  public synchronized void recordAnnouncement(Instant at, Instant confirmed) {
    unconfirmed = Duration.between(confirmed, at);
    heardAt = at;
    ahead = Optional.of(Duration.between(steady.instant(), at));
    isLive = true;
  }

  /**
   * Advances the estimate of the coordinators' time to a value from before this agent's start,
   * saved or announced. Never moves the estimate back, and does nothing once a live announcement
   * has arrived.
   */
  public synchronized void resume(Estimate past) {
    if (isLive) {
      return;
    }
    if (ahead.isEmpty() || past.heardAt().isAfter(heardAt)) {
      heardAt = past.heardAt();
    }
    if (ahead.isEmpty() || past.now().isAfter(now())) {
      ahead = Optional.of(Duration.between(steady.instant(), past.now()));
    }
  }

  public synchronized Estimate estimate() {
    return new Estimate(heardAt, now());
  }

  /** Returns the time since the last announcement. Empty if there was none since the start. */
  public synchronized Optional<Duration> silence() {
    return isLive ? Optional.of(Duration.between(heardAt, now())) : Optional.empty();
  }

  /** Returns the coordinators' time. Returns this machine's time if no other is known. */
  public Instant now() {
    return ahead.map(more -> steady.instant().plus(more)).orElseGet(wallClock::instant);
  }

  /** How far this machine's clock is ahead. Empty until a coordinator is heard. */
  public Optional<Duration> clockOffset() {
    return isLive ? Optional.of(Duration.between(now(), wallClock.instant())) : Optional.empty();
  }

  /**
   * Returns an upper estimate of the current time: the later of the coordinators' clock and their
   * confirmed time, which does not follow a clock jump at once. Use it to start a period that must
   * not end early.
   */
  public synchronized Instant latest() {
    return unconfirmed.isNegative() ? now().minus(unconfirmed) : now();
  }

  /**
   * Returns a lower bound of the current time, for actions that cannot be undone: the earliest of
   * this machine's, the coordinators' and the confirmed time. Before the first announcement,
   * returns the epoch.
   */
  public synchronized Instant lowerBound() {
    return isLive
        ? Collections.min(List.of(wallClock.instant(), now(), now().minus(unconfirmed)))
        : Instant.EPOCH;
  }
}
