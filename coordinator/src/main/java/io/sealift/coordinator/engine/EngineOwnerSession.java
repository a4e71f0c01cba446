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
  private static final int MAX_DIRECTIVE_RESENDS = 500;
  // How long a failed decision is skipped, so that it does not fail again in every step.
  private static final Duration FAILURE_COOLDOWN = Duration.ofMinutes(1);

  private final Journal journal;
  private final EngineDecider decider;
  private final InputRecordProcessor inputs;
  private final OutboxMessageFactory outbox;
  private final EngineMetrics metrics;
  private final Time clock;
  private final Map<TopicPartition, OffsetAndMetadata> decidedOffsets = new HashMap<>();
  private final Map<String, Long> failedAtNanos = new HashMap<>();
  private final Queue<CopyJobId> jobsAwaitingDirectives = new ArrayDeque<>();
  private @Nullable ClaimResult claimResult;
  private @Nullable EngineClock engineClock;
  private long advancedAtNanos;
  private long offsetsCommittedAtNanos;

  EngineOwnerSession(
      Journal journal,
      EngineDecider decider,
      InputRecordProcessor inputs,
      OutboxMessageFactory outbox,
      EngineMetrics metrics,
      Time clock) {
    this.journal = journal;
    this.decider = decider;
    this.inputs = inputs;
    this.outbox = outbox;
    this.metrics = metrics;
    this.clock = clock;
    this.offsetsCommittedAtNanos = clock.nanoTime();
    this.advancedAtNanos = clock.nanoTime() - ADVANCE_INTERVAL.toNanos();
  }

  /** Takes over the journal. The next steps send the current directives to all agents. */
  EngineGeneration claim(String coordinatorId) throws JournalAccessLostException {
    ClaimResult result = journal.claim(coordinatorId);
    claimResult = result;
    result.lock().lock();
    try {
      engineClock = EngineClock.resume(result.state(), clock.instant(), clock.nanoTime());
      republishDirectives(
          false,
          changes -> {
            decider.startTerm(changes, result.highWaterPosition(), coordinatorId, clock.instant());
            decider.ownershipClaimed(changes, clock.instant());
            outbox.ensureAdministrator(changes);
            outbox.renewAdministratorKeyAfterLoss(changes);
          });
    } finally {
      result.lock().unlock();
    }
    return result.generation();
  }

  @FunctionalInterface
  private interface Work {
    boolean run(BatchChanges changes) throws JournalAccessLostException;
  }

  /**
   * Runs {@code work} on the cluster state under its lock, and rolls back any changes that were not
   * appended to the journal.
   *
   * @param isKafkaReachable whether Kafka is reachable
   */
  private boolean withBatch(boolean isKafkaReachable, Work work) throws JournalAccessLostException {
    ClaimResult claim = Objects.requireNonNull(claimResult);
    claim.lock().lock();
    try {
      Instant now =
          Objects.requireNonNull(engineClock).advanceTo(clock.nanoTime(), isKafkaReachable);
      BatchChanges changes = new BatchChanges(claim.state(), now);
      try {
        return work.run(changes);
      } finally {
        changes.undo(BatchChanges.Savepoint.START);
      }
    } finally {
      claim.lock().unlock();
    }
  }

  /**
   * Sets the offsets from which the input topics are read. The next batch commits them for the
   * consumer group.
   *
   * @param endOffsets the current end offsets of the input topics
   */
  void readFrom(
      Map<TopicPartition, OffsetAndMetadata> positions, Map<TopicPartition, Long> endOffsets) {
    decidedOffsets.putAll(positions);
    inputs.readingFrom(endOffsets);
  }

  void onPartitionsLost(Collection<TopicPartition> partitions) {
    decidedOffsets.keySet().removeAll(partitions);
  }

  /**
   * Handles a topic that was deleted and recreated. An input topic is read from its start. For the
   * directives topic, all directives are published again.
   */
  void onTopicRecreated(TopicPartition partition) throws JournalAccessLostException {
    decidedOffsets.remove(partition);
    if (partition.topic().equals(outbox.topics().directives())) {
      republishDirectives(true, changes -> {});
    }
  }

  private void republishDirectives(boolean topicIsNew, Consumer<BatchChanges> prepare)
      throws JournalAccessLostException {
    withBatch(
        true,
        changes -> {
          prepare.accept(changes);
          try {
            journal.append(
                changes.records(),
                new Outbox(outbox.messagesAtClaim(changes), List.of(), Map.of(), Instant.MAX));
          } catch (AppendRefusedException e) {
            throw new JournalAccessLostException("cannot publish the directives for agents", e);
          }
          changes.clear();
          jobsAwaitingDirectives.clear();
          // Only after a loss can an agent hold a restriction that the journal does not know.
          boolean resendsAll = topicIsNew || Restore.of(changes.state()).isPresent();
          changes.state().openWork().openTargets().stream()
              .map(TargetCopy::jobId)
              .distinct()
              .filter(
                  job -> resendsAll || !JobDirectiveFactory.isUnrestricted(changes.state(), job))
              .forEach(jobsAwaitingDirectives::add);
          return true;
        });
  }

  /**
   * Processes new input records, and runs the time-based decisions that are due.
   *
   * @param isKafkaReachable whether Kafka is reachable; if not, the engine's clock stands still
   * @return whether decisions about input records were appended to the journal
   */
  boolean step(ConsumerRecords<String, byte[]> records, boolean isKafkaReachable)
      throws JournalAccessLostException {
    long startNanos = clock.nanoTime();
    boolean due = startNanos - advancedAtNanos > ADVANCE_INTERVAL.toNanos();
    if (records.isEmpty() && !due) {
      return false;
    }
    return withBatch(
        isKafkaReachable,
        changes -> {
          Instant now = clock.instant();
          if (isKafkaReachable) {
            changes.putIfChanged(ClockReading.next(changes.state(), changes.time(), now));
          }
          return decide(records, due, new Batch(changes, now, startNanos));
        });
  }

  private boolean decide(ConsumerRecords<String, byte[]> records, boolean due, Batch batch)
      throws JournalAccessLostException {
    BatchChanges changes = batch.changes();
    List<CopyJobId> resentJobs =
        jobsAwaitingDirectives.stream().limit(MAX_DIRECTIVE_RESENDS).toList();
    resentJobs.forEach(changes::sendDirectives);
    for (ConsumerRecord<String, byte[]> record : records) {
      decide(inputs.decision(record, changes, batch.now()), changes);
      markDecided(record);
    }
    if (due || !changes.isEmpty()) {
      dueDecisions(changes, batch.now()).forEach(decision -> decide(decision, changes));
      // If this batch has changed anything, run the next one without a pause, because each batch
      // publishes only a limited number of tasks.
      boolean isDone = changes.isEmpty() && !decider.hasDueRegions();
      advancedAtNanos = batch.startNanos() - (isDone ? 0 : ADVANCE_INTERVAL.toNanos());
      decide(outbox.progress(changes, batch.now()), changes);
    }
    try {
      boolean appended = append(batch);
      resentJobs.forEach(sent -> jobsAwaitingDirectives.remove());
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
            .ifPresent(first -> decidedOffsets.put(input, new OffsetAndMetadata(first.offset())));
      }
      decideIndividually(records, batch);
      return true;
    }
  }

  /** Decisions that are appended to the journal together. */
  private record Batch(BatchChanges changes, Instant now, long startNanos) {}

  private void markDecided(ConsumerRecord<String, byte[]> record) {
    decidedOffsets.put(
        new TopicPartition(record.topic(), record.partition()),
        new OffsetAndMetadata(record.offset() + 1));
  }

  private List<Decision> dueDecisions(BatchChanges changes, Instant now) {
    failedAtNanos.values().removeIf(since -> clock.nanoTime() - since > FAILURE_COOLDOWN.toNanos());
    return decider.dueDecisions(changes, now, failedAtNanos::containsKey);
  }

  private void decideIndividually(ConsumerRecords<String, byte[]> records, Batch batch)
      throws JournalAccessLostException {
    for (ConsumerRecord<String, byte[]> record : records) {
      markDecided(record);
      decideAndAppend(inputs.decision(record, batch.changes(), batch.now()), batch);
    }
    for (Decision decision : dueDecisions(batch.changes(), batch.now())) {
      decideAndAppend(decision, batch);
    }
  }

  private void decideAndAppend(Decision decision, Batch batch) throws JournalAccessLostException {
    decide(decision, batch.changes());
    try {
      append(batch);
    } catch (AppendRefusedException e) {
      undo(batch.changes());
      setAside(decision, batch.changes(), "its result cannot be written", e);
      try {
        append(batch);
      } catch (AppendRefusedException secondRefusal) {
        undo(batch.changes());
        logFailure(decision, secondRefusal, "cannot record that an input was set aside");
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
    BatchChanges.Savepoint savepoint = changes.savepoint();
    try {
      decision.action().run();
    } catch (RuntimeException | StackOverflowError defect) {
      changes.undo(savepoint);
      setAside(decision, changes, "internal error", defect);
    }
  }

  @SuppressWarnings("checkstyle:IllegalCatch") // A bug must not stop the engine.
  private void setAside(Decision decision, BatchChanges changes, String reason, Throwable cause) {
    logFailure(decision, cause, "cannot be decided, set aside");
    metrics.countSetAside();
    failedAtNanos.put(decision.subject(), clock.nanoTime());
    BatchChanges.Savepoint savepoint = changes.savepoint();
    try {
      decision
          .onFailure()
          .accept("%s; see %s in the coordinator's log".formatted(reason, decision.subject()));
    } catch (RuntimeException | StackOverflowError defect) {
      changes.undo(savepoint);
      logFailure(decision, defect, "cannot record a failed decision");
    }
  }

  private static void logFailure(Decision decision, Throwable cause, String message) {
    LOGGER.atError().addKeyValue("subject", decision.subject()).setCause(cause).log(message);
  }

  private boolean append(Batch batch) throws AppendRefusedException, JournalAccessLostException {
    BatchChanges changes = batch.changes();
    boolean offsetsDue =
        !decidedOffsets.isEmpty()
            && clock.nanoTime() - offsetsCommittedAtNanos > OFFSET_INTERVAL.toNanos();
    if (changes.isEmpty() && inputs.deadLetters().isEmpty() && !offsetsDue) {
      return false;
    }
    if (OutboxMessageFactory.newLoss(changes).isPresent()) {
      // An owner that was replaced during a stall takes its successor's decisions for lost ones.
      // Kafka must fence it before it replaces the administrator's key file, which has no undo.
      journal.append(Map.of(), KafkaJournal.ownershipProbe(outbox.topics()));
      outbox.renewAdministratorKeyAfterLoss(changes);
    }
    if (changes.records().keySet().stream().anyMatch(JournalRevision::affectsViews)) {
      changes.put(JournalRevision.of(changes.state()).next());
    }
    journal.append(changes.records(), outbox(batch));
    try {
      decidedOffsets.clear();
      offsetsCommittedAtNanos = clock.nanoTime();
      inputs.onAppended();
      JobEventLogger.write(changes);
      metrics.recordBatch(changes, Duration.ofNanos(clock.nanoTime() - batch.startNanos()));
    } finally {
      changes.clear(); // Stored changes must never be undone.
    }
    return true;
  }

  @SuppressWarnings("checkstyle:IllegalCatch") // A bug must not stop the engine.
  private Outbox outbox(Batch batch) throws AppendRefusedException {
    BatchChanges changes = batch.changes();
    try {
      return new Outbox(
          outbox.messages(changes, decider, inputs.deadLetters()),
          outbox.tasks(changes),
          decidedOffsets,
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
