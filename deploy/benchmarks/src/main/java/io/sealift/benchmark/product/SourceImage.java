package io.sealift.benchmark.product;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.agent.envelope.EnvelopeException;
import io.sealift.agent.envelope.Manifest;
import io.sealift.agent.envelope.ManifestCodec;
import io.sealift.api.JobApi;
import io.sealift.benchmark.image.TestImage;
import io.sealift.cli.command.JobWatcher;
import io.sealift.protocol.CopyMode;
import io.sealift.protocol.StrictJson;
import io.sealift.signature.Hashes;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeoutException;

/** A test image in the source region. */
public final class SourceImage implements AutoCloseable {
  private final BenchCluster cluster;
  private final String imageId;
  private final Manifest manifest;
  private final String manifestDigest;

  private SourceImage(BenchCluster cluster, String imageId, byte[] manifest) throws IOException {
    this.cluster = cluster;
    this.imageId = imageId;
    this.manifestDigest = Hashes.sha256Hex(manifest);
    try {
      this.manifest = ManifestCodec.parse(manifest).claims();
    } catch (EnvelopeException e) {
      throw new IOException(e);
    }
  }

  public static SourceImage importInto(BenchCluster cluster, TestImage image)
      throws IOException, InterruptedException {
    return importAs(cluster, BenchCluster.IMAGE_NAME, image);
  }

  /** Imports an image that is no version of the measured one, and may have the same content. */
  public static SourceImage forWarmUps(BenchCluster cluster, TestImage image)
      throws IOException, InterruptedException {
    return importAs(cluster, "bench-warm-up", image);
  }

  private static SourceImage importAs(BenchCluster cluster, String name, TestImage image)
      throws IOException, InterruptedException {
    String imageId = cluster.importImage(BenchCluster.SOURCE, name, image);
    return new SourceImage(cluster, imageId, cluster.manifest(imageId));
  }

  BenchCluster cluster() {
    return cluster;
  }

  String imageId() {
    return imageId;
  }

  Manifest manifest() {
    return manifest;
  }

  String manifestDigest() {
    return manifestDigest;
  }

  /** The length of all blocks that are not zero. */
  public long dataBytes() {
    return manifest.plainBytes();
  }

  /**
   * Copies the image to the other region, and returns the job's target. The copy stays there.
   *
   * @param maxBytesPerSecond the limit for the bytes on the network
   */
  public JsonNode copy(CopyMode mode, Optional<Long> maxBytesPerSecond)
      throws IOException, InterruptedException, TimeoutException {
    ObjectNode request =
        StrictJson.mapper()
            .createObjectNode()
            .put("requestToken", "bench-" + UUID.randomUUID())
            .put("region", BenchCluster.SOURCE.value())
            .put("imageId", imageId);
    ObjectNode target =
        request.putArray("targets").addObject().put("region", BenchCluster.TARGET.value());
    if (mode == CopyMode.RESEALED) {
      target.put("encrypt", true);
    }
    maxBytesPerSecond.ifPresent(limit -> request.put("maxBytesPerSecond", limit));
    JsonNode accepted = cluster.client().post("/v1/jobs", request);
    if (accepted.at("/targets/0/present").asBoolean()) {
      throw new IOException("nothing was copied: the region has this version already");
    }
    String job = "/v1/jobs/" + accepted.path("jobId").asText();
    cluster.await("the job", () -> !state(job).equals("RUNNING"));
    JsonNode ended = cluster.client().get(job, Map.of());
    if (!ended.path("state").asText().equals("SUCCEEDED")) {
      throw new IOException("the job failed: " + JobWatcher.failure(ended).orElse(""));
    }
    return ended.path("targets").path(0);
  }

  private String state(String job) throws IOException, InterruptedException {
    return cluster
        .client()
        .call(JobApi.GET_JOB.of(job.substring(job.lastIndexOf('/') + 1)), JobWatcher.UNTIL_END)
        .state()
        .text();
  }

  /** Deletes the image. */
  @Override
  public void close() throws IOException {
    try {
      cluster.delete(BenchCluster.SOURCE, imageId);
    } catch (TimeoutException e) {
      throw new IOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
  }
}
