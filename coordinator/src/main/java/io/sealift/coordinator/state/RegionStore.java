package io.sealift.coordinator.state;

import io.sealift.model.ClusterId;
import io.sealift.model.RegionId;
import io.sealift.model.StoreId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.Optional;

/**
 * Records which store the agents of a region must use, and whether that store is missing.
 *
 * @param clusterId the same for all regions
 * @param missing set while the region's agents cannot find the store
 * @param replacedAt when an administrator last accepted a store in place of a lost one
 */
@RecordBuilder
public record RegionStore(
    RegionId region,
    StoreId storeId,
    ClusterId clusterId,
    Optional<Missing> missing,
    Optional<Instant> replacedAt)
    implements Entity, RegionStoreBuilder.With {
  public static final String KIND = "store/";

  /**
   * The agents found no store, or the wrong one.
   *
   * @param found the id of the wrong store, if there is one
   */
  public record Missing(Optional<StoreId> found, Instant since) {}

  @Override
  public String key() {
    return KIND + region;
  }

  public RegionStore missing(Optional<StoreId> found, Instant now) {
    return withMissing(Optional.of(new Missing(found, now)));
  }

  public RegionStore present() {
    return withMissing(Optional.empty());
  }

  /** Whether a region's images are unavailable because its agents cannot find the store. */
  public static boolean isMissing(EntityLookup state, RegionId region) {
    return missing(state, region).isPresent();
  }

  public static Optional<Missing> missing(EntityLookup state, RegionId region) {
    return of(state, region).flatMap(store -> store.missing);
  }

  public static Optional<RegionStore> of(EntityLookup state, RegionId region) {
    return state.find(RegionStore.class, KIND + region);
  }
}
