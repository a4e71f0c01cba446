package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.system.harness.Role;
import io.sealift.system.harness.SeparateRoles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Four versions pass through three regions while an agent and a coordinator are killed. A client
 * polls for the latest version all the time, and exports each one that it gets. {@code
 * ReleaseSeriesTest} has further faults.
 */
class VersionsIT {
  private static final List<String> REGIONS = List.of("a", "b", "c");
  private static final int VERSIONS = 4;
  private static final int KEEP = 3;
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  @TempDir Path work;

  /** Held while a process is down. An export needs its agent, and gets no second try. */
  private final Lock outage = new ReentrantLock();

  /** Talks to the coordinator that is not killed next. */
  private volatile Terminal terminal = new Terminal(Path.of(""), Map.of());

  private final AtomicInteger exported = new AtomicInteger();

  @Test
  void theLatestVersionIsAlwaysInAllRegionsAndOnlyKeptVersionsStay() throws Exception {
    ExecutorService client = Executors.newSingleThreadExecutor();
    try (SeparateRoles roles =
        SeparateRoles.openWithStandby(
            work, List.of(Role.agent("a"), Role.agent("b"), Role.agent("c")), List.of())) {
      roles.awaitAgents();
      terminal = roles.standbyTerminal();
      importVersion(1);
      terminal.here("key", "create", "prod", "--region", "c");
      terminal.here("image", "copy", "web", "--to", "b,c=prod", "--wait");
      terminal.here(
          "image", "replicate", "web", "--to", "a,b,c=prod", "--keep", "" + KEEP, "--grace", "0s");
      Future<?> polling = client.submit(this::poll);

      for (int version = 2; version <= VERSIONS; version++) {
        // The client exports the version before this one meanwhile. So retention cannot overtake
        // it.
        awaitExport(polling, version - 2);
        importWithFault(roles, version);
        awaitLatest(polling, version);
      }
      polling.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);

      assertStoresHoldExactlyTheKeptVersions();
    } finally {
      client.shutdownNow();
    }
  }

  private Path disk(int version) {
    return work.resolve("web-%d.raw".formatted(version));
  }

  private void importVersion(int version) {
    Path disk = DiskImages.write(disk(version), 4, version);
    JsonNode imported =
        terminal.here("image", "import", disk.toString(), "--name", "web", "--region", "a");
    assertThat(imported.path("version").asInt()).isEqualTo(version);
  }

  private void importWithFault(SeparateRoles roles, int version) {
    if (version % 2 != 0) {
      importVersion(version);
      return;
    }
    outage.lock();
    try {
      if (version == 2) {
        // The engine still counts on this agent, so the copy starts and cannot end.
        roles.kill(Role.agent("c"));
        importVersion(version);
        Awaitility.await()
            .atMost(TIMEOUT)
            .until(() -> states(version).get("b"), "AVAILABLE"::equals);
        assertThat(latest()).isEqualTo(version - 1);
        roles.start(Role.agent("c"));
        roles.awaitAgents();
        return;
      }
      importVersion(version);
      roles.start(roles.killOwner());
      terminal = roles.standbyTerminal();
      roles.awaitAgents();
    } finally {
      outage.unlock();
    }
  }

  private void poll() {
    Awaitility.await("the last version")
        .atMost(TIMEOUT.multipliedBy(5))
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(20))
        .until(() -> {
          int latest = latest();
          // An image is unreachable while the agent of its region is silent.
          assertThat(states(latest))
              .as("web:%d", latest)
              .containsOnlyKeys(REGIONS)
              .allSatisfy((region, state) -> assertThat(state).isIn("AVAILABLE", "UNREACHABLE"));
          if (latest > exported.get() && outage.tryLock()) {
            try {
              REGIONS.forEach(
                  region -> terminal.assertExportIsSame("web:" + latest, region, disk(latest)));
              exported.set(latest);
            } finally {
              outage.unlock();
            }
          }
          return exported.get() == VERSIONS;
        });
  }

  private void awaitExport(Future<?> polling, int version) {
    await(polling, "the export of web:" + version, () -> exported.get() >= version);
  }

  private void awaitLatest(Future<?> polling, int version) {
    await(polling, "the release of web:" + version, () -> latest() == version);
  }

  /** Ends early with the client's failure. */
  private static void await(Future<?> polling, String subject, Callable<Boolean> condition) {
    Awaitility.await(subject)
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(50))
        .until(() -> {
          if (polling.isDone()) {
            polling.get();
          }
          return condition.call();
        });
  }

  private JsonNode named() {
    return terminal.get("/v1/names").requiredAt("/names/0");
  }

  private int latest() {
    return named().required("latest").asInt();
  }

  private Map<String, String> states(int version) {
    return named()
        .path("versions")
        .valueStream()
        .filter(found -> found.path("version").asInt() == version)
        .flatMap(found -> found.path("regions").valueStream())
        .collect(
            Collectors.toMap(
                copy -> copy.path("region").asText(), copy -> copy.path("state").asText()));
  }

  private void assertStoresHoldExactlyTheKeptVersions() {
    Awaitility.await("retention")
        .atMost(TIMEOUT)
        .untilAsserted(() -> {
          List<JsonNode> images = terminal.get("/v1/images").path("images").valueStream().toList();
          for (String region : REGIONS) {
            List<JsonNode> here =
                images.stream()
                    .filter(image -> image.path("region").asText().equals(region))
                    .toList();
            assertThat(here)
                .map(image -> image.path("version").asInt())
                .containsExactlyInAnyOrder(2, 3, 4);
            assertThat(work.resolve("regions/%s/store/snapshots".formatted(region)).toFile().list())
                .containsExactlyInAnyOrderElementsOf(
                    here.stream()
                        .map(image -> image.requiredAt("/disks/0/snapshotId").asText())
                        .toList());
          }
        });
    for (int version = VERSIONS - KEEP + 1; version < VERSIONS; version++) {
      for (String region : REGIONS) {
        terminal.assertExportIsSame("web:" + version, region, disk(version));
      }
    }
  }
}
