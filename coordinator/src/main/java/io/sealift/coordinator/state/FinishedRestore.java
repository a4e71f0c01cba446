package io.sealift.coordinator.state;

import io.sealift.model.RegionId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Records the last completed restore: all regions were compared with the journal, and an
 * administrator has confirmed it. The record lets users find the comparison reports afterwards.
 *
 * @param at the time of the restore
 * @param highestVersion the highest version number of any image in the backup; 0 if there is none
 */
public record FinishedRestore(Instant at, List<RegionId> regions, int highestVersion)
    implements Entity {
  public static final String KEY = "engine/finished-restore";

  public FinishedRestore {
    regions = List.copyOf(regions);
  }

  @Override
  public String key() {
    return KEY;
  }

  public Restore restore() {
    return new Restore(at, regions, true, highestVersion, Optional.empty());
  }

  /** Returns the highest version number in the last restored backup; 0 without a restore. */
  public static int highestVersion(EntityLookup state) {
    return state
        .find(FinishedRestore.class, KEY)
        .map(FinishedRestore::restore)
        .map(Restore::highestVersion)
        .orElse(0);
  }
}
