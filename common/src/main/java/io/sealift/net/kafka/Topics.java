package io.sealift.net.kafka;

import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import java.util.List;
import java.util.stream.Stream;

/** The names of all topics and groups. */
public final class Topics {
  /**
   * Signed copy requests from users. Any Kafka producer with a user's access key can write them.
   */
  public static final String COPY_REQUESTS = "sealift.copy-requests";

  /** Records from any topic that the engine could not process, for operators. */
  public static final String DEAD_LETTERS = "sealift.dead-letters";

  /**
   * All changes that were requested through an API. The coordinator that holds its only partition
   * owns the engine.
   */
  public static final String COMMANDS = "sealift.commands";

  /**
   * The nonces of the signed requests that coordinators have accepted, to prevent replays; one
   * partition.
   */
  public static final String NONCES = "sealift.nonces";

  /** Directives and other messages to all agents, compacted. */
  public static final String DIRECTIVES = "sealift.directives";

  /** The prefix of all topics with agents' registrations. */
  public static final String AGENTS_PREFIX = "sealift.agents.";

  private static final String REPORTS_PREFIX = "sealift.reports.";

  /** The whole state of the cluster, compacted; one partition. */
  public static final String JOURNAL = "sealift.journal";

  /** Jobs and operations that ended long ago; one partition. */
  public static final String ARCHIVE = "sealift.archive";

  /**
   * The topic for refusals of copy requests without a valid signature. The sender's account is
   * unknown, so the Kafka clients of all accounts may read it.
   */
  public static final String UNAUTHENTICATED = "sealift.unauthenticated";

  /** The events of all accounts, as CloudEvents. */
  public static final String JOB_EVENTS = "sealift.job-events";

  /**
   * The classic consumer group of the coordinators. The member with the commands partition owns the
   * engine.
   */
  public static final String ENGINE_GROUP = "sealift.engine";

  /** The only transactional id that writes the journal. */
  public static final String JOURNAL_TRANSACTIONAL_ID = "sealift.journal";

  /** The prefix of users' own consumer groups. */
  public static final String USER_GROUP_PREFIX = "sealift.users.";

  private Topics() {}

  /**
   * Returns the topic with one account's job events. It exists once the account has a Kafka client.
   */
  public static String jobEvents(AccountId account) {
    return JOB_EVENTS + "." + account;
  }

  /** Returns the topic with the events for one producer whose scope names regions or images. */
  public static String jobEvents(AccountId account, String accessKeyId) {
    return jobEvents(account) + "." + accessKeyId;
  }

  /**
   * Returns the names of the consumer groups that an account is allowed to use: {@code
   * sealift.accounts.ACCOUNT.1} to {@code .5}. Free names would let it exhaust a broker's memory,
   * where each group stays for days.
   */
  public static List<String> accountGroups(AccountId account) {
    return Stream.of(1, 2, 3, 4, 5)
        .map(number -> "sealift.accounts.%s.%s".formatted(account, number))
        .toList();
  }

  public static String copyTasks(RegionId region) {
    return "sealift.copy-tasks." + region;
  }

  /**
   * Returns the name of the compacted topic that holds a region's view. Only that region's agents
   * may read it.
   */
  public static String views(RegionId region) {
    return "sealift.views." + region;
  }

  /** Reports from the agents of one region. Only these agents may write them. */
  public static String reports(RegionId region) {
    return REPORTS_PREFIX + region;
  }

  /** Registrations of the agents of one region, compacted. Only these agents may write them. */
  public static String agents(RegionId region) {
    return AGENTS_PREFIX + region;
  }

  /**
   * Returns the region of the agents that write the topic.
   *
   * @throws IllegalArgumentException if the topic does not belong to a region
   */
  public static RegionId regionOf(String topic) {
    return Stream.of(AGENTS_PREFIX, REPORTS_PREFIX)
        .filter(topic::startsWith)
        .map(prefix -> new RegionId(topic.substring(prefix.length())))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("topic without a region: " + topic));
  }

  public static String agentGroup(RegionId region) {
    return "sealift.agents." + region;
  }
}
