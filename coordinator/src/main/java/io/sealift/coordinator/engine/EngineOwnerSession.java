package io.sealift.coordinator.engine;

import io.sealift.coordinator.decision.EngineDecider;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.batch.Decision;
import io.sealift.coordinator.decision.batch.EngineClock;
import io.sealift.coordinator.decision.message.JobDirectiveFactory;
import io.sealift.coordinator.engine.Journal.ClaimResult;
import io.sealift.coordinator.state.ClockReading;
import io.sealift.coordinator.state.JournalRevision;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.model.CopyJobId;
import io.sealift.model.EngineGeneration;
import io.sealift.net.kafka.Topics;
import io.sealift.runtime.schedule.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the engine from the moment this coordinator becomes its owner until it loses that role.
 * Decides input records, and appends each batch of changes to the journal. An input that cannot be
 * decided becomes a dead letter, and blocks no others. Confined to the engine's thread.
 */
final class EngineOwnerSession implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(EngineOwnerSession.class);
  private static final Duration ADVANCE_INTERVAL = Duration.ofMillis(200);
  private static final Duration OFFSET_INTERVAL = Duration.ofSeconds(5);
  // After a takeover, the directives of at most this many jobs are resent in each batch, so that
  // resending does not delay the first decisions.
  private static final int MOST_DIRECTED = 500;
  // How long a failed decision is skipped, so that it does not fail again in every step.
  private static final Duration REST = Duration.ofMinutes(1);

  private final Journal journal;
  private final EngineDecider decider;
  private final InputRecordProcessor inputs;
  private final OutboxMessageFactory effects;
  private final EngineMetrics metrics;
  private final Time clock;
  private final Map<TopicPartition, OffsetAndMetadata> decided = new HashMap<>();
  private final Map<String, Long> resting = new HashMap<>();
  private final Queue<CopyJobId> undirected = new ArrayDeque<>();
  private @Nullable ClaimResult claimed;
  private @Nullable EngineClock time;
  private long advancedAtNanos;
  private long offsetsAtNanos;

  EngineOwnerSession(
      Journal journal,
      EngineDecider decider,
      InputRecordProcessor inputs,
      OutboxMessageFactory effects,
      EngineMetrics metrics,
      Time clock) {
    this.journal = journal;
    this.decider = decider;
    this.inputs = inputs;
    this.effects = effects;
    this.metrics = metrics;
    this.clock = clock;
    this.offsetsAtNanos = clock.nanoTime();
    this.advancedAtNanos = clock.nanoTime() - ADVANCE_INTERVAL.toNanos();
  }

  /** Takes over the journal. The next steps send the current directives to all agents. */
  EngineGeneration claim(String coordinatorId) throws JournalAccessLostException {
    ClaimResult taken = journal.claim(coordinatorId);
    claimed = taken;
    taken.lock().lock();
    try {
      time = EngineClock.after(taken.state(), clock.instant(), clock.nanoTime());
      direct(
          false,
          changes -> {
            decider.startTerm(changes, taken.marked(), coordinatorId, clock.instant());
            decider.ownershipClaimed(changes, clock.instant());
            effects.atClaim(changes);
            effects.afterLoss(changes);
          });
    } finally {
      taken.lock().unlock();
    }
    return taken.generation();
  }

  @FunctionalInterface
  private interface Work {
    boolean on(BatchChanges changes) throws JournalAccessLostException;
  }

  /**
   * Runs {@code work} on the cluster state under its lock, and rolls back any changes that were not
   * appended to the journal.
   *
   * @param hears whether Kafka is reachable
   */
  private boolean change(boolean hears, Work work) throws JournalAccessLostException {
    ClaimResult held = Objects.requireNonNull(claimed);
    held.lock().lock();
    try {
      Instant now = Objects.requireNonNull(time).at(clock.nanoTime(), hears);
      BatchChanges changes = new BatchChanges(held.state(), now);
      try {
        return work.on(changes);
      } finally {
        changes.undo(BatchChanges.Savepoint.START);
      }
    } finally {
      held.lock().unlock();
    }
  }

  /**
   * Sets the offsets from which the input topics are read. The next batch commits them for the
   * consumer group.
   *
   * @param ends the current end offsets of the input topics
   */
  void readFrom(Map<TopicPartition, OffsetAndMetadata> positions, Map<TopicPartition, Long> ends) {
    decided.putAll(positions);
    inputs.readingFrom(ends);
  }

  void lost(Collection<TopicPartition> partitions) {
    decided.keySet().removeAll(partitions);
  }

  /**
   * Handles a topic that was deleted and recreated. An input topic is read from its start. For the
   * directives topic, all directives are published again.
   */
  void recreated(TopicPartition partition) throws JournalAccessLostException {
    decided.remove(partition);
    if (partition.topic().equals(Topics.DIRECTIVES)) {
      direct(true, changes -> {});
    }
  }

  private void direct(boolean topicIsNew, Consumer<BatchChanges> first)
      throws JournalAccessLostException {
    change(
        true,
        changes -> {
          first.accept(changes);
          try {
            journal.append(
                changes.records(),
                new Outbox(effects.messagesAtClaim(changes), List.of(), Map.of(), Instant.MAX));
          } catch (AppendRefusedException e) {
            throw new JournalAccessLostException("cannot publish the directives for agents", e);
          }
          changes.appended();
          undirected.clear();
          // Only after a loss can an agent hold a restriction that the journal does not know.
          boolean all = topicIsNew || Restore.of(changes.state()).isPresent();
          changes.state().work().openTargets().stream()
              .map(TargetCopy::jobId)
              .distinct()
              .filter(job -> all || !JobDirectiveFactory.isUnrestricted(changes.state(), job))
              .forEach(undirected::add);
          return true;
        });
  }

  /**
   * Processes new input records, and runs the time-based decisions that are due.
   *
   * @param hears whether Kafka is reachable; if not, the engine's clock stands still
   * @return whether decisions about input records were appended to the journal
   */
  boolean step(ConsumerRecords<String, byte[]> records, boolean hears)
      throws JournalAccessLostException {
    long start = clock.nanoTime();
    boolean due = start - advancedAtNanos > ADVANCE_INTERVAL.toNanos();
    if (records.isEmpty() && !due) {
      return false;
    }
    return change(
        hears,
        changes -> {
          Instant now = clock.instant();
          if (hears) {
            changes.putIfChanged(ClockReading.next(changes.state(), changes.time(), now));
          }
          return decide(records, due, new Batch(changes, now, start));
        });
  }

  private boolean decide(ConsumerRecords<String, byte[]> records, boolean due, Batch batch)
      throws JournalAccessLostException {
    BatchChanges changes = batch.changes();
    List<CopyJobId> directed = undirected.stream().limit(MOST_DIRECTED).toList();
    directed.forEach(changes::sendDirectives);
    for (ConsumerRecord<String, byte[]> record : records) {
      decide(inputs.decision(record, changes, batch.now()), changes);
      read(record);
    }
    if (due || !changes.isEmpty()) {
      due(changes, batch.now()).forEach(decision -> decide(decision, changes));
      // If this batch has changed anything, run the next one without a pause, because each batch
      // publishes only a limited number of tasks.
      boolean isDone = changes.isEmpty() && !decider.hasDueRegions();
      advancedAtNanos = batch.start() - (isDone ? 0 : ADVANCE_INTERVAL.toNanos());
      decide(effects.progress(changes, batch.now()), changes);
    }
    try {
      boolean appended = append(batch);
      directed.forEach(sent -> undirected.remove());
      return appended && !records.isEmpty();
    } catch (AppendRefusedException e) {
      if (inputs.dropLate()) {
        undo(changes);
        return decide(records, due, batch);
      }
      LOGGER
          .atWarn()
          .addKeyValue("reason", e.getMessage())
          .log("batch cannot be appended, deciding its inputs one by one");
      undo(changes);
      for (TopicPartition input : records.partitions()) {
        records.records(input).stream()
            .findFirst()
            .ifPresent(first -> decided.put(input, new OffsetAndMetadata(first.offset())));
      }
      oneByOne(records, batch);
      return true;
    }
  }

  /** Decisions that are appended to the journal together. */
  private record Batch(BatchChanges changes, Instant now, long start) {}

  private void read(ConsumerRecord<String, byte[]> record) {
    decided.put(
        new TopicPartition(record.topic(), record.partition()),
        new OffsetAndMetadata(record.offset() + 1));
  }

  private List<Decision> due(BatchChanges changes, Instant now) {
    resting.values().removeIf(since -> clock.nanoTime() - since > REST.toNanos());
    return decider.due(changes, now, resting::containsKey);
  }

  private void oneByOne(ConsumerRecords<String, byte[]> records, Batch batch)
      throws JournalAccessLostException {
    for (ConsumerRecord<String, byte[]> record : records) {
      read(record);
      alone(inputs.decision(record, batch.changes(), batch.now()), batch);
    }
    for (Decision decision : due(batch.changes(), batch.now())) {
      alone(decision, batch);
    }
  }

  private void alone(Decision decision, Batch batch) throws JournalAccessLostException {
    decide(decision, batch.changes());
    try {
      append(batch);
    } catch (AppendRefusedException e) {
      undo(batch.changes());
      setAside(decision, batch.changes(), "its result cannot be written", e);
      try {
        append(batch);
      } catch (AppendRefusedException again) {
        undo(batch.changes());
        tell(decision, again, "cannot record that an input was set aside");
      }
    }
  }

  private void undo(BatchChanges changes) {
    changes.undo(BatchChanges.Savepoint.START);
    inputs.undo();
    decider.batchUndone();
  }

  /**
   * Makes one decision, or rolls it back and records the failure if it throws. The other decisions
   * of the batch continue.
   */
  // Catches every exception: a failover would not help, as the next owner would hit the same bug.
  @SuppressWarnings("checkstyle:IllegalCatch")
  private void decide(Decision decision, BatchChanges changes) {
    BatchChanges.Savepoint before = changes.savepoint();
    try {
      decision.work().run();
    } catch (RuntimeException | StackOverflowError defect) {
      changes.undo(before);
      setAside(decision, changes, "internal error", defect);
    }
  }

  @SuppressWarnings("checkstyle:IllegalCatch") // A bug must not stop the engine.
  private void setAside(Decision decision, BatchChanges changes, String reason, Throwable cause) {
    tell(decision, cause, "cannot be decided, set aside");
    metrics.setAside();
    resting.put(decision.subject(), clock.nanoTime());
    BatchChanges.Savepoint before = changes.savepoint();
    try {
      decision
          .otherwise()
          .accept("%s; see %s in the coordinator's log".formatted(reason, decision.subject()));
    } catch (RuntimeException | StackOverflowError defect) {
      changes.undo(before);
      tell(decision, defect, "cannot record a failed decision");
    }
  }

  private static void tell(Decision decision, Throwable cause, String what) {
    LOGGER.atError().addKeyValue("subject", decision.subject()).setCause(cause).log(what);
  }

  private boolean append(Batch batch) throws AppendRefusedException, JournalAccessLostException {
    BatchChanges changes = batch.changes();
    boolean offsetsDue =
        !decided.isEmpty() && clock.nanoTime() - offsetsAtNanos > OFFSET_INTERVAL.toNanos();
    if (changes.isEmpty() && inputs.deadLetters().isEmpty() && !offsetsDue) {
      return false;
    }
    if (OutboxMessageFactory.newLoss(changes).isPresent()) {
      // An owner that was replaced during a stall takes its successor's decisions for lost ones.
      // Kafka must fence it before it replaces the administrator's key file, which has no undo.
      journal.append(Map.of(), KafkaJournal.ownershipProbe());
      effects.afterLoss(changes);
    }
    if (changes.records().keySet().stream().anyMatch(JournalRevision::affectsViews)) {
      changes.put(JournalRevision.of(changes.state()).next());
    }
    journal.append(changes.records(), outbox(batch));
    try {
      decided.clear();
      offsetsAtNanos = clock.nanoTime();
      inputs.appended();
      JobEventLogger.write(changes);
      metrics.decided(changes, Duration.ofNanos(clock.nanoTime() - batch.start()));
    } finally {
      changes.appended(); // Stored changes must never be undone.
    }
    return true;
  }

  @SuppressWarnings("checkstyle:IllegalCatch") // A bug must not stop the engine.
  private Outbox outbox(Batch batch) throws AppendRefusedException {
    BatchChanges changes = batch.changes();
    try {
      return new Outbox(
          effects.messages(changes, decider, inputs.deadLetters()),
          effects.tasks(changes),
          decided,
          inputs.deadline());
    } catch (RuntimeException defect) {
      throw new AppendRefusedException("the messages of the batch cannot be written", defect);
    }
  }

  @Override
  public void close() {
    journal.close();
  }
}
