package io.sealift.system.simulation.site;

import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.agent.RegionAgent;
import io.sealift.agent.config.RegionAgentSettings;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.kms.local.KeyRingSettings;
import io.sealift.agent.store.StoreException;
import io.sealift.model.AgentId;
import io.sealift.runtime.telemetry.RoleMetricsRegistry;
import io.sealift.system.simulation.runtime.SimulatedMachine;
import io.sealift.system.simulation.runtime.SimulatedProcess;
import io.sealift.system.simulation.runtime.Simulation;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * The service of a real {@link RegionAgent}. Unlike systemd, it does not restart a failed agent.
 */
public final class SimulatedAgent {
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(3);

  private final Simulation simulation;
  private final SimulatedSite site;
  private final SimulatedMachine machine;
  private final AgentId id;
  private Optional<SimulatedProcess> process = Optional.empty();
  private Optional<RegionAgent> started = Optional.empty();
  private Optional<RoleMetricsRegistry> telemetry = Optional.empty();
  private Optional<String> failure = Optional.empty();
  private String status = "never started";
  private boolean isStopping;

  SimulatedAgent(Simulation simulation, SimulatedSite site, SimulatedMachine machine, AgentId id) {
    this.simulation = simulation;
    this.site = site;
    this.machine = machine;
    this.id = id;
  }

  public AgentId id() {
    return id;
  }

  public SimulatedMachine machine() {
    return machine;
  }

  /** Returns the newest process, which may have ended. */
  public SimulatedProcess process() {
    return process.orElseThrow();
  }

  /** Returns the metrics of the newest process. */
  public MeterRegistry meters() {
    return telemetry.orElseThrow().registry();
  }

  /** Returns the settings with plain paths, to which no fault of the disk applies. */
  public RegionAgentSettings settings() {
    return site.settingsOf(this);
  }

  /** Starts a process unless one runs, and returns at once. */
  public void start() {
    if (isRunning()) {
      return;
    }
    SimulatedProcess own = simulation.start(machine, id.value());
    var metrics = new RoleMetricsRegistry();
    process = Optional.of(own);
    telemetry = Optional.of(metrics);
    failure = Optional.empty();
    isStopping = false;
    simulation.note(id + " starts");
    own.worker("main").execute(() -> run(own, metrics));
  }

  private void run(SimulatedProcess own, RoleMetricsRegistry metrics) {
    try {
      RegionAgent agent =
          RegionAgent.startIn(
              site.environment(own, metrics),
              mounted(own),
              metrics,
              line -> status = line,
              line -> status = line);
      started = Optional.of(agent);
      var _ =
          agent
              .failure()
              .thenAcceptAsync(
                  reason -> {
                    failure = Optional.of(reason);
                    shutDown(agent);
                  },
                  own.threads("stop"));
    } catch (StoreException | KmsException | IOException e) {
      own.requireAlive();
      failure = Optional.of(String.valueOf(e.getMessage()));
      exit("cannot start");
    }
  }

  private RegionAgentSettings mounted(SimulatedProcess own) {
    RegionAgentSettings plain = settings();
    KeyRingSettings keys = plain.keys();
    return plain
        .withStoreDirectory(site.disk().mount(own, plain.storeDirectory()))
        .withKeys(
            new KeyRingSettings(
                site.keyDisk().mount(own, keys.directory()),
                site.keyDisk().mount(own, keys.passwordFile()),
                keys.credential(),
                keys.command(),
                keys.vault()));
  }

  private void shutDown(RegionAgent agent) {
    if (!isStopping) {
      isStopping = true;
      SimulatedProcess own = process();
      own.worker("stop")
          .execute(() -> {
            agent.close();
            own.requireAlive();
            exit("has stopped");
          });
    }
  }

  /** Stops the agent as SIGTERM does, and returns when it has ended. */
  public void stop() {
    pause(false);
    // An agent that still starts has no shutdown hook.
    started.ifPresentOrElse(this::shutDown, this::kill);
    if (!simulation.runUntil(() -> !isRunning(), STOP_TIMEOUT)) {
      throw new AssertionError(id + " does not stop");
    }
  }

  public void kill() {
    if (isRunning()) {
      exit("is killed");
    }
  }

  private void exit(String how) {
    simulation.note(id + " " + how);
    status = how;
    started = Optional.empty();
    process().kill();
    site.disk().release(process());
    site.keyDisk().release(process());
    telemetry.ifPresent(RoleMetricsRegistry::close);
  }

  public void pause(boolean isPaused) {
    process.ifPresent(own -> own.pause(isPaused));
  }

  public boolean isRunning() {
    return process.filter(SimulatedProcess::isAlive).isPresent();
  }

  public boolean isReady() {
    return started.filter(RegionAgent::isReady).isPresent();
  }

  /** Returns why the newest process has refused to start, or has ended by itself. */
  public Optional<String> failure() {
    return failure;
  }

  @Override
  public String toString() {
    return id + ": " + failure.orElse(status);
  }
}
