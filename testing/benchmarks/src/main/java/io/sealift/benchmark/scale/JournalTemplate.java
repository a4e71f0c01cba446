package io.sealift.benchmark.scale;

import io.sealift.benchmark.product.BenchCluster;
import io.sealift.coordinator.state.AcceptedRequest;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.Image;
import io.sealift.net.kafka.AdminFutures;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.StandaloneConsumer;
import io.sealift.net.kafka.Topics;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/**
 * The journal records of a few images, as a cluster has written them. Copies of them, with other
 * ids, digests and times, fill a journal. Records that the engine removes after some time are left
 * out.
 */
final class JournalTemplate {
  private static final TopicPartition JOURNAL = new TopicPartition(Topics.DEFAULT.journal(), 0);
  private static final Duration POLL = Duration.ofMillis(200);
  private static final List<String> TEMPORARY =
      List.of(CommandOutcome.KIND, AcceptedRequest.KIND, AgentTask.KIND);

  /** The prefixes of digests and of the ids of jobs, images and snapshots. Also times. */
  private static final Pattern VARIABLE =
      Pattern.compile(
          "\\b[jms]-(?=[a-z0-9]{20}\\b)|\\bsld?1-(?=[0-9a-f]{64})|\\b(20\\d\\d-\\d\\d-\\d\\dT[0-9:.]+Z)");

  private static final int TIME = 1;

  /** The images of an account need different names. An id in the name changes with each copy. */
  private static final String VARIABLE_NAME = "image-m-" + "0".repeat(20);

  /** Each copy replaces this many characters after a prefix. */
  private static final int DIGITS = 2 * Integer.BYTES;

  /**
   * An odd multiplier, so that all copies get different ids. Real ids are random, and ids in order
   * would be faster to index.
   */
  private static final int SHUFFLE = 0x9E3779B1;

  /**
   * The copies are written in transactions, like all real records. A coordinator shows records only
   * after their commit marker. Without markers, it would apply the whole journal at its first
   * decision, while requests wait.
   */
  private static final int COPIES_PER_TRANSACTION = 1_000;

  private final List<ConsumerRecord<String, byte[]>> records;

  private JournalTemplate(List<ConsumerRecord<String, byte[]>> records) {
    this.records = List.copyOf(records);
  }

  /** Reads the current records of all images and their jobs. */
  static JournalTemplate read(KafkaSettings kafka) {
    Map<String, ConsumerRecord<String, byte[]>> last = new LinkedHashMap<>();
    try (StandaloneConsumer consumer = new StandaloneConsumer(kafka.consumer())) {
      consumer.assign(List.of(JOURNAL));
      consumer.seekToBeginning(List.of(JOURNAL));
      long end = consumer.endOffsets(List.of(JOURNAL)).getOrDefault(JOURNAL, 0L);
      while (consumer.position(JOURNAL) < end) {
        for (ConsumerRecord<String, byte[]> record : consumer.poll(POLL)) {
          last.remove(record.key());
          last.put(record.key(), record);
        }
      }
    }
    return new JournalTemplate(
        last.values().stream()
            .filter(record -> record.value() != null)
            .filter(record -> VARIABLE.matcher(record.key()).find())
            .filter(record -> TEMPORARY.stream().noneMatch(record.key()::startsWith))
            .toList());
  }

  private int images() {
    return (int) records.stream().filter(record -> record.key().startsWith(Image.KIND)).count();
  }

  /** Appends copies to the journal until there are this many more images. */
  void fill(KafkaSettings kafka, int images) throws IOException, InterruptedException {
    postponeCompaction(kafka);
    Map<String, Object> properties = kafka.transactionalProducer("sealift-bench-fill");
    properties.put(ProducerConfig.LINGER_MS_CONFIG, 20);
    properties.put(ProducerConfig.BATCH_SIZE_CONFIG, 1 << 20);
    // Otherwise a busy broker can get the second batch of a transaction first, and logs an error.
    properties.put(ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION, 1);
    List<TextTemplate> keys =
        records.stream().map(record -> new TextTemplate(record.key())).toList();
    List<TextTemplate> values =
        records.stream()
            .map(record -> new String(record.value(), StandardCharsets.UTF_8))
            .map(json -> new TextTemplate(json.replace(BenchCluster.IMAGE_NAME, VARIABLE_NAME)))
            .toList();
    AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
    int copies = images / images();
    try (KafkaProducer<String, byte[]> producer = new KafkaProducer<>(properties)) {
      producer.initTransactions();
      producer.beginTransaction();
      for (int copy = 0; copy < copies && failure.get() == null; copy++) {
        if (copy > 0 && copy % COPIES_PER_TRANSACTION == 0) {
          producer.commitTransaction();
          producer.beginTransaction();
        }
        Duration age = Duration.ofSeconds(copies - copy);
        for (int i = 0; i < records.size(); i++) {
          Future<RecordMetadata> _ =
              producer.send(
                  new ProducerRecord<>(
                      Topics.DEFAULT.journal(),
                      0,
                      keys.get(i).copy(copy, age),
                      values.get(i).copy(copy, age).getBytes(StandardCharsets.UTF_8),
                      records.get(i).headers()),
                  (sent, problem) -> failure.compareAndSet(null, problem));
        }
      }
      producer.commitTransaction();
    }
    if (failure.get() != null) {
      throw new IOException("cannot fill the journal", failure.get());
    }
  }

  /**
   * Each key is written once, as in a journal that was compacted over time. The broker would
   * compact it all at once, and use one core for that during the measurements.
   */
  private static void postponeCompaction(KafkaSettings kafka) throws InterruptedException {
    ConfigEntry lag =
        new ConfigEntry(
            TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG, Long.toString(Duration.ofDays(1).toMillis()));
    try (Admin admin = Admin.create(kafka.admin())) {
      AdminFutures.await(
          admin
              .incrementalAlterConfigs(
                  Map.of(
                      new ConfigResource(ConfigResource.Type.TOPIC, Topics.DEFAULT.journal()),
                      List.of(new AlterConfigOp(lag, AlterConfigOp.OpType.SET))))
              .all());
    }
  }

  /** A text with ids and times that can be replaced. */
  private static final class TextTemplate {
    private final List<String> fixed = new ArrayList<>();

    /** The time after each fixed part; empty where an id starts instead. */
    private final List<Optional<Instant>> variable = new ArrayList<>();

    TextTemplate(String text) {
      Matcher matcher = VARIABLE.matcher(text);
      int end = 0;
      while (matcher.find()) {
        boolean isTime = matcher.group(TIME) != null;
        fixed.add(text.substring(end, isTime ? matcher.start() : matcher.end()));
        variable.add(isTime ? Optional.of(Instant.parse(matcher.group())) : Optional.empty());
        end = matcher.end() + (isTime ? 0 : DIGITS);
      }
      fixed.add(text.substring(end));
    }

    String copy(int number, Duration age) {
      String digits = HexFormat.of().toHexDigits(number * SHUFFLE);
      StringBuilder text = new StringBuilder();
      for (int i = 0; i < variable.size(); i++) {
        text.append(fixed.get(i));
        text.append(variable.get(i).map(time -> time.minus(age).toString()).orElse(digits));
      }
      return text.append(fixed.get(variable.size())).toString();
    }
  }
}
