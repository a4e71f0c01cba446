package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import java.util.List;
import java.util.stream.Stream;

/**
 * Records that a rebuild could not read some snapshots in a region's store, because their
 * encryption keys were unusable. The rebuild runs again as soon as one of these keys becomes
 * usable.
 *
 * @param due whether a rebuild should run now, because one of the keys is in the key ring but not
 *     yet in the journal
 */
@JsonTypeName("unread-snapshots")
public record UnreadableSnapshotsMarker(RegionId region, List<KeyId> keys, boolean due)
    implements Entity {
  public static final String KIND = "unread-snapshots/";

  /** The most keys that are remembered, because an agent could report keys that do not exist. */
  private static final int MAX_KEYS = 100;

  public UnreadableSnapshotsMarker {
    keys = keys.stream().distinct().limit(MAX_KEYS).toList();
  }

  public static UnreadableSnapshotsMarker of(EntityLookup state, RegionId region) {
    return state
        .find(UnreadableSnapshotsMarker.class, KIND + region)
        .orElseGet(() -> new UnreadableSnapshotsMarker(region, List.of(), false));
  }

  @Override
  public String key() {
    return KIND + region;
  }

  public boolean needsKey(KeyReference key) {
    return keys.stream().map(KeyReference::of).anyMatch(key::equals);
  }

  public UnreadableSnapshotsMarker with(KeyId key) {
    return new UnreadableSnapshotsMarker(
        region, Stream.concat(keys.stream(), Stream.of(key)).toList(), due);
  }
}
