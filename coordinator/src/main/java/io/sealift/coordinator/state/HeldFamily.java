package io.sealift.coordinator.state;

import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;

/**
 * A family whose images came back when their key became usable again. Its rule waits for a
 * confirmation, because manifests do not record which versions were pinned or withdrawn. Only this
 * family waits, because any user can enable a key and must not be able to stop other rules.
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
