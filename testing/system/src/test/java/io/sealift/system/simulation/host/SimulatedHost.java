package io.sealift.system.simulation.host;

import io.sealift.client.follow.ImageFollowConfig;
import io.sealift.client.follow.ImageFollowUpdater;
import io.sealift.client.follow.OutdatedVersionException;
import io.sealift.client.follow.RollbackGuard;
import io.sealift.client.follow.TemplateDiskCache;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.UserMessages;
import io.sealift.client.site.KnownSitesCache.CachedSites;
import io.sealift.model.RegionId;
import io.sealift.runtime.file.Directories;
import io.sealift.security.signature.AccessKey;
import io.sealift.system.simulation.SimulatedCluster;
import io.sealift.system.simulation.runtime.SimulatedProcess;
import io.sealift.system.simulation.runtime.Simulation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A hypervisor on a site's machine. Its timer runs the real pass of {@code image follow}. As under
 * systemd, each pass is a new process.
 */
public final class SimulatedHost {
  /** The number of templates that the host keeps. */
  public static final int KEEP = 2;

  /** The timer reads the clock this often, so that skipped time makes a pass due. */
  private static final Duration ACCURACY = Duration.ofSeconds(10);

  Optional<CachedSites> knownSites = Optional.empty();

  private final SimulatedCluster cluster;
  private final Simulation simulation;
  private final String name;
  private final Path directory;
  private final ImageFollowConfig config;
  private final Supplier<Optional<AccessKey>> login;
  private final MemoryPlatform platform;
  private Optional<SimulatedProcess> timer = Optional.empty();
  private Optional<SimulatedProcess> pass = Optional.empty();
  private Optional<Exception> failure = Optional.empty();
  private Instant dueAt = Instant.MAX;

  public SimulatedHost(
      SimulatedCluster cluster,
      String name,
      RegionId region,
      String image,
      Supplier<Optional<AccessKey>> login) {
    this.cluster = cluster;
    this.simulation = cluster.simulation();
    this.name = name;
    this.login = login;
    this.directory = cluster.directory().resolve("hosts").resolve(name);
    // The reserve is zero, because the free space of the real disk must not change a run.
    this.config =
        new ImageFollowConfig(
            image,
            region,
            image,
            "proxmox",
            "local",
            KEEP,
            Map.of(),
            Optional.empty(),
            Optional.of(0L),
            Optional.empty());
    this.platform = new MemoryPlatform(simulation);
    platform.observe(
        (version, disk) -> simulation.note("%s uses %s:%d".formatted(name, image, version)));
  }

  public String name() {
    return name;
  }

  public RegionId region() {
    return config.region();
  }

  public String image() {
    return config.image();
  }

  public MemoryPlatform platform() {
    return platform;
  }

  /** Returns the version of the current template. */
  public Optional<Integer> version() {
    return platform.current().map(template -> template.tag().version());
  }

  /** Returns the reason why the last pass has failed. */
  public Optional<String> error() {
    return failure.map(Exception::getMessage);
  }

  /**
   * Whether the last pass has refused the site's version, and has advised {@code --accept-older}.
   */
  public boolean refusesOlder() {
    return failure.filter(e -> e.getCause() instanceof OutdatedVersionException).isPresent();
  }

  /**
   * Starts the timer, unless it runs. It makes a pass every five minutes, as a host of release
   * 0.2.0 does.
   */
  public void start() {
    if (timer.filter(SimulatedProcess::isAlive).isEmpty()) {
      timer = Optional.of(newProcess());
      scheduleAfter(Duration.ofSeconds(30));
      timer
          .get()
          .worker("timer")
          .repeat(
              simulation.between(Duration.ZERO, ACCURACY),
              ACCURACY,
              () -> {
                if (simulation.now().isAfter(dueAt)) {
                  fireTimer();
                }
              });
    }
  }

  /** Starts the timer's next pass early, which saves a test five idle minutes. */
  public void fireTimer() {
    if (timer.filter(SimulatedProcess::isAlive).isPresent() && isIdle()) {
      startPass(true, false);
    }
  }

  /** Runs a pass as a user does with {@code --once}, and waits for its end. */
  public void passNow(boolean acceptsOlder) {
    awaitIdle();
    startPass(false, acceptsOlder);
    awaitIdle();
  }

  /** Ends the timer, and a running pass. */
  public void kill() {
    timer.ifPresent(SimulatedProcess::kill);
    pass.ifPresent(SimulatedProcess::kill);
  }

  /** Kills the host, and deletes its templates and files. */
  public void wipe() {
    kill();
    platform.wipe();
    knownSites = Optional.empty();
    failure = Optional.empty();
    try {
      Directories.delete(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private boolean isIdle() {
    return pass.filter(SimulatedProcess::isAlive).isEmpty();
  }

  private void awaitIdle() {
    cluster.await("the pass on %s ends".formatted(name), this::isIdle, Duration.ofMinutes(10));
  }

  private SimulatedProcess newProcess() {
    return simulation.start(cluster.site(region()).machine(), name);
  }

  private void scheduleAfter(Duration min) {
    dueAt = simulation.now().plus(simulation.between(min, min.plusSeconds(30)));
  }

  private void startPass(boolean byTimer, boolean acceptsOlder) {
    SimulatedProcess process = newProcess();
    pass = Optional.of(process);
    scheduleAfter(Duration.ofSeconds(270));
    process
        .worker("follow")
        .execute(() -> {
          follow(process, byTimer, acceptsOlder);
          process.kill();
        });
  }

  private void follow(SimulatedProcess process, boolean byTimer, boolean acceptsOlder)
      throws InterruptedException {
    UserMessages messages = UserMessages.to(line -> {});
    try {
      AccessKey key = login.get().orElseThrow(() -> new IOException("the host has no login"));
      var cache =
          new TemplateDiskCache(Files.createDirectories(directory.resolve("cache")), config);
      var _ =
          new ImageFollowUpdater(
                  cache,
                  platform,
                  new HostConnection(cluster, this, process, cache, key),
                  new RollbackGuard(
                      directory.resolve("decisions.json"), config, acceptsOlder, messages),
                  new ImageFollowUpdater.Host(name, process, true, true, byTimer, false),
                  messages)
              .run();
      failure = Optional.empty();
    } catch (IOException | CommandFailure e) {
      if (failure.isEmpty()) {
        simulation.note("%s fails: %s".formatted(name, e.getMessage()));
      }
      failure = Optional.of(e);
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
