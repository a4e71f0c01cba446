package io.sealift.coordinator.state;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * When an access key was last used. This is a separate record, so that a use does not write the
 * whole account again.
 */
public record AccessKeyUse(String accessKeyId, Instant at) implements Entity {
  public static final String KIND = "access-key-use/";

  /** The minimum interval between two journal updates of an access key's last-use time. */
  public static final Duration PRECISION = Duration.ofHours(1);

  public static Optional<Instant> last(EntityLookup state, String accessKeyId) {
    return state.find(AccessKeyUse.class, KIND + accessKeyId).map(AccessKeyUse::at);
  }

  @Override
  public String key() {
    return KIND + accessKeyId;
  }
}
