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
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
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
  private static final TopicPartition JOURNAL = new TopicPartition(Topics.JOURNAL, 0);

  // The default limit of Kafka brokers.
  private static final int PATIENCE_MILLIS = (int) Duration.ofMinutes(15).toMillis();

  /**
   * Writes the whole state of the file, or nothing.
   *
   * @throws IOException if the file is incomplete or unusable for this version, the journal is not
   *     empty, or Kafka refuses
   */
  public long read(Path file) throws IOException {
    requireUsable(file);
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
      long result =
          BackupReader.read(
              file,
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

    BackupFormat format = new BackupFormat(file);
    BackupReader.read(file, format::inspect);
    // Only after the digest: a damaged record would look like one of another version.
    format.requireUsable();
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
