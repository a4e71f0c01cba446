package io.sealift.net.kafka;

import io.sealift.model.RegionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.record.TimestampType;

/** The configuration of one topic. Every topic is created with one partition. Immutable. */
public record TopicDescription(String name, Map<String, String> config) {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration DAY = Duration.ofDays(1);
  private static final Duration WEEK = Duration.ofDays(7);
  private static final Duration MONTH = Duration.ofDays(30);
  private static final Duration CENTURY = Duration.ofDays(36_500);
  private static final String SMALL_SEGMENT_BYTES = String.valueOf(16 << 20);

  /**
   * The size limit of topics that clients can fill. It is far more than a week's commands, or a
   * month's events.
   */
  private static final long MAX_BYTES = 4L << 30;

  private static final String LATE_CLEANUP =
      "old records are deleted later, which needs more disk space and slows down starts";

  /** The settings that Sealift works without, each with what is lost. */
  private static final Map<String, String> OPTIONAL_SETTINGS =
      Map.of(
          TopicConfig.MAX_DECOMPRESSED_MESSAGE_BYTES_CONFIG,
          "a hostile site can use compressed records to evade its write quota and to exhaust a"
              + " coordinator's memory; Kafka 4.2.2 and 4.4 have this setting",
          TopicConfig.COMPRESSION_TYPE_CONFIG,
          "a hostile producer can use compressed requests to exhaust a coordinator's memory",
          TopicConfig.RETENTION_BYTES_CONFIG,
          "only the retention time limits how much clients can store on the brokers' disks",
          TopicConfig.SEGMENT_BYTES_CONFIG,
          LATE_CLEANUP,
          TopicConfig.SEGMENT_MS_CONFIG,
          LATE_CLEANUP,
          TopicConfig.MIN_CLEANABLE_DIRTY_RATIO_CONFIG,
          LATE_CLEANUP);

  public TopicDescription {
    config = Map.copyOf(config);
  }

  static List<TopicDescription> all(
      Topics topics, Collection<RegionId> regions, short replicationFactor) {
    List<TopicDescription> all = new ArrayList<>();
    all.add(uncompressed(withSizeLimit(withRetention(topics.copyRequests(), WEEK))));
    all.add(withSizeLimit(withRetention(topics.deadLetters(), WEEK)));
    all.add(withSizeLimit(withRetention(topics.commands(), WEEK)));
    all.add(
        withRetention(topics.nonces(), HOUR)
            .with(TopicConfig.SEGMENT_MS_CONFIG, HOUR.dividedBy(6).toMillis()));
    all.add(withSizeLimit(withRetention(topics.jobEvents(), MONTH)));
    all.add(compacted(topics.directives()));
    all.add(
        compacted(topics.journal())
            .with(TopicConfig.MAX_MESSAGE_BYTES_CONFIG, KafkaSettings.MAX_RECORD_BYTES));
    all.add(
        withRetention(topics.archive(), CENTURY)
            .with(TopicConfig.MAX_MESSAGE_BYTES_CONFIG, KafkaSettings.MAX_RECORD_BYTES));
    for (RegionId region : regions) {
      all.add(
          withRetention(topics.copyTasks(region), DAY)
              .with(TopicConfig.MAX_MESSAGE_BYTES_CONFIG, KafkaSettings.MAX_RECORD_BYTES));
      all.add(
          compacted(topics.views(region))
              .with(TopicConfig.MAX_MESSAGE_BYTES_CONFIG, KafkaSettings.MAX_RECORD_BYTES));
      all.add(withSiteLimits(withRetention(topics.reports(region), DAY)));
      all.add(withSiteLimits(withExpiry(compacted(topics.agents(region)))));
    }
    return all.stream()
        .map(TopicDescription::withLogAppendTime)
        .map(topic -> topic.withDurability(replicationFactor))
        .map(topic ->
            replicationFactor == 1
                    && Set.of(topics.journal(), topics.archive()).contains(topic.name())
                ? topic.withFlush()
                : topic)
        .toList();
  }

  static List<String> names(Topics topics, Collection<RegionId> regions) {
    return all(topics, regions, (short) 1).stream().map(TopicDescription::name).toList();
  }

  /** Returns the names of the topics that exist only for these regions. */
  static Set<String> namesOfRegions(Topics topics, Collection<RegionId> regions) {
    Set<String> names = new TreeSet<>(names(topics, regions));
    names(topics, List.of()).forEach(names::remove);
    return names;
  }

  /**
   * Describes an event topic that accounts' Kafka clients read. Its size limit is small, because
   * every account can have and fill such a topic.
   */
  static TopicDescription ofProducers(String name, short replicationFactor) {
    return withLogAppendTime(withRetention(name, MONTH))
        .with(TopicConfig.SEGMENT_BYTES_CONFIG, SMALL_SEGMENT_BYTES)
        .with(TopicConfig.RETENTION_BYTES_CONFIG, 256 << 20)
        .withDurability(replicationFactor);
  }

  private static TopicDescription withRetention(String name, Duration retention) {
    return new TopicDescription(name, Map.of())
        .with(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE)
        .with(TopicConfig.RETENTION_MS_CONFIG, retention.toMillis());
  }

  // Compact early and keep Kafka's log segments small, because a process reads each of these topics
  // completely when it starts.
  private static TopicDescription compacted(String name) {
    return new TopicDescription(name, Map.of())
        .with(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_COMPACT)
        .with(
            TopicConfig.DELETE_RETENTION_MS_CONFIG,
            TombstoneExpiryGuard.TOMBSTONE_RETENTION.toMillis())
        .with(TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG, "60000")
        .with(TopicConfig.MIN_CLEANABLE_DIRTY_RATIO_CONFIG, "0.2")
        .with(TopicConfig.SEGMENT_MS_CONFIG, Duration.ofHours(1).toMillis())
        .with(TopicConfig.SEGMENT_BYTES_CONFIG, SMALL_SEGMENT_BYTES);
  }

  // Limits the size of a topic that sites write to, and rejects compressed records, which could
  // evade the write quota. Kafka limits decompression only per record, so the limit is 1 byte.
  private static TopicDescription withSiteLimits(TopicDescription topic) {
    return topic
        .with(TopicConfig.MAX_DECOMPRESSED_MESSAGE_BYTES_CONFIG, 1)
        .with(TopicConfig.MAX_MESSAGE_BYTES_CONFIG, 1 << 20)
        .with(TopicConfig.SEGMENT_BYTES_CONFIG, SMALL_SEGMENT_BYTES)
        .with(TopicConfig.RETENTION_BYTES_CONFIG, 64 << 20);
  }

  // Limits the topic's size, so that clients cannot fill the brokers' disks.
  private static TopicDescription withSizeLimit(TopicDescription topic) {
    return topic.with(TopicConfig.RETENTION_BYTES_CONFIG, MAX_BYTES);
  }

  // Makes a compacted topic also expire old records, so that dead agents' registrations disappear.
  // Live agents repeat their registrations.
  private static TopicDescription withExpiry(TopicDescription topic) {
    return topic
        .with(
            TopicConfig.CLEANUP_POLICY_CONFIG,
            TopicConfig.CLEANUP_POLICY_COMPACT + "," + TopicConfig.CLEANUP_POLICY_DELETE)
        .with(TopicConfig.RETENTION_MS_CONFIG, DAY.toMillis());
  }

  // Makes the broker store records uncompressed, so that its size limit applies to their real size.
  // Otherwise readers would have to decompress records of any size.
  private static TopicDescription uncompressed(TopicDescription topic) {
    return topic.with(TopicConfig.COMPRESSION_TYPE_CONFIG, "uncompressed");
  }

  // Let the broker set the timestamps, because it would reject records from a producer with a clock
  // an hour ahead. This also gives readers a single clock to compare with.
  private static TopicDescription withLogAppendTime(TopicDescription topic) {
    return topic.with(
        TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG, TimestampType.LOG_APPEND_TIME.name);
  }

  private TopicDescription with(String property, Object value) {
    Map<String, String> updatedConfig = new HashMap<>(config);
    updatedConfig.put(property, String.valueOf(value));
    return new TopicDescription(name, updatedConfig);
  }

  // With replication, the replicas protect unflushed records against a crash.
  private TopicDescription withDurability(short replicationFactor) {
    return replicationFactor < 3
        ? this
        : with(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG, 2)
            .with(TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG, false);
  }

  // Makes the broker fsync every record, for topics that have no replica to protect them.
  private TopicDescription withFlush() {
    return with(TopicConfig.FLUSH_MESSAGES_INTERVAL_CONFIG, 1);
  }

  /**
   * Whether the topic may be created without this setting. Unclean leader election is among these,
   * because it is off by default, and {@link #problems} checks the value in effect.
   */
  public static boolean isOptional(String property) {
    return OPTIONAL_SETTINGS.containsKey(property)
        || property.equals(TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG);
  }

  /** Returns what is lost without an optional setting; empty for other settings. */
  public static Optional<String> lossWithout(String property) {
    return Optional.ofNullable(OPTIONAL_SETTINGS.get(property));
  }

  /** Returns the same topic with only the settings that pass the filter. */
  public TopicDescription retaining(Predicate<String> isKept) {
    Map<String, String> kept = new HashMap<>(config);
    kept.keySet().removeIf(isKept.negate());
    return new TopicDescription(name, kept);
  }

  NewTopic toNewTopic(short replicationFactor) {
    return new NewTopic(name, 1, replicationFactor).configs(config);
  }

  /**
   * Returns a message for each setting of the existing topic that could lose or reorder records.
   */
  List<String> problems(Topics topics, int actualPartitions, Map<String, String> actualConfig) {
    List<String> problems = new ArrayList<>();
    partitionProblem(topics, name, actualPartitions)
        .ifPresent(problem -> problems.add("topic %s %s".formatted(name, problem)));
    config.forEach((property, requiredValue) -> {
      String actualValue = actualConfig.getOrDefault(property, "absent");
      if (!isAcceptable(property, requiredValue, actualValue)) {
        problems.add(
            "topic %s must have %s=%s, not %s"
                .formatted(name, property, requiredValue, actualValue));
      }
    });
    return problems.stream().sorted().toList();
  }

  /**
   * Returns an error message if this topic needs a single partition to keep its records in order,
   * but has more.
   */
  static Optional<String> partitionProblem(Topics topics, String topic, int partitions) {
    return Set.of(
                    topics.copyRequests(),
                    topics.commands(),
                    topics.nonces(),
                    topics.journal(),
                    topics.archive())
                .contains(topic)
            && partitions != 1
        ? Optional.of("must have 1 partition, not " + partitions)
        : Optional.empty();
  }

  private static boolean isAcceptable(String property, String requiredValue, String actualValue) {
    return switch (property) {
      // Where "compact,delete" is wanted, either policy alone is safe: it keeps more records.
      case TopicConfig.CLEANUP_POLICY_CONFIG -> requiredValue.contains(actualValue);
      case TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG,
          TopicConfig.FLUSH_MESSAGES_INTERVAL_CONFIG ->
          actualValue.equals(requiredValue);
      case TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG,
          TopicConfig.DELETE_RETENTION_MS_CONFIG,
          TopicConfig.MAX_MESSAGE_BYTES_CONFIG ->
          actualValue.matches("\\d{1,19}")
              && Long.parseUnsignedLong(actualValue) >= Long.parseLong(requiredValue);
      default -> true;
    };
  }
}
