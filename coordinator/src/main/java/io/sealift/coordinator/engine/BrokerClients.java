package io.sealift.coordinator.engine;

import io.sealift.model.RegionId;
import io.sealift.net.kafka.AccountKafkaAccess;
import io.sealift.net.kafka.AdminFutures;
import io.sealift.net.kafka.GrantedRoles;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.StandaloneConsumer;
import io.sealift.net.kafka.TopicProvisioner;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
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
import org.apache.kafka.common.errors.GroupIdNotFoundException;

/** The clients of real Kafka brokers. */
public record BrokerClients(KafkaSettings settings) implements KafkaClients {
  private static final Duration ADMIN_TIMEOUT = Duration.ofSeconds(30);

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
    try (Admin admin = Admin.create(settings.admin(ADMIN_TIMEOUT))) {
      var descriptions = AdminFutures.await(admin.describeTopics(List.of(topic)).allTopicNames());
      return descriptions.values().iterator().next().topicId().toString();
    }
  }

  @Override
  public void createTopics(Collection<RegionId> regions, short replicas)
      throws InterruptedException {
    new TopicProvisioner(settings).provision(regions, replicas);
  }

  @Override
  public void createEventTopics(AccountKafkaAccess access, short replicas)
      throws InterruptedException {
    new TopicProvisioner(settings).createEventTopics(access, replicas);
  }

  @Override
  public boolean awaitEmptyGroup(String group, Duration timeout) throws InterruptedException {
    RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.POLL, timeout);
    try (Admin admin = Admin.create(settings.admin(ADMIN_TIMEOUT))) {
      while (AdminFutures.await(admin.describeConsumerGroups(List.of(group)).all())
          .values()
          .stream()
          .anyMatch(description -> !description.members().isEmpty())) {
        if (retries.isTimedOut()) {
          return false;
        }
        retries.pause();
      }
      return true;
    } catch (GroupIdNotFoundException e) {
      return true;
    }
  }

  @Override
  public GrantedRoles grantedRoles(Collection<RegionId> regions)
      throws IOException, InterruptedException {
    return GrantedRoles.read(settings, regions);
  }
}
