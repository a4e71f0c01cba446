package io.sealift.runtime.schedule;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * The exponential backoff policy for each kind of retry. The pause doubles after each try, up to a
 * limit. {@link RetryLoop} does the waiting.
 */
public enum Backoff {
  /**
   * Backoff for polling something that is ready soon: a lock, a process on this machine, or a
   * change that Kafka has accepted but does not show yet.
   */
  NEARBY(Duration.ofMillis(5), Duration.ofMillis(100)),

  /** Backoff for a client that polls a coordinator until some work has ended. */
  POLL(Duration.ofMillis(20), Duration.ofMillis(300)),

  /** Backoff for a client that retries a request that no coordinator has answered. */
  REQUEST(Duration.ofMillis(100), Duration.ofSeconds(1)),

  /** Backoff for reconnecting to an agent or to Kafka. */
  CONNECTION(Duration.ofMillis(250), Duration.ofSeconds(2)),

  /**
   * Backoff after Kafka has denied access to this process. Its pauses are longer than for a lost
   * connection, because a denial can last for months, as for a removed region.
   */
  REFUSAL(Duration.ofMillis(250), Duration.ofSeconds(8)),
  /**
   * The pause before the engine rejoins its Kafka consumer group. It does not grow, because the
   * whole cluster waits for the engine.
   */
  ENGINE(Duration.ofSeconds(1), Duration.ofSeconds(1)),

  /** Backoff for an agent that retries a call to its key service. */
  KEY_SERVICE(Duration.ofMillis(500), Duration.ofSeconds(4)),

  /** Backoff before the engine publishes a task again. */
  TASK(Duration.ofMillis(500), Duration.ofSeconds(16)),

  /**
   * The least time from a task's publication to its next timeout. It grows, because repeats only
   * add to the load of an agent that is slow.
   */
  TASK_TIMEOUT(Duration.ofSeconds(6), Duration.ofSeconds(30)),

  /**
   * Backoff for a task that cannot run until Sealift is upgraded. That can take weeks, and each try
   * ends the idle mode in which a site saves traffic.
   */
  UPGRADE(Duration.ofSeconds(2), Duration.ofHours(1)),
  /** Backoff for resending a site's view, with long pauses to spare a slow link. */
  VIEW(Duration.ofSeconds(5), Duration.ofMinutes(10)),
  /** Backoff for retrying a failed backup, or resending an unanswered backup message. */
  BACKUP(Duration.ofSeconds(20), Duration.ofHours(1)),
  /**
   * Backoff for retrying a failed run of {@code image follow} on a host. The retry happens at the
   * next tick of a five-minute timer, so the pause is capped at 54 minutes to keep the total wait
   * below an hour.
   */
  FOLLOW(Duration.ofMinutes(9), Duration.ofMinutes(54)),
  /** Backoff for probing a closed link that no copy uses, such as one from a site behind NAT. */
  PROBE(Duration.ofSeconds(10), Duration.ofHours(1)),
  /** Backoff for retrying a repair from the same source. */
  REPAIR(Duration.ofMinutes(1), Duration.ofDays(1));

  private final Duration initialDelay;
  private final Duration maxDelay;

  Backoff(Duration initialDelay, Duration maxDelay) {
    this.initialDelay = initialDelay;
    this.maxDelay = maxDelay;
  }

  /** Returns the pause after this number of tries. Less than 1 counts as 1. */
  public Duration delayAfter(int tries) {
    Duration delay = initialDelay.multipliedBy(1L << Math.min(Math.max(tries, 1) - 1, Short.SIZE));
    return delay.compareTo(maxDelay) < 0 ? delay : maxDelay;
  }

  /**
   * Returns 0.5 to 1.5 times the pause, so that sites that failed together do not retry together.
   */
  public Duration withJitter(int tries, RandomGenerator random) {
    long nanos = delayAfter(tries).toNanos();
    return Duration.ofNanos(nanos / 2 + random.nextLong(nanos));
  }

  /**
   * Returns 0.5 to 1 times the pause, for code that has no random numbers or asks repeatedly. Equal
   * arguments give equal pauses. The first pause is not shortened, because it often is the timeout
   * for an answer.
   *
   * @param jitterKey names the retried object, such as a region or a task
   */
  public Duration withStableJitter(int tries, String jitterKey) {
    // Fibonacci hashing, because similar names such as shop-1 and shop-2 have similar hash codes.
    int fraction = ((jitterKey + tries).hashCode() * 0x9E3779B9) >>> 24;
    return tries <= 1
        ? initialDelay
        : Duration.ofMillis(delayAfter(tries).toMillis() * (257 + fraction) / 512);
  }

  public Duration maxDelay() {
    return maxDelay;
  }
}
