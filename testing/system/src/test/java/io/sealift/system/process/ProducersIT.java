package io.sealift.system.process;

import static io.sealift.testing.Prerequisites.requirePrograms;
import static io.sealift.testing.Prerequisites.requireSoftware;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.message.JobEventMessage;
import io.sealift.runtime.file.Directories;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.cluster.FileTree;
import io.sealift.system.cluster.TopicRecords;
import io.sealift.system.harness.TrialCluster;
import io.sealift.system.installation.PageCommands;
import io.sealift.system.kafka.AsyncApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Kafka producers of accounts, at {@code sealift up}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ProducersIT {
  private static final Path GUIDE = Path.of("../../docs/guides/producers.md");
  private static final String ADMINISTRATOR = "administrator";

  private Path work;
  private TrialCluster cluster;
  private Terminal user;
  private Path disk;

  @BeforeAll
  void start(@TempDir Path directory) {
    work = directory;
    cluster = TrialCluster.open(work.resolve("cluster"), work, "north,south,west");
    user = cluster.terminal();
    disk = DiskImages.write(work.resolve("disk.raw"), 12, 1);
    user.here("image", "import", disk.toString(), "--region=north", "--name=web");
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private TestProducer producer(String account, String... limits) throws IOException {
    if (!account.equals(ADMINISTRATOR)) {
      user.here("account", "create", account);
    }
    Path directory = Files.createTempDirectory(work, account);
    user.here(
        Stream.concat(
                Stream.of("account", "key-create", account, "--kafka", directory.toString()),
                Stream.of(limits))
            .toArray(String[]::new));
    return new TestProducer(directory);
  }

  private KafkaSettings admin() throws IOException {
    return TestProducer.settings(cluster.directory().resolve("kafka.properties"));
  }

  /** Imports a new image, and returns the request for a copy that takes minutes. */
  private String slowCopy(String name) {
    Path file = DiskImages.write(work.resolve(name + ".raw"), 36, name.length());
    user.here("image", "import", file.toString(), "--region=north");
    return "{'version':1,'requestToken':'%s','imageId':'%s','region':'north','targets':[{'region':'south'}],'maxBytesPerSecond':100000}"
        .formatted(name, name);
  }

  private static String cancel(String job) {
    return "{'version':1,'cancel':'%s'}".formatted(job);
  }

  private static String type(JsonNode event) {
    return event.path("type").asText().replace("io.sealift.", "");
  }

  /** Returns the names of the messages, after it has checked each record from this offset on. */
  private Set<String> messagesIn(String topic, int first) throws IOException {
    AsyncApi contract = new AsyncApi();
    Set<String> names = new TreeSet<>();
    for (var record : TopicRecords.read(admin(), topic).records()) {
      if (record.offset() >= first) {
        List<String> fitting = contract.messagesOf(record);
        assertThat(fitting).as(new String(record.value(), UTF_8)).hasSize(1);
        names.addAll(fitting);
      }
    }
    return names;
  }

  @Test
  void theExamplesOfTheGuideCopyAnImage() throws IOException {
    requirePrograms("kcat");
    requireSoftware(
        Shell.exitCode("/usr/bin/python3", "-c", "import confluent_kafka") == 0,
        "confluent-kafka is not installed");
    int first = TopicRecords.read(admin(), Topics.DEFAULT.copyRequests()).records().size();
    Workplace place =
        new Workplace(Files.createDirectory(work.resolve("clone")), cluster.client().environment());
    place.run(PageCommands.of(GUIDE, "Get credentials"));
    for (String folder : List.of("app", "deploy", "docs")) {
      Files.createSymbolicLink(
          place.directory().resolve(folder), Path.of("../..", folder).toRealPath());
    }

    assertThat(place.run("/usr/bin/python3 " + PageCommands.of(GUIDE, "Python").get(0)))
        .containsPattern("south: [1-9]\\d? %")
        .contains("job.succeeded");
    assertThat(place.run(PageCommands.of(GUIDE, "Java").get(0))).contains("job.succeeded");
    assertThat(place.run(String.join("\n", PageCommands.of(GUIDE, "kcat"))))
        .contains(JobEventMessage.PROGRESS_TYPE);

    user.assertExportIsSame("web", "south", disk);
    user.assertExportIsSame("web", "west", disk);
    user.awaitExportIsSame("web-2", "south", disk);
    assertThat(messagesIn(Topics.DEFAULT.copyRequests(), first)).containsExactly("copyRequest");
    assertThat(FileTree.files(place.directory().resolve("producer")))
        .filteredOn(file -> !file.endsWith("request.json"))
        .hasSize(7)
        .allSatisfy(file -> assertThat(Directories.isOpenToOthers(file)).isFalse());
  }

  @Test
  void eachRecordGetsOneAnswerWithItsOffset() throws Exception {
    String request = slowCopy("answered");
    try (TestProducer producer = producer(ADMINISTRATOR)) {
      JsonNode accepted = producer.ask(request);
      String job = accepted.path("subject").asText();
      Predicate<JsonNode> ofJob = event -> event.path("subject").asText().equals(job);
      producer.await(ofJob.and(event -> event.at("/data/percent").asInt() > 0));
      assertThat(producer.ask(request).at("/data/state").asText()).isEqualTo("running");

      producer.ask(cancel(job));
      producer.ask(cancel(job));
      producer.ask(request);

      assertThat(producer.await(ofJob))
          .map(ProducersIT::type)
          .endsWith(
              "target.cancelled",
              "job.cancelled",
              "cancel.accepted",
              "cancel.accepted",
              "job.accepted",
              "target.cancelled",
              "job.cancelled");
      assertThat(messagesIn(Topics.DEFAULT.copyRequests(), accepted.at("/data/offset").asInt()))
          .containsExactly("cancelRequest", "copyRequest");
      for (String bad :
          List.of(
              "",
              "{",
              "null",
              "x".repeat(70_000),
              cancel("no id"),
              "{'version':1,'cancel':null}")) {
        assertThat(producer.ask(bad).at("/data/code").asText()).isEqualTo("INVALID");
      }
      assertThat(
              producer.ask(request.replace("imageId", "image")).at("/data/requestToken").asText())
          .isEqualTo("answered");
      assertThat(producer.ask(request, "wrong").path("data").fieldNames())
          .toIterable()
          .containsOnly("partition", "offset", "code", "reason");
    }
    assertThat(messagesIn(Topics.DEFAULT.unauthenticated(), 0)).containsExactly("requestRefused");
    assertThat(messagesIn(Topics.DEFAULT.jobEvents(), 0))
        .hasSize(7)
        .containsAll(messagesIn(Topics.DEFAULT.jobEvents() + "." + ADMINISTRATOR, 0));
  }

  @Test
  void anotherAccountNeitherSeesNorCancelsAJob() throws Exception {
    try (TestProducer owner = producer(ADMINISTRATOR);
        TestProducer other = producer("admin")) {
      String job = owner.ask(slowCopy("secret")).path("subject").asText();

      assertThat(other.events().toString()).doesNotContain(job, ADMINISTRATOR);
      assertThat(other.ask(cancel(job)).at("/data/code").asText()).isEqualTo("NOT_FOUND");
      for (String topic :
          List.of(
              Topics.DEFAULT.jobEvents(),
              Topics.DEFAULT.jobEvents() + "." + ADMINISTRATOR,
              Topics.DEFAULT.copyRequests(),
              Topics.DEFAULT.deadLetters())) {
        assertThatThrownBy(() -> TopicRecords.read(other.kafka, topic))
            .isInstanceOf(TopicAuthorizationException.class);
      }
      for (String group : List.of("administrator.1", "administrator.invented")) {
        try (var member = new KafkaConsumer<>(other.kafka.consumer("sealift.accounts." + group))) {
          member.subscribe(List.of(Topics.DEFAULT.unauthenticated()));
          assertThatThrownBy(() -> member.poll(ClusterClient.TIMEOUT))
              .isInstanceOf(GroupAuthorizationException.class);
        }
      }
      assertThat(cluster.client().job(job).path("state").asText()).isEqualTo("RUNNING");
      owner.ask(cancel(job));
    }
  }

  @Test
  void aLimitedProducerNeitherCopiesNorSeesOtherImages() throws Exception {
    String inside = slowCopy("inside");
    String outside = slowCopy("outside");
    try (TestProducer limited = producer(ADMINISTRATOR, "--image=inside", "--region=north,south");
        TestProducer other = producer(ADMINISTRATOR)) {
      String foreign = other.ask(outside).path("subject").asText();
      String job = limited.ask(inside).path("subject").asText();
      limited.await(event -> type(event).equals("target.creating"));

      assertThat(limited.events().toString()).doesNotContain(foreign);
      assertThat(limited.ask(outside).at("/data/reason").asText())
          .contains("may only copy inside in north, south");
      assertThat(limited.ask(cancel(foreign)).at("/data/code").asText()).isEqualTo("NOT_FOUND");
      assertThat(other.ask(cancel(job)).at("/data/code").asText()).isEqualTo("FORBIDDEN");
      assertThatThrownBy(() ->
              TopicRecords.read(limited.kafka, Topics.DEFAULT.jobEvents() + "." + ADMINISTRATOR))
          .isInstanceOf(TopicAuthorizationException.class);
      assertThat(type(limited.ask(cancel(job)))).isEqualTo("cancel.accepted");
      other.ask(cancel(foreign));
    }
  }

  @Test
  void theJobOfADisabledProducerFails() throws Exception {
    try (TestProducer producer = producer(ADMINISTRATOR)) {
      String job = producer.ask(slowCopy("stolen")).path("subject").asText();

      user.here("account", "key-disable", ADMINISTRATOR, producer.keyId);

      assertThat(cluster.client().job(job).toString()).contains("RIGHT_WITHDRAWN", producer.keyId);
    }
  }

  @Test
  void aDisabledKeyLosesItsOpenConnections() throws Exception {
    try (TestProducer old = producer("shop");
        var reader = new KafkaConsumer<>(old.kafka.consumer("sealift.accounts.shop.2"))) {
      old.ask("{}");
      reader.subscribe(List.of(Topics.DEFAULT.jobEvents() + ".shop"));
      Awaitility.await()
          .atMost(ClusterClient.TIMEOUT)
          .until(() -> !reader.poll(Duration.ofSeconds(1)).isEmpty());
      assertThat(user.runHere("account", "key-rotate", "shop", old.keyId).err())
          .contains("--kafka DIR");

      user.here(
          "account", "key-rotate", "shop", old.keyId, "--kafka", work.resolve("next").toString());

      assertThatThrownBy(() -> old.ask("{}")).hasCauseInstanceOf(AuthorizationException.class);
      assertThatThrownBy(() -> reader.poll(ClusterClient.TIMEOUT))
          .isInstanceOf(AuthorizationException.class);
      try (TestProducer next = new TestProducer(work.resolve("next"))) {
        assertThat(type(next.ask("{}"))).isEqualTo("job.refused");
      }
      user.here("account", "key-enable", "shop", old.keyId);
      assertThat(old.events()).isNotEmpty();
    }
  }

  @Test
  void aDeletedTopicReturnsAndTheEngineGoesOn() throws Exception {
    try (TestProducer producer = producer("tidy");
        Admin admin = Admin.create(admin().admin())) {
      producer.ask("{}");
      admin.deleteTopics(List.of(Topics.DEFAULT.jobEvents() + ".tidy")).all().get();

      assertThat(type(producer.ask("{}"))).isEqualTo("job.refused");
    }
  }

  @Test
  void aBadCommandCreatesNoKeyAndNoFile() {
    user.here("account", "create", "careful");
    String fresh = work.resolve("fresh").toString();

    for (String arguments :
        List.of(
            "careful --kafka " + work,
            "careful --kafka " + disk + "/below",
            "careful --allow pull --kafka " + fresh,
            "nobody --kafka " + fresh)) {
      assertThat(user.runHere(("account key-create " + arguments).split(" ")).exitCode())
          .as(arguments)
          .isNotZero();
    }

    assertThat(user.here("account", "list", "careful").findValues("accessKeyId")).hasSize(1);
    assertThat(Path.of(fresh)).doesNotExist();
  }

  @Test
  void theBrokerCutsARequestThatCouldFillItsMemory() throws Exception {
    try (TestProducer producer = producer("greedy");
        Admin client = Admin.create(producer.kafka.admin(Duration.ofSeconds(5)))) {
      List<ConfigResource> large =
          List.of(new ConfigResource(ConfigResource.Type.TOPIC, "x".repeat(30_000)));

      assertThatThrownBy(() -> client.describeConfigs(large).all().get())
          .hasCauseInstanceOf(RetriableException.class);
      assertThat(type(producer.ask("{}"))).isEqualTo("job.refused");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"gzip", "snappy", "lz4", "zstd"})
  void theEmbeddedBrokerAcceptsEachCompression(String compression) throws IOException {
    requirePrograms("kcat");
    Path directory = Files.createTempDirectory(work, compression);
    user.here("account", "key-create", ADMINISTRATOR, "--kafka", directory.toString());
    // librdkafka compresses only a record that gets smaller by it.
    String value = compression.repeat(200);

    new Workplace(directory, Map.of())
        .run(
            "echo %s | kcat -F librdkafka.properties -P -t %s -z %s"
                .formatted(value, Topics.DEFAULT.copyRequests(), compression));

    assertThat(TopicRecords.read(admin(), Topics.DEFAULT.copyRequests()).records())
        .anyMatch(record -> new String(record.value(), UTF_8).equals(value));
  }
}
