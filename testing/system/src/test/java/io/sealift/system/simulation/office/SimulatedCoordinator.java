package io.sealift.system.simulation.office;

import io.sealift.coordinator.Coordinator;
import io.sealift.coordinator.http.DirectRestCalls;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.system.simulation.runtime.SimulatedMachine;
import io.sealift.system.simulation.runtime.SimulatedProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Runs the real {@link Coordinator} in a simulated process. Each start begins with the files and
 * the topics alone.
 */
public final class SimulatedCoordinator {
  private final SimulatedHeadOffice office;
  private final MemoryKafka kafka;
  private final SimulatedMachine machine;
  private final String name;
  private @Nullable SimulatedEnvironment environment;
  private @Nullable Coordinator started;
  private Optional<String> failure = Optional.empty();
  private boolean restartsItself;

  SimulatedCoordinator(
      SimulatedHeadOffice office, MemoryKafka kafka, SimulatedMachine machine, String name) {
    this.office = office;
    this.kafka = kafka;
    this.machine = machine;
    this.name = name;
  }

  /** Starts the process unless it runs, and returns at once. */
  public void start() {
    if (isRunning()) {
      return;
    }
    SimulatedProcess process = kafka.simulation.start(machine, name);
    var own =
        new SimulatedEnvironment(
            process, kafka.broker, kafka.clients(process, this::crash), office::receiveWebhook);
    environment = own;
    started = null;
    failure = Optional.empty();
    process
        .worker("main")
        .execute(() -> {
          try {
            started = Coordinator.start(office.settings(name), own, Map::of);
          } catch (IOException | TimeoutException e) {
            if (process.isAlive()) {
              failure = Optional.of(e.toString());
              if (kafka.broker.isReachableFrom(process)) {
                kill();
              } else {
                crash();
              }
            }
          }
        });
  }

  /** Kills the process, and starts it again some seconds later, as systemd does. */
  private void crash() {
    kill();
    restartsItself = true;
    kafka.simulation.after(
        kafka.simulation.between(Duration.ofSeconds(1), Duration.ofSeconds(10)),
        () -> {
          if (restartsItself) {
            start();
          }
        });
  }

  public void kill() {
    restartsItself = false;
    started = null;
    if (isRunning()) {
      process().kill();
    }
  }

  /** Shuts the coordinator down in order, and returns when its process has ended. */
  public void stop() {
    Coordinator running = started;
    started = null;
    if (running != null && isRunning()) {
      SimulatedProcess process = process();
      process.pause(false);
      process
          .worker("shutdown")
          .execute(() -> {
            running.close();
            process.kill();
          });
      if (!kafka.simulation.runUntil(() -> !process.isAlive(), Duration.ofMinutes(1))) {
        throw new AssertionError(name + " does not stop");
      }
    }
    kill();
  }

  public void pause(boolean isStopped) {
    if (isRunning()) {
      process().pause(isStopped);
    }
  }

  public boolean isRunning() {
    return environment != null && process().isAlive();
  }

  boolean serves() {
    return started != null && isRunning() && !process().isPaused();
  }

  /** Whether the API's readiness check passes. */
  public boolean isReady() {
    return serves() && failure().isEmpty();
  }

  /** Returns why the last start has failed, or why the coordinator is not ready. */
  public Optional<String> failure() {
    return serves() ? calls().api().services().health().whyNotReady() : failure;
  }

  public SimulatedMachine machine() {
    return machine;
  }

  /** Returns the process of the last start. */
  public SimulatedProcess process() {
    return Objects.requireNonNull(environment).runtime();
  }

  DirectRestCalls calls() {
    return Objects.requireNonNull(environment).calls();
  }

  ClusterState engineState() {
    return Objects.requireNonNull(environment).engineState();
  }
}
