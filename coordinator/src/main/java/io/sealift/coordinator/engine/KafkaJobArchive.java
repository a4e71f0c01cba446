package io.sealift.coordinator.engine;

import io.sealift.coordinator.query.JobArchive;
import io.sealift.coordinator.query.PageRequest;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.cluster.ArchivedJobOrOperation;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.net.kafka.RecordHandler;
import io.sealift.net.kafka.TopicClients;
import io.sealift.net.kafka.TopicSubscription;
import io.sealift.net.server.FairShareLimiter;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.runtime.schedule.Time;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the archive. It remembers only the offset of each record, in about 200 bytes, and reads a
 * record when a user asks for it.
 */
public final class KafkaJobArchive implements JobArchive, AutoCloseable {
  /** Marks the successful job of a replication rule, so that indexing need not decode records. */
  static final String RULE_JOB_HEADER = "rule-job";

  private static final Logger LOGGER = LoggerFactory.getLogger(KafkaJobArchive.class);

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_JOBS = 100;

  /**
   * The size of one Kafka fetch, enough for about 30 archived jobs. The jobs of one request are
   * often adjacent in the topic.
   */
  private static final int FETCH_BYTES = 64 << 10;

  /**
   * The maximum number of concurrent archive reads, of which one account may use two. Further reads
   * are refused, because they would block the API's threads.
   */
  private static final int MAX_READERS = 4;

  private final TopicPartition partition;
  private final JsonMessageCodec<ArchivedJobOrOperation> codec =
      JsonMessageCodec.lenient(ArchivedJobOrOperation.class);
  private final KafkaClients kafka;
  private final Time clock;
  private final TopicSubscription subscription;
  private final FairShareLimiter<AccountId> readers = new FairShareLimiter<>(MAX_READERS);

  /**
   * The Kafka offsets of archived records, by kind (job or operation) and account. Synchronize on
   * this map for any access to it or its values.
   */
  private final Map<String, ArchiveOffsetIndex> indexes = new HashMap<>();

  public KafkaJobArchive(KafkaClients kafka, TopicClients topics, Time clock) {
    this.kafka = kafka;
    this.partition = new TopicPartition(kafka.topics().archive(), 0);
    this.clock = clock;
    this.subscription = topics.read(partition.topic(), new OffsetIndexer());
  }

  private final class OffsetIndexer implements RecordHandler {
    @Override
    public void handle(ConsumerRecord<String, byte[]> record) {
      int prefixEnd = record.key().lastIndexOf('/') + 1;
      String id = record.key().substring(prefixEnd);
      synchronized (indexes) {
        indexes
            .computeIfAbsent(
                record.key().substring(0, prefixEnd), prefix -> new ArchiveOffsetIndex())
            .put(id, record.offset(), record.headers().lastHeader(RULE_JOB_HEADER) != null);
      }
    }

    @Override
    public void onRecordsLost(String topic) {
      synchronized (indexes) {
        indexes.clear();
      }
    }
  }

  /**
   * Tells the archive's reader that a Kafka topic was deleted and created again. Has an effect only
   * for the archive topic.
   */
  public void onTopicRecreated(String topic) {
    subscription.onTopicRecreated(topic);
  }

  @Override
  public Optional<ArchivedJobOrOperation> find(String kind, AccountId account, CopyJobId id) {
    requireCaughtUp();
    Optional<Long> offset;
    synchronized (indexes) {
      offset = indexOf(kind, account).find(id.value());
    }
    return offset.flatMap(
        recordOffset -> read(account, List.of(recordOffset)).stream().findFirst());
  }

  @Override
  public PageRequest.Slice<ArchivedJobOrOperation> jobs(AccountId account, PageRequest page) {
    requireCaughtUp();
    int max = Math.min(page.limit().orElse(MAX_JOBS), MAX_JOBS);
    int total;
    List<Long> offsets;
    synchronized (indexes) {
      ArchiveOffsetIndex index = indexOf(CopyJob.KIND, account);
      total = index.size();
      offsets = index.newestFirst(page.offset().orElse(0), max);
    }
    return new PageRequest.Slice<>(read(account, offsets), total);
  }

  @Override
  public Optional<String> truncationNotice(AccountId account) {
    synchronized (indexes) {
      return indexOf(CopyJob.KIND, account).truncationNotice();
    }
  }

  private ArchiveOffsetIndex indexOf(String kind, AccountId account) {
    return indexes.getOrDefault(kind + account + "/", new ArchiveOffsetIndex());
  }

  private void requireCaughtUp() {
    try {
      subscription.awaitCaughtUp(Duration.ZERO);
    } catch (TimeoutException e) {
      throw unavailable();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw unavailable();
    }
  }

  private static RefusedException unavailable() {
    return RefusedException.unavailable("", "the archive cannot be read now; try again");
  }

  private List<ArchivedJobOrOperation> read(AccountId account, List<Long> offsets) {
    if (offsets.isEmpty()) {
      return List.of();
    }
    if (!readers.tryAcquire(account)) {
      throw unavailable();
    }
    Map<String, Object> properties = kafka.settings().consumer();
    properties.put(ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG, FETCH_BYTES);
    try (var consumer = kafka.consumer(properties)) {
      consumer.assign(List.of(partition));
      Map<Long, ArchivedJobOrOperation> byOffset = read(consumer, new TreeSet<>(offsets));
      return offsets.stream().flatMap(offset -> Stream.ofNullable(byOffset.get(offset))).toList();
    } catch (KafkaException e) {
      LOGGER.atWarn().addKeyValue("reason", e.toString()).log("cannot read the archive");
      throw unavailable();
    } finally {
      readers.release(account);
    }
  }

  /** Returns the records at these offsets, without those that Kafka has deleted. */
  private Map<Long, ArchivedJobOrOperation> read(
      Consumer<String, byte[]> consumer, NavigableSet<Long> remainingOffsets) {
    Map<Long, ArchivedJobOrOperation> byOffset = new HashMap<>();
    long deadline = clock.nanoTime() + TIMEOUT.toNanos();
    while (!remainingOffsets.isEmpty()) {
      consumer.seek(partition, remainingOffsets.first());
      List<ConsumerRecord<String, byte[]>> records = consumer.poll(TIMEOUT).records(partition);
      if (records.isEmpty() || clock.nanoTime() - deadline > 0) {
        throw unavailable();
      }
      for (ConsumerRecord<String, byte[]> record : records) {
        if (remainingOffsets.contains(record.offset())) {
          decode(record).ifPresent(archived -> byOffset.put(record.offset(), archived));
        }
      }
      remainingOffsets.headSet(records.getLast().offset(), true).clear();
    }
    return byOffset;
  }

  private Optional<ArchivedJobOrOperation> decode(ConsumerRecord<String, byte[]> record) {
    try {
      return Optional.of(codec.decode(record.value()));
    } catch (MessageFormatException e) {
      if (e.newerReleaseCause().isPresent()) {
        throw RefusedException.conflict(
            "", "for this part of the archive, the head office " + e.getMessage());
      }
      LOGGER
          .atWarn()
          .addKeyValue("offset", record.offset())
          .addKeyValue("reason", e.getMessage())
          .log("unreadable record in the archive skipped");
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    subscription.close();
  }
}
