package io.sealift.protocol.api;

import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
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
