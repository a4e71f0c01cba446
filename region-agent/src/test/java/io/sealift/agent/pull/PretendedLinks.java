package io.sealift.agent.pull;

import io.sealift.agent.attempt.LinkConnectionScaler;
import io.sealift.model.AttemptId;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import java.time.Duration;

/** Gives a link a round trip, so that a test does not depend on the measured one. */
public final class PretendedLinks {
  private PretendedLinks() {}

  /** From now on, copies from this region use as many connections as possible. */
  public static void makeLong(InboundLinks links, RegionId region) {
    LinkConnectionScaler link = links.from(region).connections();
    AttemptId attempt = new AttemptId("a-1");
    link.begin(new CopyJobId("j-1"), attempt, 0);
    // The next measurement takes hours, so no test sees its result.
    link.recordBytesReceived(
        Long.MAX_VALUE, Duration.ofHours(1).toNanos(), Duration.ofHours(4).toNanos());
    link.end(attempt);
  }

  /**
   * From now on, each attempt uses one connection, unless the link has a round trip already. On a
   * busy machine, even loopback looks long.
   */
  public static void makeShort(InboundLinks links, RegionId region) {
    links.from(region).connections().recordBytesReceived(0, 0, 0);
  }

  /** Forgets the bytes of unfinished blocks, as a restart of the agent does. */
  public static void forgetPartialReads(InboundLinks links) {
    links.partialReads().clear();
  }
}
