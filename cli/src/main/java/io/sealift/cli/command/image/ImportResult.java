package io.sealift.cli.command.image;

import io.sealift.copy.AccountId;
import io.sealift.copy.CopyJobId;
import io.sealift.copy.ImageId;
import io.sealift.digest.ImageDigest;
import java.net.URI;
import java.util.Optional;

/** What {@code image import --json} prints about the image. */
record ImportResult(
    ImageId imageId,
    Optional<CopyJobId> jobId,
    String family,
    int version,
    ImageDigest digest,
    Optional<String> label,
    String region,
    long sentBytes,
    boolean upToDate,
    URI endpoint,
    AccountId accountId) {}
