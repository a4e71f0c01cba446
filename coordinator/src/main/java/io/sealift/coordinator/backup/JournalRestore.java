package io.sealift.coordinator.backup;

import io.sealift.coordinator.decision.region.PostRestoreRecords;
import io.sealift.coordinator.engine.JournalCodec;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.EngineClaim;
import io.sealift.coordinator.state.Entity;
import io.sealift.model.EngineGeneration;
import io.sealift.net.kafka.Topics;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * Writes a backup and the {@link PostRestoreRecords} to an empty journal. It uses a single
 * transaction, so that a failure cannot leave a partial journal that looks complete. The restore
 * uses the engine's transactional id, so no coordinator can decide meanwhile. Confined to one
 * thread.
 */
public final class JournalRestore {
  // The longest transaction timeout that Kafka brokers allow by default.
  private static final int TRANSACTION_TIMEOUT_MILLIS = (int) Duration.ofMinutes(15).toMillis();

  private final String name;
  private final Source source;
  private final PostRestoreRecords restoreRecords = new PostRestoreRecords();
  private final JournalSummary summary;

  /**
   * Opens a stream over a backup written by {@link JournalTopicClient#backUp}. A restore opens the
   * stream several times.
   */
  @FunctionalInterface
  public interface Source {
    InputStream open() throws IOException;
  }

  /**
   * Reads the whole backup. This needs no Kafka.
   *
   * @param name names the backup in messages
   * @throws IOException if the backup is incomplete, or this version cannot use it
   */
  public JournalRestore(String name, Source source) throws IOException {
    this.name = name;
    this.source = source;
    this.summary = read(restoreRecords::read, record -> {});
    // Report unreadable records only after the file's checksum is verified. Otherwise damage would
    // be mistaken for data from another Sealift release.
    Optional<String> unreadable = summary.unreadable();
    if (unreadable.isPresent()) {
      throw new IOException(
          "%s: cannot read %s: restore the file with the version of Sealift that wrote the journal"
              .formatted(name, unreadable.get()));
    }
  }

  public JournalSummary summary() {
    return summary;
  }

  /**
   * Restores the backup's state to the journal atomically.
   *
   * @param seenGeneration the newest generation that the coordinator of this machine has seen
   * @param administratorKey the only access key that works after the restore
   * @throws IOException if the journal is not empty, or Kafka refuses
   */
  public void writeTo(
      JournalTopicClient journal,
      EngineGeneration seenGeneration,
      Account.StoredAccessKey administratorKey,
      Instant now)
      throws IOException {
    Topics topics = journal.kafka().topics();
    Map<String, Object> properties =
        journal.kafka().settings().transactionalProducer(topics.journalTransactionalId());
    properties.put(ProducerConfig.TRANSACTION_TIMEOUT_CONFIG, TRANSACTION_TIMEOUT_MILLIS);
    try (var producer = journal.kafka().producer(properties)) {
      // Initialising also aborts any transaction left open by an interrupted restore.
      producer.initTransactions();
      if (!journal.summary().generation().equals(EngineGeneration.NONE)) {
        throw new IOException(
            "another process has written to the journal: stop all coordinators, and run this"
                + " command again");
      }
      producer.beginTransaction();
      copy(
          seenGeneration,
          administratorKey,
          now,
          record -> {
            // A backup names no topic, so it can be restored under any prefix.
            var copy =
                new ProducerRecord<>(
                    topics.journal(), 0, record.key(), record.value(), record.headers());
            // If a send fails, the commit fails with the reason.
            var _ = producer.send(copy);
          });
      producer.commitTransaction();
    } catch (KafkaException e) {
      throw journal.toIoException("restore", e);
    }
  }

  void copy(
      EngineGeneration seenGeneration,
      Account.StoredAccessKey administratorKey,
      Instant now,
      Consumer<ProducerRecord<String, byte @Nullable []>> sink)
      throws IOException {
    read((key, entity) -> {}, sink);
    // Choose a generation above any that another coordinator may have seen, or that coordinator
    // would refuse the journal. The current epoch second is high enough, because generations grow
    // by less than one per second.
    long maxGeneration = Math.max(summary.generation().number(), seenGeneration.number());
    EngineGeneration generation =
        new EngineGeneration(Math.max(maxGeneration, now.getEpochSecond())).next();
    Map<String, Optional<Entity>> records = new LinkedHashMap<>();
    records.put(EngineClaim.KEY, Optional.of(new EngineClaim(generation, "restore", now)));
    records.putAll(restoreRecords.records(administratorKey, now));
    records.forEach((key, entity) -> {
      ProducerRecord<String, byte @Nullable []> record =
          new ProducerRecord<>(
              Topics.DEFAULT.journal(), 0, key, entity.map(JournalCodec::encode).orElse(null));
      record.headers().add(JournalCodec.GENERATION_HEADER, JournalCodec.encode(generation));
      sink.accept(record);
    });
  }

  /**
   * Reads the backup, and passes its valid records to both consumers. Drops records written by a
   * fenced former owner of the engine, because they could look valid after Kafka's log compaction.
   */
  private JournalSummary read(
      BiConsumer<String, Optional<Entity>> entitySink,
      Consumer<ProducerRecord<String, byte @Nullable []>> recordSink)
      throws IOException {
    JournalSummary result = new JournalSummary();
    try (InputStream input = source.open()) {
      JournalBackupReader.read(
          name,
          input,
          record ->
              result.read(
                  record.key(),
                  record.value(),
                  record.headers(),
                  entitySink.andThen((key, entity) -> recordSink.accept(record))));
    }
    return result;
  }
}
