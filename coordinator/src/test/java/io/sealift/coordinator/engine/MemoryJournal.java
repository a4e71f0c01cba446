package io.sealift.coordinator.engine;

import io.sealift.coordinator.state.EngineClaim;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.EngineGeneration;
import io.sealift.protocol.message.JournalPosition;
import io.sealift.protocol.message.MessageFormatException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * The journal without a broker: the same claim, gate and bytes. Readers see a whole batch or
 * nothing. Confined to one thread.
 */
public final class MemoryJournal {
  private record Entry(String key, Optional<Entity> entity, EngineGeneration writer) {}

  private final List<Entry> log = new ArrayList<>();
  private final GenerationFence reader = new GenerationFence();
  private final Consumer<Map<String, Optional<Entity>>> observer;
  private int lastClaim;

  /** An empty journal; the observer is given each batch that counts. */
  public MemoryJournal(Consumer<Map<String, Optional<Entity>>> observer) {
    this.observer = observer;
  }

  /** How a coordinator finds the journal when it starts. */
  public enum Reading {
    /** Every record, as objects. */
    FULL,
    /** The last record of each key, as far as the last claim. */
    COMPACTED,
    /** The same, and every record read from its bytes. */
    COMPACTED_BYTES
  }

  /** The state of a coordinator that follows the journal. */
  public static final class Follower {
    private final ClusterState state = new ClusterState();
    private final GenerationFence gate = new GenerationFence();
    private final Set<String> ignored = new TreeSet<>();
    private int position;

    private void read(Entry entry, Optional<Entity> entity) {
      if (gate.accepts(entry.writer(), entity)) {
        state.apply(entry.key(), entity.orElse(null));
        ignored.remove(entry.key());
      } else {
        ignored.add(entry.key());
      }
    }
  }

  /** Reads the whole journal, as a coordinator does when it starts. */
  public Follower follow(Reading reading) {
    Follower follower = new Follower();
    for (Entry entry : reading == Reading.FULL ? log : compacted()) {
      follower.read(
          entry, reading == Reading.COMPACTED_BYTES ? copy(entry.entity()) : entry.entity());
    }
    follower.position = log.size();
    return follower;
  }

  /** Takes ownership, after reading what the coordinator has not read yet. */
  public Journal.ClaimResult claim(String coordinatorId, Instant now, Follower follower) {
    log.subList(follower.position, log.size())
        .forEach(entry -> follower.read(entry, entry.entity()));
    ClusterState state = follower.state;
    EngineGeneration generation = follower.gate.current().next();
    EngineClaim claim = new EngineClaim(generation, coordinatorId, now);
    Map<String, Optional<Entity>> records = new LinkedHashMap<>();
    records.put(claim.key(), Optional.of(claim));
    follower.ignored.forEach(key -> records.put(key, state.find(key)));
    lastClaim = log.size();
    follower.position = log.size();
    land(generation, records);
    state.apply(claim.key(), claim);
    return new Journal.ClaimResult(generation, state, new ReentrantLock(), JournalPosition.START);
  }

  /** In which order the last records of all keys are read again. */
  public enum Order {
    /** Where each key's last record lies, as compaction leaves it. */
    LAST,
    /** Where each key's first record lay. */
    FIRST,
    /** Every record. */
    ALL
  }

  /** The state that a reader of all records so far would have. */
  public ClusterState replayed(Order order) {
    Map<String, Entry> last = new LinkedHashMap<>();
    GenerationFence gate = new GenerationFence();
    ClusterState state = new ClusterState();
    for (Entry entry : log) {
      if (gate.accepts(entry.writer(), entry.entity())) {
        if (order == Order.LAST) {
          last.remove(entry.key());
        }
        last.put(entry.key(), entry);
        if (order == Order.ALL) {
          state.apply(entry.key(), entry.entity().orElse(null));
        }
      }
    }
    if (order != Order.ALL) {
      last.values().forEach(entry -> state.apply(entry.key(), entry.entity().orElse(null)));
    }
    return state;
  }

  private List<Entry> compacted() {
    Map<String, Integer> last = new HashMap<>();
    for (int i = 0; i < lastClaim; i++) {
      last.put(log.get(i).key(), i);
    }
    List<Entry> kept = new ArrayList<>();
    for (int i = 0; i < log.size(); i++) {
      if (i >= lastClaim || last.getOrDefault(log.get(i).key(), -1) == i) {
        kept.add(log.get(i));
      }
    }
    return kept;
  }

  private static Optional<Entity> copy(Optional<Entity> entity) {
    if (entity.isEmpty()) {
      return entity;
    }
    try {
      return JournalCodec.decode(JournalCodec.encode(entity.get()));
    } catch (MessageFormatException e) {
      throw new AssertionError("cannot read back " + entity.get(), e);
    }
  }

  /** Returns the generation of the newest owner. */
  public EngineGeneration generation() {
    return reader.current();
  }

  /** Whether a newer owner has claimed, so that this one's appends are refused. */
  public boolean isFenced(EngineGeneration writer) {
    return writer.compareTo(reader.current()) < 0;
  }

  /**
   * Appends a batch of any writer. The records of a former owner are stored, too. Readers must
   * ignore them.
   */
  public void land(EngineGeneration writer, Map<String, Optional<Entity>> records) {
    Map<String, Optional<Entity>> counting = new LinkedHashMap<>();
    records.forEach(
        (key, entity) -> {
          log.add(new Entry(key, entity, writer));
          if (reader.accepts(writer, entity)) {
            counting.put(key, entity);
          }
        });
    if (!counting.isEmpty()) {
      observer.accept(counting);
    }
  }
}
