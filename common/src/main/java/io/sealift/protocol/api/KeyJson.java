package io.sealift.protocol.api;

import io.sealift.model.AccountId;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.KeyState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A key as users see it. The keys that a region creates for itself have no owner.
 *
 * @param name {@code default}, {@code service}, the first alias without {@code alias/}, or the id
 * @param missingVersions the versions that the region's outdated key ring lacks
 */
public record KeyJson(
    KeyId keyId,
    String name,
    RegionId region,
    OpenEnum<KeyState> state,
    int version,
    Optional<List<Integer>> missingVersions,
    List<String> aliases,
    String description,
    Instant createdAt,
    Optional<Instant> deletionAt,
    Optional<Long> rotationSeconds,
    Optional<Instant> nextRotationAt,
    Optional<AccountId> owner) {}
