package io.sealift.benchmark.scale;

import io.sealift.config.ConfigException;
import io.sealift.coordinator.Coordinator;
import io.sealift.coordinator.CoordinatorSettings;
import io.sealift.telemetry.Telemetry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Starts a standby, kills the owner of the engine, and measures the time until the standby has
 * decided a request. Runs in its own process.
 */
final class Takeover {
  /** Enough for the standby to join the group of coordinators. */
  private static final long SETTLE_SECONDS = 10;

  private Takeover() {}

  /**
   * Needs the addresses of Kafka, and the owner's data directory and process id. The result is in
   * seconds, from the earliest time at which Kafka can have noticed the owner's death.
   */
  public static void main(String[] arguments)
      throws IOException, InterruptedException, TimeoutException, ConfigException {
    Path owner = Path.of(arguments[1]);
    Path standby = Files.createTempDirectory(owner.resolveSibling(""), "standby");
    for (String file : List.of("secrets.key", "administrator.env")) {
      Files.copy(owner.resolve(file), standby.resolve(file), StandardCopyOption.COPY_ATTRIBUTES);
    }
    CoordinatorSettings settings = CoordinatorStart.settings(arguments[0], standby);
    try (Telemetry telemetry = new Telemetry();
        Coordinator coordinator = Coordinator.start(settings, telemetry)) {
      CoordinatorStart.decide(coordinator);
      TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
      ProcessHandle.of(Long.parseLong(arguments[2])).orElseThrow().destroyForcibly();
      // The owner's last heartbeat may be a twelfth of the timeout old.
      Duration unnoticed = CoordinatorSettings.SESSION_TIMEOUT.multipliedBy(11).dividedBy(12);
      long noticed = System.nanoTime() + unnoticed.toNanos();
      TimeUnit.NANOSECONDS.sleep(unnoticed.toNanos());
      CoordinatorStart.decide(coordinator);
      ChildProcess.finish((System.nanoTime() - noticed) / 1e9);
    }
  }
}
