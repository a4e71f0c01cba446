package io.sealift.net.kafka;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;

/**
 * The topics of a real Kafka cluster. A writer connects with its first record, so a role also
 * starts while the broker's name does not resolve.
 */
public record KafkaTopicClients(KafkaSettings settings, KafkaHealth health)
    implements TopicClients {
  @Override
  public Topics topics() {
    return settings.topics();
  }

  @Override
  public TopicWriter writer(Map<String, Object> overrides) {
    Map<String, Object> properties = settings.producer();
    properties.putAll(overrides);
    return new ProducerWriter(ClockStepSafeKafkaClient.lazyProducer(properties));
  }

  @Override
  public TopicSubscription read(
      Supplier<List<String>> topics, Optional<Instant> since, RecordHandler handler) {
    return TopicReader.following(since, settings, topics, health, handler);
  }

  private record ProducerWriter(ClockStepSafeKafkaClient<KafkaProducer<String, byte[]>> producer)
      implements TopicWriter {
    @Override
    public CompletableFuture<RecordMetadata> send(ProducerRecord<String, byte[]> record) {
      CompletableFuture<RecordMetadata> future = new CompletableFuture<>();
      Callback callback =
          (metadata, failure) -> {
            if (failure == null) {
              future.complete(metadata);
            } else {
              future.completeExceptionally(failure);
            }
          };
      try {
        var _ = producer.get().send(record, callback);
      } catch (KafkaException | IllegalStateException e) {
        future.completeExceptionally(e);
      }
      return future;
    }

    @Override
    public void connect() {
      var _ = producer.get();
    }

    @Override
    public void close(Duration timeout) {
      producer.close(timeout);
    }
  }
}
