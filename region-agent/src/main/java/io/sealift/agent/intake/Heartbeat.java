package io.sealift.agent.intake;

import io.sealift.agent.attempt.ReportFailedException;
import io.sealift.agent.attempt.RunningAttempts;
import io.sealift.copy.AgentName;
import io.sealift.protocol.AgentMessage.AgentRegistered;
import io.sealift.schedule.Schedule;
import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers the agent and names its running attempts, every two seconds. Removes the registration
 * when it is closed.
 */
public final class Heartbeat implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(Heartbeat.class);
  private static final Duration PERIOD = Duration.ofSeconds(2);

  private final AgentName agent;
  private final KafkaReporter reporter;
  private final RunningAttempts attempts;
  private final Supplier<AgentRegistered> registration;
  private final Schedule timer = new Schedule("heartbeat");

  private volatile boolean started;
  private volatile boolean closed;

  /** Calls {@code registration} each time, so that its values are current. */
  public Heartbeat(
      AgentName agent,
      KafkaReporter reporter,
      RunningAttempts attempts,
      Supplier<AgentRegistered> registration) {
    this.agent = agent;
    this.reporter = reporter;
    this.attempts = attempts;
    this.registration = registration;
  }

  /** Registers at once, and then every two seconds. */
  public void start() {
    started = true;
    timer.repeat(Duration.ZERO, PERIOD, this::speak);
  }

  private void speak() {
    attempts.message(agent.agentId(), agent.region()).ifPresent(reporter::hint);
    AgentRegistered agent = registration.get();
    // The store may have taken long to answer.
    if (!closed) {
      reporter.register(agent);
    }
  }

  @Override
  public void close() {
    closed = true;
    timer.close();
    if (!started) {
      return;
    }
    try {
      reporter.unregister(agent.agentId());
    } catch (ReportFailedException e) {
      LOGGER.atWarn().setCause(e).log("cannot unregister; the registration expires by itself");
    }
  }
}
