package io.sealift.benchmark.product;

import io.sealift.agent.envelope.EnvelopeException;
import io.sealift.agent.envelope.Manifest;
import io.sealift.agent.envelope.ManifestCodec;
import io.sealift.benchmark.image.TestImage;
import io.sealift.cli.command.JobWatcher;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.ImageJson.ImageDisk;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.JobApi.AcceptedJob;
import io.sealift.protocol.api.JobApi.JobWait;
import io.sealift.protocol.api.JobJson;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.TargetJson;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.CopyRequestBuilder;
import io.sealift.protocol.message.CopyTargetRequest;
import io.sealift.protocol.message.CopyTargetRequestBuilder;
import io.sealift.protocol.message.TransferMode;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A test image in the source region.
 *
 * @param ownsFile whether closing deletes the file, too
 */
public record SourceImage(
    BenchCluster cluster, TestImage image, boolean ownsFile, String imageId, Manifest manifest)
    implements AutoCloseable {
  public static SourceImage importInto(BenchCluster cluster, TestImage image)
      throws IOException, InterruptedException {
    return importAs(cluster, BenchCluster.IMAGE_NAME, image, false);
  }

  /** Imports an image that is no version of the measured one, and may have the same content. */
  public static SourceImage forWarmUps(BenchCluster cluster, TestImage image)
      throws IOException, InterruptedException {
    return importAs(cluster, "bench-warm-up", image, true);
  }

  /** Imports the next version of this name. */
  public static SourceImage importAs(BenchCluster cluster, String name, TestImage image)
      throws IOException, InterruptedException {
    return importAs(cluster, name, image, false);
  }

  private static SourceImage importAs(
      BenchCluster cluster, String name, TestImage image, boolean ownsFile)
      throws IOException, InterruptedException {
    String imageId = cluster.importImage(BenchCluster.SOURCE, name, image);
    ImageDisk disk = cluster.firstDisk(imageId);
    byte[] manifest = cluster.manifest(disk);
    try {
      Manifest claims = ManifestCodec.parse(manifest).claims();
      return new SourceImage(cluster, image, ownsFile, imageId, claims);
    } catch (EnvelopeException e) {
      throw new IOException(e);
    }
  }

  /** The length of the segment files, in percent of {@link #dataBytes}. */
  public double storedPercent() {
    return 100.0 * manifest.storedBytes() / dataBytes();
  }

  /** The length of the segment files. */
  public long storedBytes() {
    return manifest.storedBytes();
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
      throws IOException, InterruptedException {
    return await(startCopy(maxBytesPerSecond, Optional.empty()));
  }

  /** Starts a copy to the other region, and returns the route of its job. */
  ApiRoute<JobWait, JobJson> startCopy(
      Optional<Long> maxBytesPerSecond, Optional<TransferMode> transfer)
      throws IOException, InterruptedException {
    CopyTargetRequest target =
        CopyTargetRequestBuilder.builder().region(BenchCluster.TARGET.value()).build();

    CopyRequest request =
        CopyRequestBuilder.builder()
            .requestToken("bench-" + UUID.randomUUID())
            .region(BenchCluster.SOURCE.value())
            .imageId(Optional.of(imageId))
            .targets(List.of(target))
            .maxBytesPerSecond(maxBytesPerSecond)
            .transfer(transfer.map(TransferMode::lowerCaseName))
            .build();
    AcceptedJob accepted = cluster.client().call(JobApi.CREATE_JOB, request);
    if (accepted.targets().get(0).present()) {
      throw new IOException("nothing was copied: the region has this version already");
    }
    return JobApi.GET_JOB.of(accepted.jobId());
  }

  /** Waits until the job has succeeded, and returns its target. */
  TargetJson await(ApiRoute<JobWait, JobJson> job) throws IOException, InterruptedException {
    cluster.await(
        "the job",
        dataBytes(),
        () -> JobWatcher.hasEnded(cluster.client().call(job, JobWatcher.LONG_POLL)));
    JobJson ended = cluster.client().call(job);
    if (ended.state() != JobState.SUCCEEDED) {
      throw new IOException("the job failed: " + JobWatcher.failure(ended).orElse(""));
    }
    return ended.targets().get(0);
  }

  @Override
  public void close() throws IOException {
    if (ownsFile) {
      Files.deleteIfExists(image.file());
    }
    try {
      cluster.delete(BenchCluster.SOURCE, imageId);

    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
  }
}
