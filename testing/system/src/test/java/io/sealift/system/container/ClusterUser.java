package io.sealift.system.container;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.ListFilter;
import io.sealift.protocol.api.RegionApi;
import io.sealift.protocol.api.RegionJson;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.runtime.json.StrictJson;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.harness.ComposeCluster;
import io.sealift.system.harness.Unchecked;
import io.sealift.system.process.DiskImages;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;

/**
 * What an administrator does with the deployed cluster: commands in a container, which reaches the
 * agents, and REST calls at the API's published port.
 */
final class ClusterUser {

  private final ComposeCluster cluster;
  private final ClusterClient client;

  ClusterUser(ComposeCluster cluster) {
    this.cluster = cluster;
    this.client = new ClusterClient(cluster.settings(), ComposeCluster.TIMEOUT);
  }

  ClusterClient client() {
    return client;
  }

  /** Runs a command, which must end well, and gives the JSON that it prints. */
  JsonNode json(String... arguments) {
    return cluster.run(arguments);
  }

  /** Imports a disk of the cluster's files, and gives the image's id. */
  String importImage(String region, Path disk) {
    String file = disk.getFileName().toString();
    return json("image", "import", "--region", region, "--name", file, file)
        .path("imageId")
        .asText();
  }

  /**
   * Starts a copy out of the region north, and gives the job's id.
   *
   * @param maxBytesPerSecond 0 for no limit
   * @param targets regions, those to be encrypted as {@code region=key}
   */
  String copy(String imageId, long maxBytesPerSecond, String... targets) {
    ObjectNode request = ClusterClient.copy(imageId, "north");
    if (maxBytesPerSecond > 0) {
      request.put("maxBytesPerSecond", maxBytesPerSecond);
    }
    for (String target : targets) {
      String[] parts = target.split("=", 2);
      if (parts.length > 1) {
        ClusterClient.withEncrypted(request, parts[0], parts[1]);
      } else {
        request.withArray("targets").addObject().put("region", target);
      }
    }
    // Unlike ClusterClient.submit, this call is repeated while the coordinator restarts.
    CopyRequest typed =
        StrictJson.mapper().convertValue(ClusterClient.renamed(request), CopyRequest.class);
    return client.call(JobApi.CREATE_JOB, typed).jobId().value();
  }

  /** Lets a job that had a limit go as fast as it can. */
  void unlimit(String jobId) {
    client.call(JobApi.LIMIT_JOB.of(jobId), new JobApi.JobLimit(Optional.of(0L), Optional.empty()));
  }

  /** How many agents of a region are alive. */
  int agentsOf(String region) {
    return client.call(RegionApi.LIST_REGIONS, ListFilter.NONE).regions().stream()
        .filter(each -> each.region().value().equals(region))
        .mapToInt(RegionJson::agents)
        .sum();
  }

  /** Waits until something holds. */
  void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what)
        .atMost(ComposeCluster.TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(200))
        .until(condition);
  }

  /** Exports every copy that a job has made, and compares it with the disk it came from. */
  void assertCopiesEqual(JsonNode job, Path disk) {
    ClusterClient.targets(job).forEach(target -> assertCopyEquals(target, disk));
  }

  private void assertCopyEquals(JsonNode target, Path disk) {
    String region = target.path("region").asText();
    Path exported = cluster.files().resolve("exported-" + region + ".raw");
    json(
        "image",
        "export",
        target.path("imageId").asText(),
        "--region",
        region,
        "--output",
        exported.getFileName().toString());
    DiskImages.assertSame(exported, disk);
    Unchecked.run(() -> Files.delete(exported));
  }
}
