package io.sealift.system.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.app.broker.EmbeddedKafka;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.KafkaHealth;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.RecordHandler;
import io.sealift.net.kafka.TopicProvisioner;
import io.sealift.net.kafka.TopicReader;
import io.sealift.net.kafka.Topics;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.system.log.ExpectedErrors;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

@ExpectedErrors({"handler failed on a record", "reader stopped"})
class TopicReaderIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final String AGENTS = Topics.DEFAULT.agents(new RegionId("north"));

  @TempDir Path directory;
  private final List<String> read = new CopyOnWriteArrayList<>();
  private final KafkaHealth health =
      new KafkaHealth(new SimpleMeterRegistry(), SystemRuntime.INSTANCE);
  private EmbeddedKafka kafka;
  private KafkaSettings settings;

  @BeforeEach
  void start() throws Exception {
    kafka = new EmbeddedKafka(directory, 0);
    settings = KafkaSettings.of(kafka.bootstrapServers());
    new TopicProvisioner(settings).provision(List.of(new RegionId("north")), (short) 1);
  }

  @AfterEach
  void stop() {
    kafka.close();
  }

  private void awaitRead(String... records) {
    Awaitility.await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(read).containsExactly(records));
  }

  @Test
  void whatStoodInTheTopicsHasBeenHandledOnceTheReaderHasCaughtUp() throws Exception {
    send(Topics.DEFAULT.directives(), "k", "1");
    try (TopicReader reader =
        TopicReader.fromBeginning(
            settings, List.of(Topics.DEFAULT.directives(), AGENTS), health, this::note)) {
      reader.awaitCaughtUp(TIMEOUT);
      assertThat(read).containsExactly("sealift.directives k=1");

      send(AGENTS, "a", "2");
      awaitRead("sealift.directives k=1", "sealift.agents.north a=2");
    }
  }

  /** Whoever waits for a reader would else wait as long as a broker holds a fetch. */
  @Test
  void aReaderHasCaughtUpWithoutNews() throws Exception {
    send(Topics.DEFAULT.directives(), "k", "1");
    Map<String, String> patient =
        Map.of("fetch.max.wait.ms", "120000", "request.timeout.ms", "180000");
    KafkaSettings holding = new KafkaSettings(kafka.bootstrapServers(), patient);
    try (TopicReader reader =
        TopicReader.fromBeginning(
            holding, List.of(Topics.DEFAULT.directives()), health, this::note)) {
      awaitRead("sealift.directives k=1");

      reader.awaitCaughtUp(TIMEOUT);
    }
  }

  @Test
  void transactionsThatWereAbortedAreNeverHandledAndAreNotWaitedFor() throws Exception {
    try (var producer = new KafkaProducer<String, byte[]>(settings.transactionalProducer("t"))) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(Topics.DEFAULT.journal(), "k", bytes("kept"))).get();
      producer.commitTransaction();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(Topics.DEFAULT.journal(), "k", bytes("aborted"))).get();
      producer.abortTransaction();
    }
    try (TopicReader reader =
        TopicReader.fromBeginning(
            settings, List.of(Topics.DEFAULT.journal()), health, this::note)) {
      reader.awaitCaughtUp(TIMEOUT);
    }

    assertThat(read).containsExactly("sealift.journal k=kept");
  }

  @Test
  void aReaderSinceATimeSkipsWhatIsOlder() throws Exception {
    String topic = "two-partitions";
    long noon = Instant.now().toEpochMilli();
    try (Admin admin = Admin.create(settings.admin());
        var producer = new KafkaProducer<String, byte[]>(settings.producer())) {
      admin.createTopics(List.of(new NewTopic(topic, 2, (short) 1))).all().get();
      producer.send(new ProducerRecord<>(topic, 0, noon - 60_000, "k", bytes("old"))).get();
      producer.send(new ProducerRecord<>(topic, 0, noon, "k", bytes("new"))).get();
      producer.send(new ProducerRecord<>(topic, 1, noon - 60_000, "k", bytes("old"))).get();
    }
    try (TopicReader reader =
        TopicReader.following(
            Optional.of(Instant.ofEpochMilli(noon - 1_000)),
            settings,
            () -> List.of(topic),
            health,
            this::note)) {
      reader.awaitCaughtUp(TIMEOUT);
      assertThat(read).containsExactly("two-partitions k=new");

      send(topic, "k", "later");
      awaitRead("two-partitions k=new", "two-partitions k=later");
    }
  }

  @Test
  void aReaderGoesOnAfterTheBrokerWasAwayAndHandlesNothingTwice() throws Exception {
    send(Topics.DEFAULT.directives(), "k", "1");
    try (TopicReader reader =
        TopicReader.fromBeginning(
            settings, List.of(Topics.DEFAULT.directives()), health, this::note)) {
      reader.awaitCaughtUp(TIMEOUT);
      kafka.close();
      kafka = new EmbeddedKafka(directory, 0);
      send(Topics.DEFAULT.directives(), "k", "2");
      awaitRead("sealift.directives k=1", "sealift.directives k=2");

      assertThat(reader.failure()).isEmpty();
    }
  }

  @Test
  void aHandlersFailureStopsTheReaderLoudly() throws Exception {
    CompletableFuture<RuntimeException> told = new CompletableFuture<>();
    send(Topics.DEFAULT.directives(), "k", "1");
    send(Topics.DEFAULT.directives(), "k", "2");
    RecordHandler broken =
        new RecordHandler() {
          @Override
          public void handle(ConsumerRecord<String, byte[]> record) {
            note(record);
            throw new IllegalStateException("no disk");
          }

          @Override
          public void onFailure(RuntimeException failure) {
            told.complete(failure);
          }
        };
    try (TopicReader reader =
        TopicReader.fromBeginning(settings, List.of(Topics.DEFAULT.directives()), health, broken)) {
      assertThat(told.get(30, TimeUnit.SECONDS)).hasMessage("no disk");
      assertThat(health.problem())
          .hasValueSatisfying(problem -> assertThat(problem).contains("stopped", "no disk"));
      assertThat(reader.failure())
          .hasValueSatisfying(failure -> assertThat(failure).hasMessage("no disk"));
      assertThatThrownBy(() -> reader.awaitCaughtUp(TIMEOUT))
          .isInstanceOf(IllegalStateException.class);
    }
    assertThat(read).containsExactly("sealift.directives k=1");
  }

  @Test
  void aTopicThatIsMadeAnewIsReadFromItsStartAndTheHandlerKnows() throws Exception {
    List<String> lost = new CopyOnWriteArrayList<>();
    RecordHandler handler =
        new RecordHandler() {
          @Override
          public void handle(ConsumerRecord<String, byte[]> record) {
            note(record);
          }

          @Override
          public void onRecordsLost(String topic) {
            lost.add(topic);
          }
        };
    send(Topics.DEFAULT.directives(), "k", "1");
    send(Topics.DEFAULT.directives(), "k", "2");
    try (TopicReader reader =
        TopicReader.fromBeginning(
            settings, List.of(Topics.DEFAULT.directives()), health, handler)) {
      reader.awaitCaughtUp(TIMEOUT);
      new TopicChanges(settings, List.of(new RegionId("north")))
          .makeAnew(Topics.DEFAULT.directives());
      send(Topics.DEFAULT.directives(), "k", "3");
      Awaitility.await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> assertThat(read).endsWith("sealift.directives k=3"));
      assertThat(lost).containsExactly(Topics.DEFAULT.directives());

      // Somebody noticed that the reader, at the same position in another topic, could not notice.
      reader.onTopicRecreated(Topics.DEFAULT.directives());
      Awaitility.await().atMost(TIMEOUT).untilAsserted(() -> assertThat(read).hasSize(4));
      assertThat(read).endsWith("sealift.directives k=3", "sealift.directives k=3");
    }
  }

  @ParameterizedTest(name = "byte {0} of the batch")
  @ValueSource(ints = {TopicDamage.MAGIC, TopicDamage.CHECKSUM})
  void aDamagedBatchIsToldAndTriedAgainAfterLongerAndLongerPauses(int damaged) throws Exception {
    send(Topics.DEFAULT.directives(), "k", "1");
    send(Topics.DEFAULT.directives(), "k", "2");
    kafka.close();
    new TopicDamage(directory).damageLast(Topics.DEFAULT.directives(), damaged);
    kafka = new EmbeddedKafka(directory, 0);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    Logger logger = (Logger) LoggerFactory.getLogger(TopicReader.class);
    logger.addAppender(log);
    try (TopicReader reader =
        TopicReader.fromBeginning(
            settings, List.of(Topics.DEFAULT.directives()), health, this::note)) {
      // Jitter can make a pause shorter than the one before. Only the third or a later one can
      // exceed this limit.
      long limit = Backoff.CONNECTION.delayAfter(3).toMillis();
      Awaitility.await()
          .atMost(TIMEOUT)
          .until(() -> pauses(log).stream().anyMatch(pause -> pause > limit));

      assertThat(pauses(log).subList(0, 2)).allMatch(pause -> pause < limit);
      assertThat(health.problem())
          .hasValueSatisfying(said -> assertThat(said).startsWith("reading sealift.directives: "));
      assertThat(reader.failure()).isEmpty();
    } finally {
      logger.detachAppender(log);
    }
    assertThat(read).containsExactly("sealift.directives k=1");
  }

  private static List<Long> pauses(ListAppender<ILoggingEvent> log) {
    return List.copyOf(log.list).stream()
        .filter(event -> event.getMessage().startsWith("cannot read topics"))
        .flatMap(event -> event.getKeyValuePairs().stream())
        .filter(pair -> pair.key.equals("retryMillis"))
        .map(pair -> (Long) pair.value)
        .toList();
  }

  @Test
  void aTopicThatIsNotThereYetIsWaitedFor() throws Exception {
    RegionId south = new RegionId("south");
    try (TopicReader reader =
        TopicReader.fromBeginning(
            settings, List.of(Topics.DEFAULT.copyTasks(south)), health, this::note)) {
      assertThatThrownBy(() -> reader.awaitCaughtUp(Duration.ofMillis(300)))
          .isInstanceOf(TimeoutException.class);

      new TopicProvisioner(settings).provision(List.of(south), (short) 1);
      send(Topics.DEFAULT.copyTasks(south), "k", "1");

      Awaitility.await().atMost(TIMEOUT).untilAsserted(() -> assertThat(read).hasSize(1));
    }
  }

  private void note(ConsumerRecord<String, byte[]> record) {
    read.add(
        "%s %s=%s"
            .formatted(
                record.topic(), record.key(), new String(record.value(), StandardCharsets.UTF_8)));
  }

  private void send(String topic, String key, String value) throws Exception {
    try (var producer = new KafkaProducer<String, byte[]>(settings.producer())) {
      producer.send(new ProducerRecord<>(topic, key, bytes(value))).get(30, TimeUnit.SECONDS);
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void theJournalIsReadAgainAfterALongAbsence() throws Exception {
    AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
    RecordHandler handler =
        new RecordHandler() {
          @Override
          public void handle(ConsumerRecord<String, byte[]> record) {
            read.add(record.key());
          }

          @Override
          public void onReadRestarted() {
            read.add("again");
          }

          @Override
          public void onEndReached() {
            read.add("end");
          }
        };
    send(Topics.DEFAULT.journal(), "k", "1");
    try (TopicReader reader = TopicReader.ofJournal(settings, health, handler, now::get)) {
      awaitRead("k", "end");

      now.set(Instant.now().plus(Duration.ofHours(13)));

      awaitRead("k", "end", "again", "k", "end");
      assertThat(reader.failure()).isEmpty();
    }
  }
}
