package io.sealift.net.kafka;

import io.sealift.model.RegionId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The names of the roles in Kafka. A role's name is the common name of its client certificate. */
public final class Principals {
  /**
   * The value for the brokers' setting {@code ssl.principal.mapping.rules}. It makes the common
   * name (CN) of a client's certificate its Kafka principal.
   */
  public static final String MAPPING_RULE = "RULE:^.*CN=([^,]+).*$/$1/";

  public static final String COORDINATOR = "coordinator";

  /** The shared user that sends requests through Kafka, and reads the events of all accounts. */
  public static final String PRODUCER = "producer";

  public static final String MONITOR = "monitor";

  /** The operator, one of the brokers' {@code super.users}. */
  public static final String ADMIN = "admin";

  /** The prefix of every agent's Kafka principal name. */
  public static final String AGENT_PREFIX = "agent-";

  private static final String BROKER_PREFIX = "broker-";

  /**
   * A host name in every agent's certificate, so that monitoring can verify all agents by one name.
   * It never resolves.
   */
  private static final String ANY_AGENT_HOST = "agent.sealift.invalid";

  private Principals() {}

  public static String agent(RegionId region) {
    return AGENT_PREFIX + region;
  }

  /**
   * The principal of a region's agents. It includes {@code generation}, which grows each time the
   * region is added again, so the certificates of a removed region stay useless if its name is used
   * again.
   */
  public static String agent(RegionId region, int generation) {
    return agent(region) + (generation == 1 ? "" : "." + generation);
  }

  /**
   * Maps each region to the initial Kafka principal of its agents, {@code agent-REGION}. That is
   * wrong for a region that was removed and added again; see {@link #agent(RegionId, int)}.
   */
  public static Map<RegionId, String> agents(Collection<RegionId> regions) {
    Map<RegionId, String> principals = new TreeMap<>();
    regions.forEach(region -> principals.put(region, agent(region)));
    return principals;
  }

  /**
   * Whether the Kafka principal belongs to this region's agents, now or earlier: {@code
   * agent-REGION}, or {@code agent-REGION.N} for a region that was added again.
   */
  public static boolean isAgent(String principal, RegionId region) {
    return principal.matches(agent(region) + "(\\.\\d+)?");
  }

  /**
   * Returns the principal of the Kafka client that belongs to this access key. It reads only the
   * events of the key's account.
   */
  public static String producer(String accessKeyId) {
    return PRODUCER + "-" + accessKeyId;
  }

  /**
   * Whether the principal belongs to a Sealift access key. Only the exact form {@code
   * producer-ak-ID} matches, so that Sealift never revokes the ACLs of other applications on a
   * shared Kafka.
   */
  public static boolean belongsToAccessKey(String principal) {
    return principal.matches(producer("ak-[a-z0-9]{20}"));
  }

  /**
   * Returns the principal of the broker with this number. All brokers are in {@code super.users}.
   */
  public static String broker(int number) {
    return BROKER_PREFIX + number;
  }

  /**
   * Returns the host names for a role's certificate: {@code ownHost}, plus {@link #ANY_AGENT_HOST}
   * for agents, or {@code localhost} for coordinators and brokers. No other role gets {@code
   * localhost}, because it could use that name to impersonate the API.
   */
  public static Set<String> hosts(String principal, String ownHost) {
    Set<String> hosts = new TreeSet<>(List.of(ownHost));
    if (principal.startsWith(AGENT_PREFIX)) {
      hosts.add(ANY_AGENT_HOST);
    } else if (principal.equals(COORDINATOR) || principal.startsWith(BROKER_PREFIX)) {
      hosts.add("localhost");
    }
    return hosts;
  }
}
