package io.sealift.net.kafka;

import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.net.dial.NetworkPathFault;
import io.sealift.runtime.schedule.Time;
import io.sealift.runtime.telemetry.MetricNames;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks this process's current problems with Kafka. Components retry within seconds and report
 * every failure, so a problem counts as resolved once the reports stop. Safe for use by many
 * threads.
 */
public final class KafkaHealth {
  private static final Logger LOGGER = LoggerFactory.getLogger(KafkaHealth.class);
  private static final long PROBLEM_TTL_NANOS = Duration.ofSeconds(10).toNanos();
  private static final String KAFKA = "Kafka";
  private final Map<String, Problem> problems = new TreeMap<>();

  private final Time time;
  private Optional<NetworkPathFault> pathFault = Optional.empty();
  private volatile List<Integer> laggingBrokers = List.of();

  private record Problem(String reason, long reportedAtNanos, boolean isPersistent) {}

  /**
   * When each current problem was first reported, or when Kafka was last unreachable after that.
   */
  private final Map<String, Long> startedAtNanos = new HashMap<>();

  /** Creates the tracker, and registers a gauge for the number of current Kafka problems. */
  public KafkaHealth(MeterRegistry meters, Time time) {
    this.time = time;
    meters.gauge(MetricNames.KAFKA_PROBLEMS, this, KafkaHealth::count);
  }

  /**
   * Records a failed Kafka operation.
   *
   * @param component a description of the failing component, such as {@code topic
   *     sealift.directives}
   * @param reason why the attempt failed; logged only when the component starts to fail
   */
  public void report(String component, String reason) {
    report(component, new Problem(reason, time.nanoTime(), false));
  }

  /**
   * Reports a Kafka problem that stays active until {@link #markResolved} is called. Meant for
   * components that may not retry for a long time.
   */
  public void reportPersistent(String component, String reason) {
    report(component, new Problem(reason, time.nanoTime(), true));
  }

  private synchronized void report(String component, Problem problem) {
    removeExpired();
    if (problems.put(component, problem) == null) {
      startedAtNanos.put(component, problem.reportedAtNanos());
      LOGGER
          .atWarn()
          .addKeyValue("reason", component + ": " + problem.reason())
          .log("problem with Kafka");
    }
  }

  public synchronized void markResolved(String component) {
    problems.remove(component);
  }

  public synchronized void markUnreachable() {
    report(KAFKA, "does not answer" + pathFault.map(fault -> ": " + fault).orElse(""));
    long now = time.nanoTime();
    startedAtNanos.replaceAll((component, earlier) -> now);
  }

  /** Records the result of probing the network path to Kafka, and logs each new fault. */
  synchronized void recordPathFault(Optional<NetworkPathFault> fault) {
    if (fault.isPresent() && !fault.equals(pathFault)) {
      LOGGER.atWarn().addKeyValue("reason", KAFKA + ": " + fault.get()).log("problem with Kafka");
    }
    pathFault = fault;
  }

  public synchronized void markReachable() {
    pathFault = Optional.empty();
    markResolved(KAFKA);
  }

  /** Records the brokers that are missing from the in-sync replicas of this process's topics. */
  public void recordLaggingBrokers(List<Integer> ids) {
    laggingBrokers = List.copyOf(ids);
  }

  /** Returns the ids of the brokers with a replica that is not in sync. Kafka still works then. */
  public List<Integer> laggingBrokers() {
    return laggingBrokers;
  }

  /** Whether no broker has answered lately. */
  public synchronized boolean isUnreachable() {
    removeExpired();
    return problems.containsKey(KAFKA);
  }

  public synchronized Optional<String> problem() {
    removeExpired();
    return problems.entrySet().stream()
        .findFirst()
        .map(problem -> problem.getKey() + ": " + problem.getValue().reason());
  }

  /**
   * Returns a problem that has been reported again and again for some time while Kafka answers. A
   * single failure, as during a broker's restart, does not count.
   */
  public synchronized Optional<String> lastingProblem() {
    return isUnreachable()
        ? Optional.empty()
        : problems.entrySet().stream()
            .filter(problem ->
                (problem.getValue().isPersistent()
                            ? time.nanoTime()
                            : problem.getValue().reportedAtNanos())
                        - startedAtNanos.getOrDefault(problem.getKey(), 0L)
                    > PROBLEM_TTL_NANOS)
            .findFirst()
            .map(problem -> problem.getKey() + ": " + problem.getValue().reason());
  }

  private synchronized int count() {
    removeExpired();
    return problems.size();
  }

  private void removeExpired() {
    long now = time.nanoTime();
    problems
        .values()
        .removeIf(problem ->
            !problem.isPersistent() && now - problem.reportedAtNanos() > PROBLEM_TTL_NANOS);
    startedAtNanos.keySet().retainAll(problems.keySet());
  }
}
