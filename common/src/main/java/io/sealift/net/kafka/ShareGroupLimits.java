package io.sealift.net.kafka;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the broker settings that limit share groups. Each agent is a member of its region's share
 * group, so agents beyond these limits are refused and get no work.
 */
public final class ShareGroupLimits {
  private static final Logger LOGGER = LoggerFactory.getLogger(ShareGroupLimits.class);

  /** What is lost if agents may not configure their share group. */
  public static final String LOSS_WITHOUT_SETTINGS =
      "an agent can get its first task, or the task of a failed agent, some minutes later";

  private static final String GROUP_SIZE_CONFIG = "group.share.max.size";
  private static final String SESSIONS_CONFIG = "group.share.max.share.sessions";

  /** The largest share group that Kafka allows. */
  private static final int MAX_GROUP_SIZE = 1000;

  /**
   * The share sessions for each region, in addition to one full group. An agent needs one, and most
   * regions have one agent.
   */
  private static final int SESSIONS_PER_REGION = 10;

  private ShareGroupLimits() {}

  /**
   * Returns a message for each broker with too low a share group limit, including the value to set.
   * Empty if the client may not read the brokers' settings.
   */
  public static List<String> problems(Admin admin, int regionCount) throws InterruptedException {
    List<ConfigResource> brokers =
        AdminFutures.await(admin.describeCluster().nodes()).stream()
            .map(node -> new ConfigResource(ConfigResource.Type.BROKER, node.idString()))
            .toList();
    Map<String, Map<String, String>> settings = new TreeMap<>();
    try {
      AdminFutures.await(admin.describeConfigs(brokers).all())
          .forEach((broker, config) -> settings.put(broker.name(), AdminFutures.settings(config)));
    } catch (AuthorizationException e) {
      // This user cannot read broker settings. "sealift init kafka" has checked them as admin.
      return List.of();
    }
    List<String> problems = new ArrayList<>();
    settings.forEach((broker, values) -> problems.addAll(problems(broker, values, regionCount)));
    return List.copyOf(problems);
  }

  /** Logs a warning for each broker on which a share group limit is too low. */
  public static void logProblems(Admin admin, int regionCount) throws InterruptedException {
    for (String problem : problems(admin, regionCount)) {
      LOGGER.atWarn().addKeyValue("reason", problem).log("a broker allows too few agents");
    }
  }

  static List<String> problems(String broker, Map<String, String> values, int regionCount) {
    List<String> problems = new ArrayList<>();
    new TreeMap<>(
            Map.of(
                GROUP_SIZE_CONFIG,
                MAX_GROUP_SIZE,
                SESSIONS_CONFIG,
                MAX_GROUP_SIZE + SESSIONS_PER_REGION * regionCount))
        .forEach((name, min) -> {
          String value = values.getOrDefault(name, min.toString());
          if (Long.parseLong(value) < min) {
            problems.add(
                "broker %s: %s is %s, so some agents may get no work; set it to %d and restart"
                    .formatted(broker, name, value, min));
          }
        });
    return problems;
  }
}
