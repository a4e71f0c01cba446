package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.sealift.model.RegionId;

/**
 * Marks a region if its store already contained snapshots when the region first connected. This
 * happens if an earlier journal was lost, or the region was added again. Replication rules copy
 * nothing to the region until a rebuild has accounted for these snapshots and removed the marker.
 */
@JsonTypeName("unknown-store")
public record PreexistingSnapshotsMarker(RegionId region) implements Entity {
  public static final String KIND = "unknown-store/";

  public static boolean isIn(EntityLookup state, RegionId region) {
    return state.find(PreexistingSnapshotsMarker.class, KIND + region).isPresent();
  }

  @Override
  public String key() {
    return KIND + region;
  }
}
