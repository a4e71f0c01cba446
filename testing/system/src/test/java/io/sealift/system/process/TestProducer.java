package io.sealift.system.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.client.ClusterFinder;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.Topics;
import io.sealift.security.signature.KafkaRecordSignature;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.cluster.TopicRecords;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.Awaitility;

/** A Kafka client that has only the files of {@code account key-create --kafka}. */
final class TestProducer implements AutoCloseable {
  final KafkaSettings kafka;
  final String keyId;
  private final Map<String, String> key;
  private final KafkaProducer<String, byte[]> producer;

  TestProducer(Path directory) throws IOException {
    kafka = settings(directory.resolve("java.properties"));
    key = ClusterFinder.parseVariables(Files.readString(directory.resolve("client.env")));
    keyId = key.getOrDefault("SEALIFT_ACCESS_KEY_ID", "");
    producer = new KafkaProducer<>(kafka.producer());
  }

  static KafkaSettings settings(Path file) throws IOException {
    Properties all = new Properties();
    all.load(new StringReader(Files.readString(file)));
    return new KafkaSettings(
        all.getProperty("bootstrap.servers"),
        all.stringPropertyNames().stream()
            .filter(name -> name.matches("(ssl|security).*"))
            .collect(Collectors.toMap(name -> name, all::getProperty)));
  }

  /** Signs and sends JSON with single quotes, and returns the answer. */
  JsonNode ask(String json) throws Exception {
    return ask(json, key.getOrDefault("SEALIFT_ACCESS_KEY_SECRET", ""));
  }

  JsonNode ask(String json, String secret) throws Exception {
    byte[] value = json.replace('\'', '"').getBytes(UTF_8);
    String date = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
    var record = new ProducerRecord<>(Topics.DEFAULT.copyRequests(), "any", value);
    record
        .headers()
        .add(KafkaRecordSignature.ACCESS_KEY_ID, keyId.getBytes(UTF_8))
        .add(KafkaRecordSignature.DATE, date.getBytes(UTF_8))
        .add(
            KafkaRecordSignature.SIGNATURE,
            KafkaRecordSignature.sign(secret, Topics.DEFAULT.copyRequests(), keyId, date, value)
                .getBytes(UTF_8));
    long offset = producer.send(record).get().offset();
    List<JsonNode> answers = await(event -> event.at("/data/offset").asLong(-1) == offset);
    assertThat(answers).hasSize(1);
    return answers.get(0);
  }

  List<JsonNode> await(Predicate<JsonNode> wanted) {
    return Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .until(() -> events().stream().filter(wanted).toList(), found -> !found.isEmpty());
  }

  /** All that it can read. */
  List<JsonNode> events() {
    return Stream.of(key.getOrDefault("EVENT_TOPICS", "").split(","))
        .flatMap(topic -> TopicRecords.read(kafka, topic).json().stream())
        .toList();
  }

  @Override
  public void close() {
    producer.close(Duration.ZERO);
  }
}
