package io.sealift.standalone;

import io.sealift.copy.AgentId;
import io.sealift.copy.RegionId;

/**
 * Names a cluster's agents. The names are the same after each start, so that a restarted agent is
 * recognized.
 */
public final class AgentNames {
  private static final int LONGEST_REGION = 30;

  private AgentNames() {}

  /**
   * Returns for example {@code a-1}. Of a long region name, only the beginning and a hash are kept.
   */
  public static AgentId of(RegionId region, int number) {
    String name = region.value();
    if (name.length() > LONGEST_REGION) {
      name =
          name.substring(0, LONGEST_REGION - Integer.BYTES * 2) + "%08x".formatted(name.hashCode());
    }
    return new AgentId(name + "-" + number);
  }
}
