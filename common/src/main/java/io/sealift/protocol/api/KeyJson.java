package io.sealift.protocol.api;

import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.KeyState;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A key as users see it. The keys that a region creates for itself have no owner.
 *
 * @param name {@code default}, {@code service}, the first alias without {@code alias/}, or the id
 * @param missingVersions the versions that the region's outdated key ring lacks
 * @param vmDisks the linked VM disks that need the key; other VM disks are unknown to the cluster,
 *     and may need it too. Only in the answer about one of your own keys
 */
@RecordBuilder
public record KeyJson(
    KeyId keyId,
    String name,
    RegionId region,
    KeyState state,
    int version,
    Optional<List<Integer>> missingVersions,
    List<String> aliases,
    String description,
    Instant createdAt,
    Optional<Instant> deletionAt,
    Optional<Long> rotationSeconds,
    Optional<Instant> nextRotationAt,
    Optional<AccountId> owner,
    Optional<List<VmDisk>> vmDisks)
    implements KeyJsonBuilder.With {
  /** A linked VM disk, and the image that it holds. */
  public record VmDisk(ImageId imageId, String holdId, String host, String path) {}
}
