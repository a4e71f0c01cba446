package io.sealift.coordinator.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.copy.AccountId;
import io.sealift.copy.KeyId;
import io.sealift.copy.RegionId;
import io.sealift.protocol.KeyDescription;
import io.sealift.protocol.KeyRotation;
import io.sealift.protocol.KeyState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A key as users see it. The keys that a region creates for itself have no owner.
 *
 * @param missingVersions the versions that the region's outdated key ring lacks
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record KeyJson(
    KeyId keyId,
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
    Optional<AccountId> owner) {
  public KeyJson {
    aliases = List.copyOf(aliases);
  }

  static KeyJson of(RegionKey known, List<String> aliases) {
    KeyDescription key = known.description();
    return new KeyJson(
        key.keyId(),
        key.region(),
        key.state(),
        key.version(),
        Optional.of(known.missingVersions()).filter(versions -> !versions.isEmpty()),
        aliases,
        key.description(),
        key.createdAt(),
        key.deletionAt(),
        key.rotation().flatMap(KeyRotation::intervalSeconds),
        key.rotation().flatMap(KeyRotation::nextAt),
        key.owner());
  }
}
