package io.sealift.runtime.schedule;

import java.time.Duration;

/**
 * Exponential backoff, for each kind of retry. Each pause is twice as long as the one before, up to
 * a limit. {@link RetryLoop} waits for them.
 */
public enum Backoff {
  /** Waits for a lock, a process on this machine, or a change that Kafka has accepted. */
  NEARBY(Duration.ofMillis(5), Duration.ofMillis(100)),

  /** A client asks a coordinator until some work has ended. */
  POLL(Duration.ofMillis(20), Duration.ofMillis(300)),

  /** A client repeats a request that no coordinator has answered. */
  REQUEST(Duration.ofMillis(100), Duration.ofSeconds(1)),

  /** A connection to an agent or to Kafka has failed. */
  CONNECTION(Duration.ofMillis(250), Duration.ofSeconds(2)),

  /** Kafka has refused a role. That can last for months, as for a removed region. */
  REFUSAL(Duration.ofMillis(250), Duration.ofSeconds(8)),
  /** The engine joins its group again. The pause does not grow, because all work waits. */
  ENGINE(Duration.ofSeconds(1), Duration.ofSeconds(1)),

  /** An agent repeats a call to its key service. */
  KEY_SERVICE(Duration.ofMillis(500), Duration.ofSeconds(4)),

  /** The engine publishes a task again. */
  TASK(Duration.ofMillis(500), Duration.ofSeconds(16)),

  /** A task waits for an upgrade. That can take weeks, and each try wakes a resting site. */
  UPGRADE(Duration.ofSeconds(2), Duration.ofHours(1)),
  /** A coordinator sends a site its whole view again. A slow link must not be flooded. */
  VIEW(Duration.ofSeconds(5), Duration.ofMinutes(10)),
  /** A backup that has failed, or a message about one that got no answer. */
  BACKUP(Duration.ofSeconds(20), Duration.ofHours(1)),
  /**
   * A host's timer repeats a pass that has failed. It fires every five minutes, so no wait exceeds
   * an hour.
   */
  FOLLOW(Duration.ofMinutes(9), Duration.ofMinutes(54)),
  /** A repair tries the same source again. */
  REPAIR(Duration.ofMinutes(1), Duration.ofDays(1));

  private final Duration first;
  private final Duration longest;

  Backoff(Duration first, Duration longest) {
    this.first = first;
    this.longest = longest;
  }

  /** Returns the pause after this number of tries. Less than 1 counts as 1. */
  public Duration after(int tries) {
    Duration pause = first.multipliedBy(1L << Math.min(Math.max(tries, 1) - 1, Short.SIZE));
    return pause.compareTo(longest) < 0 ? pause : longest;
  }

  public Duration longest() {
    return longest;
  }
}
