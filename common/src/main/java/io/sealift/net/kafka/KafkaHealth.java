package io.sealift.net.kafka;

import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.net.dial.NetworkPathFault;
import io.sealift.runtime.schedule.Time;
import io.sealift.runtime.telemetry.MetricNames;
import java.time.Duration;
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
  private static final long MEMORY_NANOS = Duration.ofSeconds(10).toNanos();
  private static final String KAFKA = "Kafka";
  private final Map<String, Problem> problems = new TreeMap<>();

  private final Time time;
  private Optional<NetworkPathFault> path = Optional.empty();

  private record Problem(String reason, long reportedAt, boolean lasts) {}

  /** Creates the tracker, and registers a gauge for the number of current Kafka problems. */
  public KafkaHealth(MeterRegistry meters, Time time) {
    this.time = time;
    meters.gauge(MetricNames.KAFKA_PROBLEMS, this, KafkaHealth::count);
  }

  /**
   * Records a failed Kafka operation.
   *
   * @param part a description of the failing component, such as {@code topic sealift.directives}
   * @param reason why the attempt failed; logged only when the component starts to fail
   */
  public void report(String part, String reason) {
    report(part, new Problem(reason, time.nanoTime(), false));
  }

  /**
   * Reports a Kafka problem that stays active until {@link #resolved} is called. Meant for
   * components that may not retry for a long time.
   */
  public void reportLasting(String part, String reason) {
    report(part, new Problem(reason, time.nanoTime(), true));
  }

  private synchronized void report(String part, Problem problem) {
    forgetOld();
    if (problems.put(part, problem) == null) {
      LOGGER
          .atWarn()
          .addKeyValue("reason", part + ": " + problem.reason())
          .log("problem with Kafka");
    }
  }

  public synchronized void resolved(String part) {
    problems.remove(part);
  }

  public synchronized void unreachable() {
    report(KAFKA, "does not answer" + path.map(fault -> ": " + fault).orElse(""));
  }

  /** Records the result of probing the network path to Kafka, and logs each new fault. */
  synchronized void pathHas(Optional<NetworkPathFault> fault) {
    if (fault.isPresent() && !fault.equals(path)) {
      LOGGER.atWarn().addKeyValue("reason", KAFKA + ": " + fault.get()).log("problem with Kafka");
    }
    path = fault;
  }

  public synchronized void reachable() {
    path = Optional.empty();
    resolved(KAFKA);
  }

  /** Whether no broker has answered lately. */
  public synchronized boolean isUnreachable() {
    forgetOld();
    return problems.containsKey(KAFKA);
  }

  public synchronized Optional<String> problem() {
    forgetOld();
    return problems.entrySet().stream()
        .findFirst()
        .map(problem -> problem.getKey() + ": " + problem.getValue().reason());
  }

  private synchronized int count() {
    forgetOld();
    return problems.size();
  }

  private void forgetOld() {
    long now = time.nanoTime();
    problems
        .values()
        .removeIf(problem -> !problem.lasts() && now - problem.reportedAt() > MEMORY_NANOS);
  }
}
