package io.sealift.coordinator.state;

import io.sealift.model.RegionId;
import io.sealift.net.kafka.Principals;
import java.time.Instant;
import java.util.Optional;

/**
 * A region of the cluster. The record stays after the region's removal, so that neither a setting
 * nor an old certificate brings it back.
 *
 * @param generation starts at 1, and grows when the region is added again or its machine is
 *     replaced, which invalidates older certificates
 * @param replacedAt when an administrator last replaced the region's machine
 */
public record Region(RegionId region, int generation, Status status, Optional<Instant> replacedAt)
    implements Entity {
  public static final String KIND = "region/";

  /** How the region was added, or that it was removed. */
  public enum Status {
    /** Added by the setting {@code regions}. */
    CONFIGURED,
    /** Added by an administrator's command. */
    ADDED,
    REMOVED
  }

  public static Region configured(RegionId region) {
    return new Region(region, 1, Status.CONFIGURED, Optional.empty());
  }

  /** Returns the region's record, even if the region was removed. */
  public static Optional<Region> of(EntityLookup state, RegionId region) {
    return state.find(Region.class, KIND + region);
  }

  public static Optional<Region> active(EntityLookup state, RegionId region) {
    return of(state, region).filter(entity -> !entity.isRemoved());
  }

  public static Region added(EntityLookup state, RegionId region, int minGeneration) {
    return active(state, region)
        .orElseGet(() ->
            new Region(
                region,
                Math.max(minGeneration, of(state, region).map(Region::generation).orElse(0) + 1),
                Status.ADDED,
                Optional.empty()));
  }

  @Override
  public String key() {
    return KIND + region;
  }

  public boolean isRemoved() {
    return status == Status.REMOVED;
  }

  public Region removed() {
    return new Region(region, generation, Status.REMOVED, Optional.empty());
  }

  /**
   * Returns the record after the region's machine was replaced. The generation grows, at least to
   * {@code minGeneration}. Agents' certificates name the generation, so those of the old machine
   * stop working.
   */
  public Region replaced(int minGeneration, Instant now) {
    return new Region(
        region, Math.max(minGeneration, generation + 1), Status.ADDED, Optional.of(now));
  }

  /**
   * Returns the Kafka user of the region's agents, which is the common name of their certificates.
   */
  public String principal() {
    return Principals.agent(region, generation);
  }
}
