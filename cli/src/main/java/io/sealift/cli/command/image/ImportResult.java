package io.sealift.cli.command.image;

import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.ImportAnswer;
import java.net.URI;
import java.util.Optional;

/**
 * What {@code image import --json} prints about the image.
 *
 * @param upToDate whether the image existed already, so that nothing was uploaded
 * @param olderVersion the older version that the file equals
 */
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
    Optional<Integer> olderVersion,
    URI endpoint,
    AccountId accountId) {

  /** Describes the finished image of an import. */
  static ImportResult of(
      ImageJson image, ClusterAndAccount cluster, long sentBytes, ImportAnswer response) {
    return new ImportResult(
        image.imageId(),
        image.jobId(),
        image.name(),
        image.version(),
        image.digest().orElseThrow(),
        image.label(),
        image.region().value(),
        sentBytes,
        response.transfer().isEmpty(),
        response.olderVersion(),
        cluster.endpoint(),
        cluster.accountId());
  }
}
