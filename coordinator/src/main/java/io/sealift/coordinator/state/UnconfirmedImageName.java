package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;

/**
 * Marks an image name as awaiting an administrator's confirmation. This happens when an encryption
 * key becomes usable again, and an automatic rebuild recovers images of the name. The recovered
 * versions have lost their pins and withdrawals, which manifests do not record. So the name's
 * replication rule is paused, or it might delete or release the wrong ones. Other rules keep
 * running; otherwise any user could pause them all by enabling a key.
 *
 * @param since the start time of the rebuild that recovered the first image
 */
@JsonTypeName("held-name")
public record UnconfirmedImageName(ImageNameId id, Instant since) implements Entity {
  public static final String KIND = "held-name/";

  @Override
  public String key() {
    return KIND + id;
  }

  /**
   * Whether automatic releases and deletions are paused for this image name. They are paused until
   * an administrator confirms a restore, or confirms the images that a rebuild has recovered.
   */
  public static boolean isHeld(EntityLookup state, ImageNameId id) {
    return Restore.isUnconfirmed(state) || state.find(KIND + id).isPresent();
  }

  /**
   * Returns since when an administrator's confirmation has been pending, or empty if none is. This
   * is the time of the restore or, without one, of the oldest rebuild that added unconfirmed
   * images.
   */
  public static Optional<Instant> waitingSince(EntityLookup state) {
    return Restore.of(state)
        .filter(restore -> !restore.confirmed())
        .map(Restore::at)
        .or(() ->
            state.all(UnconfirmedImageName.class, KIND).stream()
                .map(UnconfirmedImageName::since)
                .min(Comparator.naturalOrder()));
  }
}
