package io.sealift.protocol.message;

import java.util.Optional;

/**
 * What agents must do with one target now.
 *
 * @param maxBytesPerSecond the most that one agent may transfer for this target; empty for no limit
 */
public record TargetDirective(State state, Optional<Long> maxBytesPerSecond) {
  /** The default directive: the target runs, without a rate limit. */
  public static final TargetDirective RUN = new TargetDirective(State.RUN, Optional.empty());

  /** Whether the target's attempts may run. */
  public enum State {
    RUN,
    PAUSED,
    /**
     * Agents must end the target's attempts. Also used for a failed target, because its data is no
     * longer needed.
     */
    CANCELLED
  }
}
