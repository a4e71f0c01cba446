package io.sealift.coordinator.engine;

import io.sealift.model.RegionId;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.Topics;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.TopicPartition;

/**
 * The input topics of the engine: commands, copy requests, and the reports and registrations of
 * each region's agents. Every topic has one partition. Whichever coordinator is assigned {@link
 * #ownership} owns the engine, and gets all the other topics that it subscribes to. A new region's
 * topics therefore wait until that owner subscribes to them.
 */
final class InputTopics {

  private final Topics topics;
  private final List<String> names;

  InputTopics(Topics topics, Collection<RegionId> regions) {
    this.topics = topics;
    this.names =
        Stream.concat(
                Stream.of(topics.commands(), topics.copyRequests()),
                regions.stream()
                    .sorted()
                    .flatMap(region -> Stream.of(topics.reports(region), topics.agents(region))))
            .toList();
  }

  static TopicPartition ownership(Topics topics) {
    return new TopicPartition(topics.commands(), 0);
  }

  List<String> names() {
    return names;
  }

  /**
   * Returns the static member id of a coordinator. The id depends on the topics: a static member
   * that rejoins within its session keeps its old assignment, and would get no partition of a new
   * topic (KAFKA-12759).
   */
  String memberId(String coordinatorId) {
    return "%s.%08x".formatted(coordinatorId, names.hashCode());
  }

  /** The inverse of {@link #memberId}. */
  static String coordinatorOf(String memberId) {
    return memberId.replaceFirst("\\.\\p{XDigit}{8}$", "");
  }

  /** Returns the properties of the engine's consumer. */
  Map<String, Object> consumerProperties(KafkaSettings settings, DecisionEngine.Member member) {
    Map<String, Object> properties = settings.consumer(topics.engineGroup());
    properties.put(
        ConsumerConfig.PARTITION_ASSIGNMENT_STRATEGY_CONFIG, OneOwnerAssignor.class.getName());
    properties.put(OneOwnerAssignor.PREFIX_PROPERTY, topics.prefix());
    // Static membership: a killed coordinator that restarts quickly gets its partitions back
    // without waiting for its old session to time out.
    properties.put(ConsumerConfig.GROUP_INSTANCE_ID_CONFIG, memberId(member.coordinatorId()));
    int sessionMillis = (int) member.sessionTimeout().toMillis();
    properties.put(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, sessionMillis);
    // Send frequent heartbeats for a fast failover: a standby learns from a heartbeat response that
    // the engine's owner is gone.
    properties.put(ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG, sessionMillis / 12);
    // Keep fetches small, so that a region's backlog cannot delay commands for long: the consumer
    // returns all fetched records of one topic before those of the next.
    properties.put(ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG, 64 << 10);
    properties.putAll(RecordKeyDecoder.CONSUMER_PROPERTIES);
    return properties;
  }
}
