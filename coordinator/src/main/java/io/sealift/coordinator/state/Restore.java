package io.sealift.coordinator.state;

import io.sealift.copy.RegionId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Marks a journal that was restored from a backup. The record is removed when all regions are
 * compared and an administrator has confirmed the restore.
 *
 * @param at the time of the restore
 * @param compared the regions that were compared with their stores and key rings since then
 * @param confirmed whether an administrator has confirmed the access keys and shares
 */
public record Restore(Instant at, List<RegionId> compared, boolean confirmed) implements Entity {
  public static final String KEY = "engine/restore";

  public Restore {
    compared = List.copyOf(compared);
  }

  @Override
  public String key() {
    return KEY;
  }

  public static Optional<Restore> of(ClusterState state) {
    return state.find(Restore.class, KEY);
  }

  /**
   * Whether the journal may be outdated about this region. No work starts there, and nothing is
   * deleted.
   */
  public static boolean holds(ClusterState state, RegionId region) {
    return of(state).filter(restore -> !restore.compared.contains(region)).isPresent();
  }

  /** Whether a restore waits for its confirmation. No key is destroyed meanwhile. */
  public static boolean isUnconfirmed(ClusterState state) {
    return of(state).filter(restore -> !restore.confirmed).isPresent();
  }
}
