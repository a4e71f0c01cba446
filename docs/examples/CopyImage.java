import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Copies an image through Kafka, and prints the job's events. Needs only kafka-clients and
 * jackson-databind. docs/guides/producers.md explains the steps.
 */
public final class CopyImage {
  private static final ObjectMapper JSON = new ObjectMapper();

  public static void main(String[] args) throws Exception {
    if (args.length != 4) {
      System.err.println("usage: java CopyImage.java DIRECTORY IMAGE SOURCE TARGET");
      System.exit(2);
    }
    Properties kafka = read(Path.of(args[0], "java.properties"));
    kafka.put("enable.auto.commit", "false");
    Properties key = read(Path.of(args[0], "client.env"));
    var request =
        JSON.createObjectNode().put("version", 1).put("requestToken", UUID.randomUUID().toString());
    request.put("imageId", args[1]).put("region", args[2]);
    request.putArray("targets").addObject().put("region", args[3]).put("encrypt", true);

    boolean succeeded;
    try (var consumer =
            new KafkaConsumer<>(kafka, new StringDeserializer(), new StringDeserializer());
        var producer = new KafkaProducer<>(kafka, new StringSerializer(), new StringSerializer())) {
      // Must come before the request, so that no answer is missed.
      List<TopicPartition> events =
          Stream.of(key.getProperty("EVENT_TOPICS").split(","))
              .map(topic -> new TopicPartition(topic, 0))
              .toList();
      consumer.assign(events);
      consumer.endOffsets(events).forEach(consumer::seek);

      long offset = producer.send(signed(request.toString(), key)).get().offset();
      succeeded = follow(consumer, offset);
    }
    System.exit(succeeded ? 0 : 1);
  }

  private static ProducerRecord<String, String> signed(String value, Properties key)
      throws GeneralSecurityException {
    String topic = key.getProperty("REQUEST_TOPIC", "sealift.copy-requests");
    String id = key.getProperty("SEALIFT_ACCESS_KEY_ID");
    String date = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
    byte[] hash = MessageDigest.getInstance("SHA-256").digest(value.getBytes(UTF_8));
    String text =
        String.join("\n", "SEALIFT-RECORD-V1", topic, id, date, HexFormat.of().formatHex(hash));
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(
        new SecretKeySpec(
            key.getProperty("SEALIFT_ACCESS_KEY_SECRET").getBytes(UTF_8), "HmacSHA256"));
    String signature = HexFormat.of().formatHex(mac.doFinal(text.getBytes(UTF_8)));

    var record = new ProducerRecord<String, String>(topic, value);
    record.headers().add("sealift-access-key-id", id.getBytes(UTF_8));
    record.headers().add("sealift-date", date.getBytes(UTF_8));
    record.headers().add("sealift-signature", signature.getBytes(UTF_8));
    return record;
  }

  /**
   * Prints the answer to the request at this offset, and its job's events. Returns whether it has
   * succeeded.
   */
  private static boolean follow(KafkaConsumer<String, String> consumer, long offset)
      throws IOException {
    String subject = null;
    while (true) {
      for (var record : consumer.poll(Duration.ofSeconds(1))) {
        JsonNode event = JSON.readTree(record.value());
        String type = event.path("type").asText().replace("io.sealift.", "");
        boolean isAnswer = event.at("/data/offset").asLong(-1) == offset;
        if (isAnswer) {
          subject = event.path("subject").asText();
        }
        if (isAnswer || event.at("/data/jobId").asText().equals(subject)) {
          System.out.println(type + " " + event.path("data"));
          if (type.matches("job.(refused|succeeded|partially-succeeded|failed|cancelled)")) {
            return type.equals("job.succeeded");
          }
        }
      }
    }
  }

  private static Properties read(Path file) throws IOException {
    Properties properties = new Properties();
    try (var reader = Files.newBufferedReader(file)) {
      properties.load(reader);
    }
    return properties;
  }
}
