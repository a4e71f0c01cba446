package io.sealift.coordinator.backup;

import io.sealift.kafka.KafkaSettings;
import io.sealift.kafka.LoneConsumer;
import io.sealift.kafka.Topics;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Writes a backup to an empty journal, in one transaction. Otherwise, after a failure, half of a
 * journal would look like a complete one. The restore uses the engine's transactional id, so it
 * cannot run at the same time as a coordinator that decides.
 */
public record JournalRestore(KafkaSettings settings) {
  /** The line for the user after a restore that {@link Result#needsRebuild}. */
  public static final String REBUILD_ADVICE =
      "the backup has an older format, so all images are shown as lost. Do not delete them."
          + " When the cluster runs, get them back with: sealift rebuild --account ACCOUNT";

  private static final TopicPartition JOURNAL = new TopicPartition(Topics.JOURNAL, 0);

  // The default limit of Kafka brokers.
  private static final int PATIENCE_MILLIS = (int) Duration.ofMinutes(15).toMillis();

  /**
   * A finished restore.
   *
   * @param records the number of records that were written
   * @param needsRebuild whether all images are lost until the catalogue is rebuilt
   */
  public record Result(long records, boolean needsRebuild) {}

  /**
   * Writes the whole state of the file, or nothing.
   *
   * @throws IOException if the file is incomplete or unusable for this version, the journal is not
   *     empty, or Kafka refuses
   */
  public Result read(Path file) throws IOException {
    BackupFormat format = check(file);
    // Checks before the restore takes the role of a running coordinator, and again after that, when
    // no other process can write.
    requireEmpty();
    Map<String, Object> properties =
        settings.transactionalProducer(Topics.JOURNAL_TRANSACTIONAL_ID);
    properties.put(ProducerConfig.TRANSACTION_TIMEOUT_CONFIG, PATIENCE_MILLIS);
    try (KafkaProducer<String, byte @Nullable []> producer = new KafkaProducer<>(properties)) {
      producer.initTransactions();
      requireEmpty();
      producer.beginTransaction();
      // If the file was altered in the meantime, this fails and the transaction is never committed.
      Result result =
          copy(
              file,
              format,
              record -> {
                // If a send fails, the commit fails with the reason.
                Future<RecordMetadata> unused = producer.send(record);
              });
      producer.commitTransaction();
      return result;
    } catch (KafkaException e) {
      throw new IOException("cannot restore the journal: " + e.getMessage(), e);
    }
  }

  /**
   * Reads the file as a restore does, but needs no Kafka.
   *
   * @throws IOException if the file is incomplete or unusable for this version
   */
  public static void requireUsable(Path file) throws IOException {
    check(file);
  }

  static BackupFormat check(Path file) throws IOException {
    BackupFormat format = new BackupFormat(file);
    BackupReader.read(file, format::inspect);
    // Only after the digest: a damaged record would look like one of another version.
    format.requireUsable();
    return format;
  }

  static Result copy(
      Path file, BackupFormat format, Consumer<ProducerRecord<String, byte @Nullable []>> journal)
      throws IOException {
    AtomicLong written = new AtomicLong();
    BackupReader.read(
        file,
        record ->
            format.convert(record).ifPresent(journal.andThen(sent -> written.incrementAndGet())));
    return new Result(written.get(), format.isOlder());
  }

  private void requireEmpty() throws IOException {
    Map<String, Object> reading = settings.consumer();
    // Records of unfinished transactions count too, because they occupy the first offsets.
    reading.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_uncommitted");
    try (LoneConsumer consumer = new LoneConsumer(reading)) {
      if (consumer.endOffsets(List.of(JOURNAL)).getOrDefault(JOURNAL, 0L) > 0) {
        throw new IOException(
            "the journal is not empty: stop all coordinators, then recreate it with sealift init"
                + " kafka --delete-journal");
      }
    }
  }
}
