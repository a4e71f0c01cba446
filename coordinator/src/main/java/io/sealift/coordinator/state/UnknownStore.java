package io.sealift.coordinator.state;

import io.sealift.model.RegionId;

/**
 * A region's store already had snapshots when this journal first heard of the region. So the
 * journal that knew them is lost, or the region was added again. Rules copy nothing to the region
 * until a rebuild leaves no entry to adopt, and removes this record. Unknown snapshots that appear
 * later do not create it.
 */
public record UnknownStore(RegionId region) implements Entity {
  public static final String KIND = "unknown-store/";

  public static boolean isIn(Entities state, RegionId region) {
    return state.find(UnknownStore.class, KIND + region).isPresent();
  }

  @Override
  public String key() {
    return KIND + region;
  }
}
