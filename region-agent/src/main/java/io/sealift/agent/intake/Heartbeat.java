package io.sealift.agent.intake;

import io.sealift.agent.attempt.ReportFailedException;
import io.sealift.agent.attempt.RunningAttempts;
import io.sealift.model.QualifiedAgentId;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.runtime.schedule.Scheduler;
import io.sealift.runtime.schedule.Worker;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically sends the agent's registration and the list of its running attempts to the
 * coordinators. {@link IdleState} decides how often. Removes the registration when it is closed.
 */
public final class Heartbeat implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(Heartbeat.class);

  private final QualifiedAgentId agent;
  private final KafkaReporter reporter;
  private final RunningAttempts attempts;
  private final Supplier<AgentRegistered> registrationSupplier;
  private final Worker timer;

  private Optional<AgentRegistered> lastRegistration = Optional.empty();
  private volatile boolean started;
  private volatile boolean closed;

  /**
   * Creates a heartbeat that calls {@code registrationSupplier} for every beat, so that its values
   * are current.
   */
  public Heartbeat(
      QualifiedAgentId agent,
      KafkaReporter reporter,
      RunningAttempts attempts,
      Supplier<AgentRegistered> registrationSupplier,
      Scheduler runtime) {
    this.timer = runtime.worker("heartbeat");
    this.agent = agent;
    this.reporter = reporter;
    this.attempts = attempts;
    this.registrationSupplier = registrationSupplier;
  }

  /** Registers the agent at once, and then periodically. */
  public void start() {
    started = true;
    timer.repeat(Duration.ZERO, IdleState.TICK, this::sendHeartbeat);
  }

  private void sendHeartbeat() {
    attempts.progressMessage(agent.agentId(), agent.region()).ifPresent(reporter::sendBestEffort);
    AgentRegistered registration = registrationSupplier.get();
    // Wake a resting agent if its registration has changed. Ignore the timestamp, the view, and
    // the store's space (the total also varies on ZFS).
    var normalizedRegistration =
        Optional.of(
            registration
                .withAt(Instant.EPOCH)
                .withSeen(Optional.empty())
                .withStoreStatus(registration.storeStatus().withUsedBytes(Optional.empty()))
                .withStoreFreeBytes(0)
                .withStoreTotalBytes(Long.signum(registration.storeTotalBytes())));
    if (!normalizedRegistration.equals(lastRegistration)) {
      reporter.idleState().wake();
      lastRegistration = normalizedRegistration;
    }
    // The heartbeat may have been closed while the registration was being built.
    if (reporter.idleState().tick() && !closed) {
      reporter.register(registration.withResting(reporter.idleState().isResting()));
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
