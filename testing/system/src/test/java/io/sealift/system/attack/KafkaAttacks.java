package io.sealift.system.attack;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.net.kafka.Topics;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.signature.AccessKey;
import io.sealift.security.signature.KafkaRecordSignature;
import io.sealift.system.cluster.ClusterClient;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;

/** Strangers at Kafka's port, and records that ask for what their signer may not have. */
record KafkaAttacks(Scene scene, Properties client) {
  private static final int DAY_AND_MORE = 25 * 3_600;
  private static final TopicPartition EVENTS = new TopicPartition(Topics.DEFAULT.jobEvents(), 0);

  static KafkaAttacks of(Scene scene, Path propertiesFile) throws IOException {
    Properties properties = new Properties();
    try (Reader reader = Files.newBufferedReader(propertiesFile)) {
      properties.load(reader);
    }
    return new KafkaAttacks(scene, properties);
  }

  void byStrangers(Tally tally) throws Exception {
    Awaitility.await("the file's properties")
        .atMost(ClusterClient.TIMEOUT)
        .until(() -> isHeard(client));
    Properties open = new Properties();
    open.put("bootstrap.servers", client.get("bootstrap.servers"));
    tally.attack("without a name", () -> isHeard(open));
    if (client.containsKey("ssl.keystore.location")) {
      Properties unnamed = new Properties();
      unnamed.putAll(client);
      unnamed.keySet().removeIf(name -> name.toString().startsWith("ssl.keystore."));
      tally.attack("with TLS, but without a certificate", () -> isHeard(unnamed));
    }
    String login = client.getProperty("sasl.jaas.config", "");
    for (String part : login.isEmpty() ? List.<String>of() : List.of("username", "password")) {
      Properties wrong = new Properties();
      wrong.putAll(client);
      wrong.put("sasl.jaas.config", login.replaceAll(part + "=\"[^\"]*\"", part + "=\"guessed\""));
      tally.attack("with a wrong " + part, () -> isHeard(wrong));
    }
  }

  private static boolean isHeard(Properties properties) throws InterruptedException {
    Properties impatient = new Properties();
    impatient.putAll(properties);
    impatient.put("request.timeout.ms", "2000");
    impatient.put("default.api.timeout.ms", "3000");
    try (Admin admin = Admin.create(impatient)) {
      return !admin.listTopics().names().get().isEmpty();
    } catch (ExecutionException e) {
      return false;
    }
  }

  /** A request as a record. */
  private record Request(AccessKey signer, String value, String topic, Instant date) {
    ProducerRecord<String, byte[]> signed() {
      byte[] bytes = value.getBytes(UTF_8);
      String time = User.date(date);
      var record = new ProducerRecord<>(Topics.DEFAULT.copyRequests(), 0, "attack", bytes);
      record
          .headers()
          .add(KafkaRecordSignature.ACCESS_KEY_ID, signer.id().getBytes(UTF_8))
          .add(KafkaRecordSignature.DATE, time.getBytes(UTF_8))
          .add(
              KafkaRecordSignature.SIGNATURE,
              KafkaRecordSignature.sign(signer.secret(), topic, signer.id(), time, bytes)
                  .getBytes(UTF_8));
      return record;
    }
  }

  private Request request(AccessKey signer, String token) {
    ObjectNode request = ClusterClient.copy(scene.name("image"), scene.name("region"));
    request.put("version", 1).put("requestToken", token);
    String value =
        ClusterClient.renamed(ClusterClient.withEncrypted(request, scene.name("other"), ""))
            .toString();
    return new Request(signer, value, Topics.DEFAULT.copyRequests(), Instant.now());
  }

  private Map<String, ProducerRecord<String, byte[]>> hostile(String run) throws Exception {
    AccessKey alice = scene.alice.key();
    Map<String, ProducerRecord<String, byte[]>> records = new TreeMap<>();
    records.put("bob", request(scene.bob.key(), run + "bob").signed());
    records.put("viewer", request(scene.viewer.key(), run + "viewer").signed());
    records.put("expired", request(scene.expired(scene.alice).key(), run + "expired").signed());
    for (String allow : List.of("PULL", "PUSH")) {
      User limited = scene.limited(scene.alice, "{'allow':'%s'}".formatted(allow));
      records.put(allow, request(limited.key(), run + allow).signed());
    }
    records.put("thief", request(new AccessKey(alice.id(), "guessed"), run + "thief").signed());
    for (int seconds : new int[] {-DAY_AND_MORE, DAY_AND_MORE}) {
      String name = "time" + seconds;
      Request good = request(alice, run + name);
      records.put(
          name,
          new Request(alice, good.value(), good.topic(), Instant.now().plusSeconds(seconds))
              .signed());
    }
    Request topic = request(alice, run + "topic");
    records.put(
        "topic",
        new Request(alice, topic.value(), Topics.DEFAULT.commands(), topic.date()).signed());
    ProducerRecord<String, byte[]> altered = request(alice, run + "before").signed();
    byte[] other =
        new String(altered.value(), UTF_8).replace(run + "before", run + "altered").getBytes(UTF_8);
    records.put(
        "altered",
        new ProducerRecord<>(altered.topic(), 0, altered.key(), other, altered.headers()));
    records.put(
        "unsigned",
        new ProducerRecord<>(
            altered.topic(),
            0,
            altered.key(),
            request(alice, run + "unsigned").value().getBytes(UTF_8)));
    return records;
  }

  void byRecords(Tally tally) throws Exception {
    scene.cancelJobs(scene.alice);
    AccessKey alice = scene.alice.key();
    String run = UUID.randomUUID().toString().substring(0, 8) + "-";
    Map<String, ProducerRecord<String, byte[]>> records = hostile(run);
    ProducerRecord<String, byte[]> good = request(alice, run + "zgood").signed();
    try (KafkaConsumer<String, byte[]> events = events();
        KafkaProducer<String, byte[]> producer =
            new KafkaProducer<>(client, new StringSerializer(), new ByteArraySerializer())) {
      for (ProducerRecord<String, byte[]> record : records.values()) {
        producer.send(record).get();
      }
      producer.send(good).get();
      producer.send(good).get();
      producer.send(request(alice, run + "zlast").signed()).get();
      Map<String, Set<String>> accepted = new TreeMap<>();
      Set<String> decided = new HashSet<>();
      Awaitility.await()
          .atMost(ClusterClient.TIMEOUT)
          .until(() -> {
            for (ConsumerRecord<String, byte[]> event : events.poll(Duration.ofMillis(200))) {
              JsonNode json = StrictJson.mapper().readTree(event.value());
              String token = json.path("data").path("requestToken").asText();
              decided.add(token);
              if (json.path("type").asText().equals("io.sealift.job.accepted")) {
                accepted
                    .computeIfAbsent(token, t -> new HashSet<>())
                    .add(json.path("subject").asText());
              }
            }
            return decided.contains(run + "zlast");
          });
      tally.control("Alice's request", () -> accepted.containsKey(run + "zgood"));
      tally.attack(
          "a repeated request", () -> accepted.getOrDefault(run + "zgood", Set.of()).size() != 1);
      for (String name : records.keySet()) {
        tally.attack("a request by " + name, () -> accepted.containsKey(run + name));
      }
    }
  }

  /** The job events from now on. */
  private KafkaConsumer<String, byte[]> events() {
    Properties reader = new Properties();
    reader.putAll(client);
    reader.put("isolation.level", "read_committed");
    KafkaConsumer<String, byte[]> consumer =
        new KafkaConsumer<>(reader, new StringDeserializer(), new ByteArrayDeserializer());
    consumer.assign(List.of(EVENTS));
    consumer.seekToEnd(List.of(EVENTS));
    var _ = consumer.position(EVENTS);
    return consumer;
  }
}
