package io.sealift.coordinator.state;

import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;

/**
 * A family that got images back when their key became usable. Manifests do not know which versions
 * were pinned or withdrawn, so its rule waits for a confirmation. Any user can enable a key, so
 * nothing else waits.
 *
 * @param since when the rebuild began that brought the first image back
 */
public record HeldFamily(FamilyId id, Instant since) implements Entity {
  public static final String KIND = "held-family/";

  @Override
  public String key() {
    return KIND + id;
  }

  /** Whether a family's rule releases and deletes nothing, for this reason or after a restore. */
  public static boolean isHeld(ClusterState state, FamilyId id) {
    return Restore.isUnconfirmed(state) || state.find(KIND + id).isPresent();
  }

  /** Returns since when a restore or a family waits for a confirmation. Empty if none does. */
  public static Optional<Instant> waitingSince(ClusterState state) {
    return Restore.of(state)
        .filter(restore -> !restore.confirmed())
        .map(Restore::at)
        .or(
            () ->
                state.all(HeldFamily.class, KIND).stream()
                    .map(HeldFamily::since)
                    .min(Comparator.naturalOrder()));
  }
}
