package io.sealift.benchmark.scale;

import io.sealift.benchmark.measure.ChildProcess;
import io.sealift.benchmark.product.BenchCluster;
import io.sealift.client.ApiClient;
import io.sealift.client.ClientSettings;
import io.sealift.coordinator.Coordinator;
import io.sealift.coordinator.CoordinatorSettings;
import io.sealift.model.RandomIdSource;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.AccountApi.NewResourceGroup;
import io.sealift.runtime.config.ConfigException;
import io.sealift.runtime.telemetry.RoleMetricsRegistry;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Starts a coordinator, and measures the time until it has decided a request, and then its heap.
 * Runs in its own process.
 */
final class CoordinatorStartupBenchmark {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final String HOST = "127.0.0.1";

  private CoordinatorStartupBenchmark() {}

  /** The result, as the process reports it. */
  record StartupResult(double seconds, long heapBytes) {}

  /** The arguments are the addresses of Kafka and the coordinator's data directory. */
  public static void main(String[] arguments)
      throws IOException, InterruptedException, TimeoutException, ConfigException {
    CoordinatorSettings settings = settings(arguments[0], Path.of(arguments[1]));
    long start = System.nanoTime();
    try (RoleMetricsRegistry metrics = new RoleMetricsRegistry();
        Coordinator coordinator = Coordinator.start(settings, metrics)) {
      decide(coordinator);
      double seconds = (System.nanoTime() - start) / 1e9;
      System.gc();
      long heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
      ChildProcess.finish(new StartupResult(seconds, heap));
    }
  }

  /**
   * Starts a standby, kills the owner of the engine, and measures the time until the standby has
   * decided a request. Runs in its own process.
   */
  static final class Takeover {
    /** Enough for the standby to join the group of coordinators. */
    private static final long SETTLE_SECONDS = 10;

    private Takeover() {}

    /**
     * The arguments are the addresses of Kafka, and the owner's data directory and process id. The
     * result is in seconds, from the earliest time at which Kafka can have noticed the owner's
     * death.
     */
    public static void main(String[] arguments)
        throws IOException, InterruptedException, TimeoutException, ConfigException {
      Path owner = Path.of(arguments[1]);
      Path standby = Files.createTempDirectory(owner.resolveSibling(""), "standby");
      for (String file : List.of("secrets.key", "administrator.env")) {
        Files.copy(owner.resolve(file), standby.resolve(file), StandardCopyOption.COPY_ATTRIBUTES);
      }
      CoordinatorSettings settings = settings(arguments[0], standby);
      try (RoleMetricsRegistry metrics = new RoleMetricsRegistry();
          Coordinator coordinator = Coordinator.start(settings, metrics)) {
        decide(coordinator);
        TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
        ProcessHandle.of(Long.parseLong(arguments[2])).orElseThrow().destroyForcibly();
        // The owner's last heartbeat may be a twelfth of the timeout old.
        Duration unnoticed = CoordinatorSettings.SESSION_TIMEOUT.multipliedBy(11).dividedBy(12);
        long noticed = System.nanoTime() + unnoticed.toNanos();
        TimeUnit.NANOSECONDS.sleep(unnoticed.toNanos());
        decide(coordinator);
        ChildProcess.finish((System.nanoTime() - noticed) / 1e9);
      }
    }
  }

  private static CoordinatorSettings settings(String kafka, Path directory) throws ConfigException {
    return CoordinatorSettings.of(
        CoordinatorSettings.read(
            Optional.empty(),
            Map.of(
                "SEALIFT_REGIONS",
                BenchCluster.SOURCE + "," + BenchCluster.TARGET,
                "SEALIFT_KAFKA_BOOTSTRAP_SERVERS",
                kafka,
                "SEALIFT_KAFKA_REPLICATION_FACTOR",
                "1",
                "SEALIFT_COORDINATOR_DATA_DIRECTORY",
                directory.toString(),
                "SEALIFT_COORDINATOR_PORT",
                "0")));
  }

  /** Sends a request, and returns when the engine has decided it. */
  private static void decide(Coordinator coordinator) throws IOException, InterruptedException {
    ApiClient client =
        new ApiClient(
            new ClientSettings(
                URI.create("http://%s:%d".formatted(HOST, coordinator.port())),
                coordinator.administratorKey()),
            TIMEOUT);
    client.call(
        AccountApi.CREATE_RESOURCE_GROUP,
        new NewResourceGroup("bench-" + new RandomIdSource().next(), Optional.empty()));
  }
}
