package io.sealift.kafka;

import io.sealift.copy.RegionId;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/** The names of the roles in Kafka. A role's name is the common name of its client certificate. */
public final class Principals {
  /** Tells brokers how to get the name from a certificate: {@code ssl.principal.mapping.rules}. */
  public static final String MAPPING_RULE = "RULE:^.*CN=([^,]+).*$/$1/";

  public static final String COORDINATOR = "coordinator";

  /** Users that send requests through Kafka and follow their jobs there. */
  public static final String PRODUCER = "producer";

  public static final String MONITOR = "monitor";

  /** The operator, one of the brokers' {@code super.users}. */
  public static final String ADMIN = "admin";

  /** How the names of all agents start. */
  static final String AGENTS = "agent-";

  private Principals() {}

  public static String agent(RegionId region) {
    return AGENTS + region;
  }

  /** The agents of one generation of a region. So certificates of a removed region open nothing. */
  public static String agent(RegionId region, int generation) {
    return agent(region) + (generation == 1 ? "" : "." + generation);
  }

  /** The users of regions that were never removed. */
  public static Map<RegionId, String> agents(Collection<RegionId> regions) {
    Map<RegionId, String> users = new TreeMap<>();
    regions.forEach(region -> users.put(region, agent(region)));
    return users;
  }

  /** Whether the name is that of the region's agents, in any generation. */
  public static boolean isAgent(String principal, RegionId region) {
    return principal.matches(agent(region) + "(\\.\\d+)?");
  }

  /** One broker. All brokers are in {@code super.users}. */
  public static String broker(int number) {
    return "broker-" + number;
  }
}
