package io.sealift.benchmark.product;

import io.sealift.agent.envelope.EnvelopeException;
import io.sealift.agent.envelope.Manifest;
import io.sealift.agent.envelope.ManifestCodec;
import io.sealift.api.ApiRoute;
import io.sealift.api.ImageJson.ImageDisk;
import io.sealift.api.JobApi;
import io.sealift.api.JobApi.AcceptedJob;
import io.sealift.api.JobApi.JobWait;
import io.sealift.api.JobJson;
import io.sealift.api.JobState;
import io.sealift.api.TargetJson;
import io.sealift.benchmark.image.TestImage;
import io.sealift.cli.command.JobWatcher;
import io.sealift.digest.DiskDigest;
import io.sealift.protocol.CopyRequest;
import io.sealift.protocol.CopyRequestBuilder;
import io.sealift.protocol.CopyTargetRequest;
import io.sealift.protocol.CopyTargetRequestBuilder;
import io.sealift.signature.Hashes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeoutException;

/** A test image in the source region. */
public final class SourceImage implements AutoCloseable {
  private final BenchCluster cluster;
  private final String imageId;
  private final DiskDigest digest;
  private final Manifest manifest;
  private final String manifestDigest;

  private SourceImage(BenchCluster cluster, String imageId, ImageDisk disk) throws IOException {
    byte[] manifest = cluster.manifest(disk);
    this.digest = disk.digest();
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
    return new SourceImage(cluster, imageId, cluster.firstDisk(imageId));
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

  DiskDigest digest() {
    return digest;
  }

  /** The length of the segment files, in percent of {@link #dataBytes}. */
  public double storedPercent() {
    return 100.0 * manifest.storedBytes() / dataBytes();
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
  public TargetJson copy(Optional<Long> maxBytesPerSecond)
      throws IOException, InterruptedException, TimeoutException {
    CopyTargetRequest target =
        CopyTargetRequestBuilder.builder().region(BenchCluster.TARGET.value()).build();

    CopyRequest request =
        CopyRequestBuilder.builder()
            .requestToken("bench-" + UUID.randomUUID())
            .region(BenchCluster.SOURCE.value())
            .imageId(Optional.of(imageId))
            .targets(List.of(target))
            .maxBytesPerSecond(maxBytesPerSecond)
            .build();
    AcceptedJob accepted = cluster.client().call(JobApi.CREATE_JOB, request);
    if (accepted.targets().get(0).present()) {
      throw new IOException("nothing was copied: the region has this version already");
    }
    ApiRoute<JobWait, JobJson> job = JobApi.GET_JOB.of(accepted.jobId());
    cluster.await(
        "the job", () -> JobWatcher.hasEnded(cluster.client().call(job, JobWatcher.UNTIL_END)));
    JobJson ended = cluster.client().call(job);
    if (!ended.state().is(JobState.SUCCEEDED)) {
      throw new IOException("the job failed: " + JobWatcher.failure(ended).orElse(""));
    }
    return ended.targets().get(0);
  }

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
