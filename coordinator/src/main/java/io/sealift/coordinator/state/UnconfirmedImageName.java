package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;

/**
 * Marks a name after an automatic rebuild has added images to it, because their key became usable
 * again. The name's replication rule waits for an administrator's confirmation, because manifests
 * do not record which versions were pinned or withdrawn. Only this name waits, because any user can
 * enable a key and must not be able to stop other rules.
 *
 * @param since when the rebuild began that brought the first image back
 */
@JsonTypeName("held-name")
public record UnconfirmedImageName(ImageNameId id, Instant since) implements Entity {
  public static final String KIND = "held-name/";

  @Override
  public String key() {
    return KIND + id;
  }

  /**
   * Whether the name's replication rule must not release or delete versions, because an
   * administrator has yet to confirm a restore, or the images that a rebuild added to the name.
   */
  public static boolean isHeld(EntityLookup state, ImageNameId id) {
    return Restore.isUnconfirmed(state) || state.find(KIND + id).isPresent();
  }

  /**
   * Returns the time of the unconfirmed restore, or else of the oldest rebuild that added
   * unconfirmed images. Empty if nothing awaits an administrator's confirmation.
   */
  public static Optional<Instant> waitingSince(EntityLookup state) {
    return Restore.of(state)
        .filter(restore -> !restore.confirmed())
        .map(Restore::at)
        .or(
            () ->
                state.all(UnconfirmedImageName.class, KIND).stream()
                    .map(UnconfirmedImageName::since)
                    .min(Comparator.naturalOrder()));
  }
}
