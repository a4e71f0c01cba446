package io.sealift.coordinator.state;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * When an access key was last used. It is apart from its account, so that a use writes a small
 * record.
 */
public record AccessKeyUse(String accessKeyId, Instant at) implements Entity {
  public static final String KIND = "access-key-use/";

  /** The journal gets at most one use of a key in this time. */
  public static final Duration PRECISION = Duration.ofHours(1);

  public static Optional<Instant> last(ClusterState state, String accessKeyId) {
    return state.find(AccessKeyUse.class, KIND + accessKeyId).map(AccessKeyUse::at);
  }

  /**
   * Whether the journal should get this use. A time from a clock that was far ahead is replaced,
   * too.
   */
  public static boolean isNews(ClusterState state, String accessKeyId, Instant at) {
    return state.accessKeys().ownerOf(accessKeyId).isPresent()
        && last(state, accessKeyId)
            .filter(known -> Duration.between(known, at).abs().compareTo(PRECISION) < 0)
            .isEmpty();
  }

  @Override
  public String key() {
    return KIND + accessKeyId;
  }
}
