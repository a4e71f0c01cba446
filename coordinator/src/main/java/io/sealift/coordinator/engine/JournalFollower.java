package io.sealift.coordinator.engine;

import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.JournalRevision;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.EngineGeneration;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.RecordHandler;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.runtime.schedule.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Follows the journal, and applies each record to two copies of the cluster state: the {@link
 * ClusterStateReplica} that serves queries, and the state that the engine decides on. So this
 * coordinator can take over the engine at any time, without reading the journal again.
 *
 * <p>The reader's thread updates both. The engine's thread holds the {@link #lock} while it changes
 * the state, until the journal has stored the changes or the engine has undone them.
 */
public final class JournalFollower implements RecordHandler {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  // The maximum number of locally written records that are cached to avoid decoding them.
  private static final int MAX_CACHED_RECORDS = 100_000;

  private final ClusterStateReplica replica;
  private final Consumer<Entity> entityListener;

  // The lock is fair, because a busy engine would otherwise starve the other threads.
  private final ReentrantLock lock = new ReentrantLock(true);
  private final BlockingQueue<Boolean> progress = new ArrayBlockingQueue<>(1);
  private final ClusterState state = new ClusterState();
  private @Nullable String failure;

  /** The offset after the last record that the state contains. Changes only under the lock. */
  private volatile long endOffset;

  private final AtomicLong regionChanges = new AtomicLong();
  private final AtomicLong catalogChanges = new AtomicLong();

  /**
   * A cache of the records written by the local engine, by offset. Each is kept until it is read
   * back from Kafka.
   */
  private final Map<Long, Change> locallyAppended = new ConcurrentHashMap<>();

  // The reader's thread owns these fields. The engine reads them only while the reader has no
  // records.
  private final GenerationFence fence = new GenerationFence();
  private final Set<String> fencedKeys = new HashSet<>();
  private final Map<String, String> unsupportedRecords = new HashMap<>();

  /**
   * The error messages, by entity key, for records from a newer Sealift release that cannot be
   * decoded at all.
   */
  private final Map<String, String> undecodableRecords = new HashMap<>();

  /** The records of a partly read transaction, held back from the {@link ClusterStateReplica}. */
  private final List<Change> pendingTransaction = new ArrayList<>();

  /** The offset after the last record that was read. */
  private long nextOffset;

  /** The entity keys that a running replay of the journal has not seen yet; otherwise null. */
  private volatile @Nullable Set<String> unreplayedKeys;

  /**
   * A decoded journal record. The engine's state and the {@link ClusterStateReplica} share its key
   * and entity objects.
   */
  private record Change(String key, Optional<Entity> entity) {
    @Nullable Entity value() {
      return entity.orElse(null);
    }
  }

  /**
   * Creates a follower that has read nothing.
   *
   * @param entityListener called with each entity once it is visible in the replica; must return
   *     quickly
   */
  public JournalFollower(ClusterStateReplica replica, Consumer<Entity> entityListener) {
    this.replica = replica;
    this.entityListener = entityListener;
  }

  /** Returns a counter that grows when a region is added or removed. Takes no lock. */
  long regionChanges() {
    return regionChanges.get();
  }

  /** Returns a count of the records that may affect a site's view. Takes no lock. */
  public long catalogChanges() {
    return catalogChanges.get();
  }

  /**
   * Applies a function to the cluster state, and blocks the engine while the function runs. If this
   * coordinator owns the engine, the function never sees a partial transaction.
   */
  public <T> T read(Function<ClusterState, T> query) {
    lock.lock();
    try {
      return query.apply(state);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the regions read from the journal so far, plus the configured regions in {@code
   * knownRegions}, which the engine's next owner will add to the journal.
   */
  public Set<RegionId> regionsWith(List<Region> knownRegions) {
    Set<RegionId> regions = new TreeSet<>();
    replica.visit(replicaState -> {
      regions.addAll(replicaState.regions());
      knownRegions.stream()
          .filter(
              region -> !region.isRemoved() && Region.of(replicaState, region.region()).isEmpty())
          .forEach(region -> regions.add(region.region()));
    });
    return regions;
  }

  @Override
  public void onRecordsLost(String topic) {
    // Fail instead of reading the journal again, which would silently yield a state without the
    // lost records.
    throw new IllegalStateException(
        "%s has lost records. Stop all coordinators, and run sealift restore FILE"
            .formatted(topic));
  }

  /**
   * Prepares for reading the journal again from its start. The current entities are kept, so that
   * users do not see older values during the replay.
   */
  @Override
  public void onReadRestarted() {
    replica.outdated(true);
    flushToReplica();
    Set<String> keys =
        replica.read(replicaState -> new HashSet<>(replicaState.entities().keySet()));
    keys.addAll(unsupportedRecords.keySet());
    unreplayedKeys = keys;
  }

  /** Removes deleted entities, in case Kafka dropped their tombstones before they were read. */
  @Override
  public void onEndReached() {
    @Nullable Set<String> deleted = unreplayedKeys;
    if (deleted == null) {
      return;
    }
    lock.lock();
    try {
      // Reverse key order removes targets before their job, which the indexes still look up.
      for (String key : deleted.stream().sorted(Comparator.reverseOrder()).toList()) {
        // Keep the entity in the engine's state if the engine has just written it again.
        if (state.find(key).equals(replica.read(replicaState -> replicaState.find(key)))) {
          state.apply(key, null);
        }
        replica.apply(key, null);
        unsupportedRecords.remove(key);
        undecodableRecords.remove(key);
      }
      replica.incomplete(undecodableRecords.values().stream().findAny());
      unreplayedKeys = null;
      replica.outdated(false);
      progress.offer(true);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void onFailure(RuntimeException reason) {
    lock.lock();
    try {
      failure = String.valueOf(reason.getMessage());
      progress.offer(true);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void handle(ConsumerRecord<String, byte[]> record) {
    @Nullable Set<String> keys = unreplayedKeys;
    if (keys != null) {
      keys.remove(record.key());
    }
    if (record.offset() > nextOffset) {
      flushToReplica();
    }
    if (record.offset() >= nextOffset) {
      apply(record);
      nextOffset = record.offset() + 1;
    }
  }

  @Override
  public void onPositionAdvanced(TopicPartition partition, long offset) {
    if (offset > nextOffset) {
      flushToReplica();
    }
  }

  /**
   * Applies the buffered transaction to the {@link ClusterStateReplica} atomically, so that no
   * request sees an image without its job. Called at each offset gap, which is a Kafka commit
   * marker.
   */
  private void flushToReplica() {
    replica.visit(replicaState -> {
      pendingTransaction.forEach(change -> replicaState.apply(change.key(), change.value()));
      replica.incomplete(undecodableRecords.values().stream().findAny());
    });
    for (Change change : pendingTransaction) {
      if (JournalRevision.affectsViews(change.key())) {
        catalogChanges.incrementAndGet();
      }
      change.entity().ifPresent(entityListener);
      if (change.key().startsWith(Region.KIND)) {
        regionChanges.incrementAndGet();
      }
    }
    pendingTransaction.clear();
  }

  private void apply(ConsumerRecord<String, byte[]> record) {
    // A record not yet in the state needs the lock. Take it before decoding: if the local engine is
    // appending this record, we wait for it, and can then use its cached entity.
    boolean isNew = record.offset() >= endOffset;
    if (isNew) {
      lock.lock();
    }
    try {
      // Read the header before the value, because it names the data format.
      EngineGeneration writer = JournalCodec.generation(record.headers());
      Change change = decode(record);
      boolean valid = isValid(change, writer);
      if (valid) {
        pendingTransaction.add(change);
      }
      if (record.offset() >= endOffset) {
        if (valid) {
          state.apply(change.key(), change.value());
        }
        endOffset = record.offset() + 1;
        progress.offer(true);
      }
    } catch (MessageFormatException e) {
      // Skipping the record would show a state that differs from the journal.
      throw new IllegalStateException(
          "cannot read journal record %s: %s".formatted(record.key(), e.getMessage()), e);
    } finally {
      if (isNew) {
        lock.unlock();
      }
    }
  }

  private boolean isValid(Change change, EngineGeneration writer) {
    boolean valid = fence.accepts(writer, change.entity());
    if (valid) {
      fencedKeys.remove(change.key());
    } else {
      fencedKeys.add(change.key());
    }
    return valid;
  }

  private Change decode(ConsumerRecord<String, byte[]> record) throws MessageFormatException {
    @Nullable Change cached = locallyAppended.remove(record.offset());
    if (cached != null) {
      return cached;
    }
    undecodableRecords.remove(record.key());
    try {
      Change change = new Change(record.key(), JournalCodec.decode(record.value()));
      unsupportedRecords.remove(record.key());
      return change;
    } catch (MessageFormatException e) {
      Optional<Entity> lenientEntity = JournalCodec.decodeLeniently(record.value());
      String reason =
          "journal record %s %s: upgrade this coordinator".formatted(record.key(), e.getMessage());
      unsupportedRecords.put(record.key(), reason);
      if (lenientEntity.isEmpty()) {
        undecodableRecords.put(record.key(), reason);
      }
      // If the record cannot be decoded at all, keep the entity's previous value.
      return new Change(
          record.key(),
          lenientEntity.or(() -> read(replicaState -> replicaState.find(record.key()))));
    }
  }

  /** Returns the lock that the engine's thread must hold while it uses the cluster state. */
  ReentrantLock lock() {
    return lock;
  }

  /**
   * Waits until the reader has handled the record at this offset, and is not reading the journal
   * again. Releases the lock meanwhile.
   *
   * @throws UnusableJournalException if the reader has stopped
   * @throws TimeoutException if the reader makes no progress for 30 s
   */
  void await(long offset, Time time) throws UnusableJournalException {
    while (endOffset <= offset || unreplayedKeys != null) {
      if (failure != null) {
        throw new UnusableJournalException(failure);
      }

      lock.unlock();
      try {
        if (!time.await((wait, unit) -> progress.poll(wait, unit) != null, TIMEOUT)) {
          throw new TimeoutException(
              "the journal cannot be read from offset %d to %d".formatted(endOffset, offset));
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new KafkaException("interrupted", e);
      } finally {
        lock.lock();
      }
    }
  }

  /**
   * Returns the state. It contains all valid records up to {@link #endOffset}.
   *
   * @throws UnusableJournalException if this release does not understand all records. Decisions
   *     would write entities without the fields of a newer release.
   */
  ClusterState state() throws UnusableJournalException {
    if (!unsupportedRecords.isEmpty()) {
      // Prefer `hidden` (wholly undecodable records): only its errors name the release needed.
      throw new UnusableJournalException(
          (undecodableRecords.isEmpty() ? unsupportedRecords : undecodableRecords)
              .values()
              .iterator()
              .next());
    }
    return state;
  }

  EngineGeneration generation() {
    return fence.current();
  }

  /**
   * Returns the entity keys whose last journal record was ignored because it came from a former
   * owner of the engine.
   */
  Set<String> fencedKeys() {
    return fencedKeys;
  }

  /** Returns the offset after the last record that the state contains. Needs no lock. */
  long end() {
    return endOffset;
  }

  /**
   * Notes the records that the local engine has just committed, so that they are not applied to the
   * state a second time when they are read back.
   */
  void recordAppended(long firstOffset, long lastOffset, Map<String, Optional<Entity>> records) {
    if (lastOffset - firstOffset + 1 != records.size()) {
      throw new KafkaException("another process writes to the journal");
    }
    long offset = firstOffset;
    for (Map.Entry<String, Optional<Entity>> record : records.entrySet()) {
      if (locallyAppended.size() < MAX_CACHED_RECORDS) {
        locallyAppended.put(offset, new Change(record.getKey(), record.getValue()));
      }
      offset++;
    }
    endOffset = offset;
  }
}
