package io.sealift.api;

import io.sealift.copy.AccountId;
import io.sealift.copy.ImageId;
import io.sealift.copy.RegionId;
import java.time.Instant;
import java.util.Optional;

/**
 * A share with another account.
 *
 * @param version absent if all versions are shared
 * @param imageId present if only this image is shared
 * @param region the region of that image
 */
public record ShareJson(
    AccountId account,
    Optional<Integer> version,
    Optional<ImageId> imageId,
    Optional<RegionId> region,
    Instant since) {}
