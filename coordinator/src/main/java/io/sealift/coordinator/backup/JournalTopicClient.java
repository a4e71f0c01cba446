package io.sealift.coordinator.backup;

import io.sealift.coordinator.account.SecretSealer;
import io.sealift.coordinator.engine.KafkaClients;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.EngineClaim;
import io.sealift.model.Causes;
import io.sealift.model.EngineGeneration;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.ClusterProvisioner;
import io.sealift.net.kafka.StalledFetchDetector;
import io.sealift.runtime.schedule.RoleRuntime;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * Reads, inspects and recreates the journal's Kafka topic, for backups and restores. Thread-safe.
 */
public record JournalTopicClient(KafkaClients kafka, RoleRuntime runtime) {

  private static final Duration POLL_TIMEOUT = Duration.ofMillis(200);
  private static final long STALL_TIMEOUT_NANOS = Duration.ofMinutes(1).toNanos();

  // A read of the journal that ends within this time cannot miss records through log compaction. It
  // is half of the topic's min.compaction.lag.ms.
  private static final long MAX_SAFE_READ_NANOS = Duration.ofSeconds(30).toNanos();

  // How long to wait for stopped coordinators to leave their consumer group, which takes one
  // session timeout.
  private static final Duration COORDINATOR_STOP_TIMEOUT = Duration.ofSeconds(10);

  /**
   * The offsets of the committed records.
   *
   * @param topicId changes when the topic is created again
   * @param first 0, unless records were lost
   */
  public record OffsetRange(String topicId, long first, long end) {}

  private interface Sink {
    void accept(String key, byte @Nullable [] value, Headers headers) throws IOException;
  }

  /**
   * Returns the journal's offset range, or empty if the topic does not exist.
   *
   * @throws IOException if Kafka refuses or does not answer
   */
  public Optional<OffsetRange> offsetRange() throws IOException, InterruptedException {
    try (var consumer = kafka.consumer(kafka.settings().consumer())) {
      String id = kafka.topicId(kafka.topics().journal());
      long first = consumer.beginningOffsets(List.of(partition())).getOrDefault(partition(), 0L);
      return Optional.of(new OffsetRange(id, first, endOffset(consumer)));
    } catch (UnknownTopicOrPartitionException e) {
      return Optional.empty();
    } catch (KafkaException e) {
      throw toIoException("read", e);
    }
  }

  /**
   * Writes a consistent point-in-time copy of the journal to {@code output}, while the cluster
   * keeps running.
   *
   * @param minGeneration the newest engine generation that a coordinator has seen; a journal with
   *     an older one has lost records
   * @param sealer the keys that the backup includes; they must decrypt the journal's access key
   *     secrets
   * @return the number of records
   * @throws IOException also if the journal is empty or has lost records; the output is useless
   *     then
   */
  public long backUp(OutputStream output, EngineGeneration minGeneration, SecretSealer sealer)
      throws IOException {
    CompactingBackupWriter writer = new CompactingBackupWriter(new JournalBackupWriter(output));
    JournalSummary summary = new JournalSummary();
    read((key, value, headers) -> {
      writer.write(key, value, headers);
      if (key.equals(EngineClaim.KEY) || key.startsWith(Account.KIND)) {
        summary.read(key, value, headers, (validKey, entity) -> {});
      }
    });
    if (summary.generation().equals(EngineGeneration.NONE)
        || summary.generation().compareTo(minGeneration) < 0) {
      throw new IOException("the journal is empty or has lost records: run sealift restore FILE");
    }
    if (!summary.canDecryptWith(sealer)) {
      throw new IOException(
          "secrets.key cannot decrypt the journal's access keys: run sealift restore FILE");
    }
    return writer.end();
  }

  /** Reads the whole journal. The topic must exist and begin at offset 0. */
  public JournalSummary summary() throws IOException {
    JournalSummary summary = new JournalSummary();
    read((key, value, headers) -> summary.read(key, value, headers, (validKey, entity) -> {}));
    return summary;
  }

  /**
   * Whether a coordinator owns the engine or is a standby. Waits up to 10 s for stopped ones to
   * leave.
   */
  public boolean hasCoordinators() throws IOException, InterruptedException {
    try {
      return !kafka.awaitEmptyGroup(kafka.topics().engineGroup(), COORDINATOR_STOP_TIMEOUT);
    } catch (KafkaException e) {
      throw toIoException("restore", e);
    }
  }

  /**
   * Deletes the journal and creates an empty one. Also creates all missing topics and access rules,
   * as a new Kafka needs them. This needs the rights to delete and create topics. On a dedicated
   * Kafka, it needs a super user.
   *
   * @param regionsWithAcls those of {@code regions} that get their Kafka ACLs immediately
   */
  public void recreate(
      Collection<RegionId> regions, Collection<RegionId> regionsWithAcls, short replicationFactor)
      throws IOException, InterruptedException {
    ClusterProvisioner provisioner = new ClusterProvisioner(kafka.settings());
    try {
      var _ = provisioner.deleteJournal();
      provisioner.provision(
          provisioner.requirements(regions, List.of(), replicationFactor), regionsWithAcls);
    } catch (IOException e) {
      if (e.getCause() instanceof AuthorizationException authorizationError) {
        throw toIoException("create", authorizationError);
      }
      // Ignore a failure to create ACLs if the brokers have no authorizer.
      if (!(e.getCause() instanceof SecurityDisabledException)) {
        throw e;
      }
    }
  }

  IOException toIoException(String verb, KafkaException cause) {
    // If Kafka has fenced the restore's producer, a coordinator is running. The earlier check can
    // miss a coordinator that had not connected yet.
    if (Causes.hasAny(cause, ProducerFencedException.class, InvalidProducerEpochException.class)) {
      return new IOException(
          "a coordinator is running: stop all coordinators, and run this command again", cause);
    }
    String reason =
        cause instanceof TimeoutException
            ? "Kafka at %s does not answer; start it, and run this command again"
                .formatted(kafka.settings().bootstrapServers())
            : cause instanceof AuthorizationException
                ? "Kafka refuses; with --admin-config, name a super user or one with all rights on "
                    + kafka.topics()
                    + "*"
                : cause.getMessage();
    return new IOException("cannot %s the journal: %s".formatted(verb, reason), cause);
  }

  private void read(Sink sink) throws IOException {
    try (var consumer = kafka.consumer(kafka.settings().consumer())) {
      copy(consumer, sink);
    } catch (KafkaException e) {
      throw toIoException("read", e);
    }
  }

  private void copy(Consumer<String, byte[]> consumer, Sink sink) throws IOException {
    consumer.assign(List.of(partition()));
    consumer.seek(partition(), 0);
    // Compaction may remove a record one minute after a newer record with the same key was written.
    // If reading takes that long, the newer record may lie beyond the end offset. So keep reading
    // to the new end offset until one pass is fast enough.
    long passStartedAt = runtime.nanoTime();
    copyUntil(endOffset(consumer), consumer, sink);
    while (runtime.nanoTime() - passStartedAt > MAX_SAFE_READ_NANOS) {
      passStartedAt = runtime.nanoTime();
      copyUntil(endOffset(consumer), consumer, sink);
    }
  }

  /** Returns the journal's committed end offset, which never falls inside a transaction. */
  private long endOffset(Consumer<String, byte[]> consumer) {
    return consumer.endOffsets(List.of(partition())).getOrDefault(partition(), 0L);
  }

  private void copyUntil(long end, Consumer<String, byte[]> consumer, Sink sink)
      throws IOException {
    StalledFetchDetector stallDetector = new StalledFetchDetector();
    long lastProgressAt = runtime.nanoTime();
    long position = consumer.position(partition());
    while (position < end) {
      for (ConsumerRecord<String, byte[]> record : stallDetector.poll(consumer, POLL_TIMEOUT)) {
        if (record.offset() < end) {
          sink.accept(record.key(), record.value(), record.headers());
        }
      }
      if (consumer.position(partition()) > position) {
        lastProgressAt = runtime.nanoTime();
        position = consumer.position(partition());
      } else if (runtime.nanoTime() - lastProgressAt > STALL_TIMEOUT_NANOS) {
        throw new IOException("cannot read the journal: Kafka does not answer");
      }
    }
    consumer.seek(partition(), end);
  }

  private TopicPartition partition() {
    return new TopicPartition(kafka.topics().journal(), 0);
  }
}
