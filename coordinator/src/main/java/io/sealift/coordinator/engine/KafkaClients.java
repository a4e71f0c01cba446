package io.sealift.coordinator.engine;

import io.sealift.model.RegionId;
import io.sealift.net.kafka.AccountKafkaAccess;
import io.sealift.net.kafka.GrantedRoles;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.Topics;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;

/**
 * Opens the clients for work that needs more than {@link TopicClients}: transactions, the engine's
 * consumer group, and reads at chosen offsets. Failures are Kafka's exceptions. Thread-safe.
 */
public interface KafkaClients {
  KafkaSettings settings();

  default Topics topics() {
    return settings().topics();
  }

  Producer<String, byte[]> producer(Map<String, Object> properties);

  /** Opens a consumer, which can join a group if the properties name one. */
  Consumer<String, byte[]> consumer(Map<String, Object> properties);

  /** Returns an id that changes when the topic is deleted and created again. */
  String topicId(String topic) throws InterruptedException;

  /** Creates the missing topics of the cluster and of these regions. */
  void createTopics(Collection<RegionId> regions, short replicas) throws InterruptedException;

  /** Creates the missing topics of these producers. */
  void createEventTopics(AccountKafkaAccess access, short replicas) throws InterruptedException;

  /** Returns the producers that have rights, and those of these regions that have. */
  GrantedRoles grantedRoles(Collection<RegionId> regions) throws IOException, InterruptedException;

  /** Waits until the consumer group has no members. Returns false after the timeout. */
  boolean awaitEmptyGroup(String group, Duration timeout) throws InterruptedException;
}
