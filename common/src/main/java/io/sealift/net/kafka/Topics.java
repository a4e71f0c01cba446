package io.sealift.net.kafka;

import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.runtime.config.ConfigKey;
import io.sealift.runtime.config.ConfigType;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The names of one installation's topics, groups and transactional id. They all start with its
 * prefix, so several installations can share a Kafka cluster. Immutable.
 *
 * @param prefix up to 64 letters, digits, dots, dashes and underscores; the last character is no
 *     letter or digit
 */
public record Topics(String prefix) {
  private static final Pattern PREFIX_FORMAT =
      Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9._-]{0,62}[._-]");

  // The names that continue with a region or an account.
  private static final String FAMILIES =
      "(accounts|agents|copy-tasks|job-events|reports|users|views)\\.";
  private static final Pattern FAMILY_IN_PREFIX = Pattern.compile("[._-]" + FAMILIES);
  private static final Pattern OWN_NAME =
      Pattern.compile(
          "archive|commands|copy-requests|dead-letters|directives|engine|job-events|journal|nonces"
              + "|unauthenticated|"
              + FAMILIES
              + ".*");
  private static final Pattern REGION_TOPIC = Pattern.compile(".*[._-](agents|reports)\\.([^.]+)");

  /** The prefix of installations that do not choose one. */
  public static final String DEFAULT_PREFIX = "sealift.";

  public static final Topics DEFAULT = new Topics(DEFAULT_PREFIX);

  /** The setting that chooses the prefix. */
  public static final ConfigKey<Topics> PREFIX =
      ConfigKey.withDefault(
          "kafka.prefix",
          new ConfigType<>("text that ends with a dot, a dash or an underscore", Topics::new),
          DEFAULT_PREFIX,
          "Prefix of all topics and groups. Installations that share a Kafka need different ones."
              + " All coordinators and agents of an installation need the same.");

  /**
   * Validates the prefix.
   *
   * @throws IllegalArgumentException if it has the wrong format, or if its names could be those of
   *     an installation with a shorter prefix
   */
  public Topics {
    if (!PREFIX_FORMAT.matcher(prefix).matches()) {
      throw new IllegalArgumentException(
          "must have up to 64 letters, digits, dots, dashes and underscores, and end with one of"
              + " the last three, such as staging.sealift.");
    }
    Matcher family = FAMILY_IN_PREFIX.matcher(prefix);
    if (family.find()) {
      throw new IllegalArgumentException(
          "must not contain \"%s.\", because Sealift's own names do".formatted(family.group(1)));
    }
  }

  /** Signed copy requests. Any Kafka producer with a user's access key can write them. */
  public String copyRequests() {
    return prefix + "copy-requests";
  }

  /** Records from any topic that the engine could not process, for operators. */
  public String deadLetters() {
    return prefix + "dead-letters";
  }

  /**
   * All changes that were requested through an API. The coordinator that holds its only partition
   * owns the engine.
   */
  public String commands() {
    return prefix + "commands";
  }

  /**
   * The nonces of the signed requests that coordinators have accepted, to prevent replays; one
   * partition.
   */
  public String nonces() {
    return prefix + "nonces";
  }

  /** Directives and other messages to all agents, compacted. */
  public String directives() {
    return prefix + "directives";
  }

  /** The whole state of the cluster, compacted; one partition. */
  public String journal() {
    return prefix + "journal";
  }

  /** Jobs and operations that ended long ago; one partition. */
  public String archive() {
    return prefix + "archive";
  }

  /**
   * The topic for refusals of copy requests without a valid signature. The sender's account is
   * unknown, so the Kafka clients of all accounts may read it.
   */
  public String unauthenticated() {
    return prefix + "unauthenticated";
  }

  /** The events of all accounts, as CloudEvents. */
  public String jobEvents() {
    return prefix + "job-events";
  }

  /**
   * Returns the topic with one account's job events. It exists once the account has a Kafka client.
   */
  public String jobEvents(AccountId account) {
    return accountEventsPrefix() + account;
  }

  /** Returns the topic with the events for one producer whose scope names regions or images. */
  public String jobEvents(AccountId account, String accessKeyId) {
    return jobEvents(account) + "." + accessKeyId;
  }

  /** The prefix of the event topics of all accounts and producers. */
  public String accountEventsPrefix() {
    return jobEvents() + ".";
  }

  /**
   * The classic consumer group of the coordinators. The member with the commands partition owns the
   * engine.
   */
  public String engineGroup() {
    return prefix + "engine";
  }

  /** The only transactional id that writes the journal. */
  public String journalTransactionalId() {
    return journal();
  }

  /** The prefix of the consumer groups of the producer that all accounts share. */
  public String userGroupPrefix() {
    return prefix + "users.";
  }

  /**
   * Returns the prefix of the consumer groups of an account's producers. Each instance of a
   * producer needs a group of its own to see all events.
   */
  public String accountGroupPrefix(AccountId account) {
    return "%saccounts.%s.".formatted(prefix, account);
  }

  public String copyTasks(RegionId region) {
    return prefix + "copy-tasks." + region;
  }

  /**
   * Returns the name of the compacted topic that holds a region's view. Only that region's agents
   * may read it.
   */
  public String views(RegionId region) {
    return prefix + "views." + region;
  }

  /** Reports from the agents of one region. Only these agents may write them. */
  public String reports(RegionId region) {
    return prefix + "reports." + region;
  }

  /** Registrations of the agents of one region, compacted. Only these agents may write them. */
  public String agents(RegionId region) {
    return prefix + "agents." + region;
  }

  /** The share group from which the agents of a region take their tasks. */
  public String agentGroup(RegionId region) {
    return agents(region);
  }

  /**
   * Whether a topic, group or transactional id belongs to this installation. That is false for an
   * installation with a longer prefix, such as {@code sealift.staging.} next to {@code sealift.}.
   */
  public boolean owns(String name) {
    return name.startsWith(prefix) && OWN_NAME.matcher(name.substring(prefix.length())).matches();
  }

  /** Whether the topic, of any installation, holds the registrations of a region's agents. */
  public static boolean isRegistrations(String topic) {
    Matcher name = REGION_TOPIC.matcher(topic);
    return name.matches() && name.group(1).equals("agents");
  }

  /**
   * Returns the region of the agents that write the topic.
   *
   * @throws IllegalArgumentException if the topic does not belong to a region
   */
  public static RegionId regionOf(String topic) {
    Matcher name = REGION_TOPIC.matcher(topic);
    if (!name.matches()) {
      throw new IllegalArgumentException("topic without a region: " + topic);
    }
    return new RegionId(name.group(2));
  }

  @Override
  public String toString() {
    return prefix;
  }
}
