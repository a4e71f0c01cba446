package io.sealift.protocol.message;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The versions of a key, and its next rotation.
 *
 * @param madeAt when each version after the first was created, in order
 * @param intervalSeconds time between two automatic rotations; empty if there are none
 * @param nextAt when the next automatic rotation is due
 */
public record KeyRotation(
    List<Instant> madeAt, Optional<Long> intervalSeconds, Optional<Instant> nextAt) {
  /** The rotation state of a key that has one version and no automatic rotation. */
  public static final KeyRotation NONE =
      new KeyRotation(List.of(), Optional.empty(), Optional.empty());

  public static final int MAX_VERSIONS = 50;
  public static final long MIN_INTERVAL_SECONDS = 7 * 86_400L;
  public static final long MAX_INTERVAL_SECONDS = 730 * 86_400L;

  public KeyRotation {
    madeAt = List.copyOf(madeAt);
    if (madeAt.size() >= MAX_VERSIONS) {
      throw new IllegalArgumentException("key must have at most 50 versions");
    }
    if (intervalSeconds.isPresent() != nextAt.isPresent()) {
      throw new IllegalArgumentException("rotation needs an interval and a next time, or neither");
    }
  }
}
