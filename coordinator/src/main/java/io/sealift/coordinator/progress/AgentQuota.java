package io.sealift.coordinator.progress;

import io.sealift.copy.AgentName;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the reports of each agent per second. An agent that reports too often must not use up
 * memory or delay the reports of others. Confined to its reader's thread.
 */
final class AgentQuota {
  /** An agent that moves segments at full speed sends far fewer reports. */
  static final int REPORTS_PER_SECOND = 2_000;

  private static final int MAX_AGENTS = 10_000;

  private final Map<AgentName, Second> seconds = new HashMap<>();

  private record Second(long number, int reports) {}

  enum Verdict {
    HEARD,
    /** The first report over the limit in this second. */
    FIRST_IGNORED,
    IGNORED
  }

  Verdict count(AgentName agent, Instant at) {
    if (seconds.size() >= MAX_AGENTS && !seconds.containsKey(agent)) {
      seconds.clear();
    }
    Second second =
        seconds.merge(
            agent,
            new Second(at.getEpochSecond(), 1),
            (held, one) ->
                one.number() != held.number()
                    ? one
                    : new Second(
                        held.number(), Math.min(held.reports(), REPORTS_PER_SECOND + 1) + 1));
    if (second.reports() <= REPORTS_PER_SECOND) {
      return Verdict.HEARD;
    }
    return second.reports() == REPORTS_PER_SECOND + 1 ? Verdict.FIRST_IGNORED : Verdict.IGNORED;
  }
}
