package io.sealift.system.fault;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.system.process.DiskImages;
import io.sealift.system.process.SavedBackup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;

/** Runs an administrator's commands for faults. An earlier fault may not be quite over. */
record Operator(FaultyCluster cluster) {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final int SEGMENTS = 3;

  /** Waits until the assertion holds. */
  void await(String what, Runnable assertion) {
    Awaitility.await(what)
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1))
        .ignoreExceptionsInstanceOf(UncheckedIOException.class)
        .untilAsserted(() -> {
          cluster.followAdvice();
          assertion.run();
        });
    cluster.runLog().note("operator: " + what);
  }

  /** Repeats a command until it ends well. */
  JsonNode insist(String... arguments) {
    List<JsonNode> results = new ArrayList<>();
    await(String.join(" ", arguments), () -> results.add(cluster.terminal().here(arguments)));
    return results.get(0);
  }

  JsonNode get(String path) {
    return cluster.terminal().get(path);
  }

  /** Imports a new disk, and returns the id of its image. */
  String importImage(String name, String region, long seed, String... options) {
    Path disk = DiskImages.writeSparse(cluster.outputs().resolve(name + ".raw"), SEGMENTS, 2, seed);
    cluster.images().holds(name, disk);
    List<String> line = new ArrayList<>(List.of("image", "import", disk.toString()));
    line.addAll(List.of("--region", region, "--name", name));
    line.addAll(List.of(options));
    return available(insist(line.toArray(String[]::new)).path("imageId").asText());
  }

  /** Starts a copy under another key, and returns its job. */
  JsonNode copy(String image, String from, String rate) {
    String to = other(from) + "=alias/acs/ecs";
    return insist(
        "image",
        "copy",
        image,
        "--region",
        from,
        "--to",
        to,
        "--max-rate",
        rate,
        "--request-token",
        image);
  }

  static String other(String region) {
    return region.equals("a") ? "b" : "a";
  }

  /** Waits for an image, which must be available at the end of the run, too. */
  String available(String image) {
    awaitStatus(image, "AVAILABLE");
    cluster.images().wasAvailable(image);
    return image;
  }

  void awaitStatus(String image, String status) {
    await(
        "image %s is %s".formatted(image, status),
        () -> assertThat(get("/v1/images/" + image).path("status").asText()).isEqualTo(status));
  }

  SavedBackup backUp() throws IOException {
    SavedBackup backup =
        SavedBackup.create(cluster.terminal(), cluster.recoveryKey(), cluster.outputs());
    cluster.runLog().fault("backup: " + backup.file());
    return backup;
  }

  /** Runs {@code restore} as a process. It must end well at once. */
  void restore(SavedBackup backup) {
    JsonNode report =
        cluster.terminal().json(backup.restore(cluster.machine().toArray(String[]::new)));
    cluster.runLog().fault("restore: " + report.findValuesAsText("text"));
  }
}
