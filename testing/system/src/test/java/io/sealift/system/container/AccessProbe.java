package io.sealift.system.container;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Tries topics with the credentials of a properties file, in a container of the brokers' image,
 * whose Kafka library it uses. Its arguments are a broker, the file and what to try, {@code
 * write:TOPIC} or {@code read:TOPIC}; it says what was allowed, and fails at more than a refusal.
 */
final class AccessProbe {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration FOR_A_RECORD = Duration.ofSeconds(3);

  private static final byte[] NONSENSE = "nonsense".getBytes(StandardCharsets.UTF_8);

  private AccessProbe() {}

  public static void main(String[] arguments) throws Exception {
    Properties credentials = new Properties();
    try (InputStream file = Files.newInputStream(Path.of(arguments[1]))) {
      credentials.load(file);
    }
    credentials.setProperty("bootstrap.servers", arguments[0]);
    for (String wish : List.of(arguments).subList(2, arguments.length)) {
      if (allows(credentials, wish)) {
        System.out.println(wish);
      }
    }
  }

  private static boolean allows(Properties credentials, String wish) throws Exception {
    String topic = wish.substring(wish.indexOf(':') + 1);
    try {
      if (wish.startsWith("write:")) {
        write(credentials, topic);
      } else {
        read(credentials, topic);
      }
      return true;
    } catch (TopicAuthorizationException e) {
      return false;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof TopicAuthorizationException) {
        return false;
      }
      throw e;
    }
  }

  // No request and no report: whoever may write it writes something that is refused and counted.
  private static void write(Properties credentials, String topic) throws Exception {
    try (KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(credentials, new ByteArraySerializer(), new ByteArraySerializer())) {
      producer.send(new ProducerRecord<>(topic, NONSENSE)).get();
    }
  }

  private static void read(Properties credentials, String topic) {
    try (KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(
            credentials, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      TopicPartition first = new TopicPartition(topic, 0);
      consumer.assign(List.of(first));
      consumer.seekToBeginning(List.of(first));
      consumer.position(first, TIMEOUT);
      consumer.poll(FOR_A_RECORD);
    }
  }
}
