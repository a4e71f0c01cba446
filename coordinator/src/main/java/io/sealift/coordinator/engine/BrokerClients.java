package io.sealift.coordinator.engine;

import io.sealift.model.RegionId;
import io.sealift.net.kafka.AdminFutures;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.StandaloneConsumer;
import io.sealift.net.kafka.TopicProvisioner;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;

/** The clients of real Kafka brokers. */
public record BrokerClients(KafkaSettings settings) implements KafkaClients {
  @Override
  public Producer<String, byte[]> producer(Map<String, Object> properties) {
    return new KafkaProducer<>(properties);
  }

  @Override
  public Consumer<String, byte[]> consumer(Map<String, Object> properties) {
    return properties.containsKey(ConsumerConfig.GROUP_ID_CONFIG)
        ? new KafkaConsumer<>(properties)
        : new StandaloneConsumer(properties);
  }

  @Override
  public String topicId(String topic) throws InterruptedException {
    try (Admin admin = Admin.create(settings.admin(Duration.ofSeconds(30)))) {
      var found = AdminFutures.await(admin.describeTopics(List.of(topic)).allTopicNames());
      return found.values().iterator().next().topicId().toString();
    }
  }

  @Override
  public void createTopics(Collection<RegionId> regions, short replicas)
      throws InterruptedException {
    new TopicProvisioner(settings.admin()).provision(regions, replicas);
  }
}
