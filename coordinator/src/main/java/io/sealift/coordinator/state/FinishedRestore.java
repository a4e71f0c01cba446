package io.sealift.coordinator.state;

import io.sealift.copy.RegionId;
import java.time.Instant;
import java.util.List;

/**
 * The last restore that is compared and confirmed. It leads to the reports of its comparisons.
 *
 * @param at the time of the restore
 */
public record FinishedRestore(Instant at, List<RegionId> regions) implements Entity {
  public static final String KEY = "engine/finished-restore";

  public FinishedRestore {
    regions = List.copyOf(regions);
  }

  @Override
  public String key() {
    return KEY;
  }

  public Restore restore() {
    return new Restore(at, regions, true, 0);
  }
}
