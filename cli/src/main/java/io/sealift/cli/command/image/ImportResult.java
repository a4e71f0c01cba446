package io.sealift.cli.command.image;

import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.api.ImageJson;
import java.net.URI;
import java.util.Optional;

/** What {@code image import --json} prints about the image. */
record ImportResult(
    ImageId imageId,
    Optional<CopyJobId> jobId,
    String name,
    int version,
    ImageDigest digest,
    Optional<String> label,
    String region,
    long sentBytes,
    boolean upToDate,
    URI endpoint,
    AccountId accountId) {

  /**
   * Describes the finished image of an import.
   *
   * @param upToDate whether the image existed already, so that nothing was uploaded
   */
  static ImportResult of(
      ImageJson image, ClusterAndAccount cluster, long sentBytes, boolean upToDate) {
    return new ImportResult(
        image.imageId(),
        image.jobId(),
        image.name(),
        image.version(),
        image.digest().orElseThrow(),
        image.label(),
        image.region().value(),
        sentBytes,
        upToDate,
        cluster.endpoint(),
        cluster.accountId());
  }
}
