package io.sealift.coordinator.engine;

import io.sealift.coordinator.audit.CoordinatorAuditLogger;
import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.decision.EngineDecider;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.batch.Decision;
import io.sealift.coordinator.state.JournalRevision;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.FailureCode;
import io.sealift.model.TraceParent;
import io.sealift.net.kafka.RecordAgeEstimator;
import io.sealift.net.kafka.RegionMessageDecoder;
import io.sealift.net.kafka.SiteTokenBucket;
import io.sealift.net.kafka.Topics;
import io.sealift.net.kafka.TraceHeader;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.message.MessageFromRegion;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.runtime.json.StrictJson;
import io.sealift.runtime.telemetry.TraceParentFactory;
import io.sealift.runtime.telemetry.TraceScope;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the records of the engine's input topics and has them decided. A record that cannot be read
 * or decided changes nothing, and is copied to the dead letters with the reason. Confined to the
 * engine's thread.
 */
final class InputRecordProcessor {
  private static final Logger LOGGER = LoggerFactory.getLogger(InputRecordProcessor.class);

  /**
   * The codes with which an agent returns a task without having failed at it. The task is retried
   * without limit, so these reports must be rate-limited.
   */
  private static final Set<FailureCode> RETURNED_TASK_CODES =
      Set.of(FailureCode.AGENT_STOPPING, FailureCode.PAUSED, FailureCode.CANCELLED);

  private final Topics topics;
  private final RegionMessageDecoder<ReportMessage> reportDecoder =
      RegionMessageDecoder.of(ReportMessage.class);
  private final RegionMessageDecoder<AgentMessage> agentDecoder =
      RegionMessageDecoder.of(AgentMessage.class);
  private final SiteTokenBucket recordBucket = SiteTokenBucket.ofRecords();
  private final SiteTokenBucket faultBucket = SiteTokenBucket.ofFaults();
  private final SiteTokenBucket unsolicitedBucket = SiteTokenBucket.ofChanges();
  private final JsonMessageCodec<CommandMessage> commandCodec =
      JsonMessageCodec.strictForPeers(CommandMessage.class);

  private final EngineDecider decider;
  private final CopyRequestReader requestReader;

  private final RecordAgeEstimator ageEstimator;
  private final EngineMetrics metrics;
  private final List<ProducerRecord<String, byte[]>> deadLetters = new ArrayList<>();
  private final InstantSource brokerTime;

  // The deadline of each command in the batch, and the commands whose deadline has passed.
  private final Map<String, Instant> deadlines = new HashMap<>();
  private final Set<String> lateCommands = new HashSet<>();
  private final TraceParentFactory traces = new TraceParentFactory();

  InputRecordProcessor(
      Topics topics,
      EngineDecider decider,
      CopyRequestAuthenticator authenticator,
      CoordinatorAuditLogger auditLogger,
      InstantSource clock,
      EngineMetrics metrics) {
    this.topics = topics;
    this.decider = decider;
    this.requestReader = new CopyRequestReader(decider, authenticator, auditLogger);
    this.brokerTime = clock;
    this.ageEstimator = new RecordAgeEstimator(clock);
    this.metrics = metrics;
  }

  /**
   * Passes the input topics' current end offsets to the {@link RecordAgeEstimator}. Records before
   * these offsets can be old; later ones count as just written.
   */
  void readingFrom(Map<TopicPartition, Long> endOffsets) {
    ageEstimator.recordEndOffsets(endOffsets);
  }

  Decision decision(ConsumerRecord<String, byte[]> record, BatchChanges changes, Instant now) {
    return new Decision(
        RecordKeyDecoder.position(record),
        () -> runInTrace(record, changes, () -> decide(record, changes, now)),
        reason ->
            runInTrace(record, changes, () -> refuseAfterFailure(record, changes, reason, now)));
  }

  private void runInTrace(
      ConsumerRecord<String, byte[]> record, BatchChanges changes, Runnable work) {
    Optional<TraceParent> trace = trace(record);
    changes.causedBy(trace);
    trace.ifPresentOrElse(traceParent -> TraceScope.run(traceParent, work), work);
    changes.causedBy(Optional.empty());
  }

  // Returns the record's tracing context. A copy request gets a new span; commands and reports use
  // their sender's span.
  private Optional<TraceParent> trace(ConsumerRecord<String, byte[]> record) {
    String header = TraceHeader.text(record.headers());
    if (record.topic().equals(topics.copyRequests())) {
      return Optional.of(traces.next(header));
    }
    Optional<TraceParent> sent = TraceParent.parse(header);
    return record.topic().equals(topics.commands())
        ? sent.or(() -> Optional.of(traces.newTrace()))
        : sent;
  }

  private void decide(ConsumerRecord<String, byte[]> record, BatchChanges changes, Instant now) {
    try {
      if (record.topic().equals(topics.commands())) {
        command(record, changes, now);
      } else if (record.topic().equals(topics.copyRequests())) {
        requestReader.decide(record, changes, now);
      } else {
        decideSiteRecord(record, changes, now);
      }
    } catch (MessageFormatException e) {
      deadLetterUnreadable(record, String.valueOf(e.getMessage()));
    }
  }

  private void command(ConsumerRecord<String, byte[]> record, BatchChanges changes, Instant now)
      throws MessageFormatException {
    if (record.value() == null) {
      return; // A command sender wrote this empty record to learn the broker's time.
    }
    Instant deadline = CommandDeadline.of(record).orElse(Instant.MAX);
    if (lateCommands.contains(RecordKeyDecoder.position(record))
        || deadline.isBefore(Instant.ofEpochMilli(record.timestamp()))
        || ageEstimator.ageOf(record).compareTo(KafkaCommandSender.TIMEOUT) > 0) {
      // The sender has already told its client that the command was not decided, so it must not be
      // decided now.
      LOGGER
          .atWarn()
          .addKeyValue("topic", record.topic())
          .addKeyValue("partition", record.partition())
          .addKeyValue("offset", record.offset())
          .log("command arrived too late, ignored");
      return;
    }
    deadlines.put(RecordKeyDecoder.position(record), deadline);
    decider.command(changes, command(record), now);
  }

  /** Returns the earliest deadline of the batch's commands. */
  Instant deadline() {
    return deadlines.values().stream().min(Comparator.naturalOrder()).orElse(Instant.MAX);
  }

  /**
   * Call this after a batch was refused. Marks its commands whose deadline has passed, so that the
   * retry skips them, and returns whether it found new ones. Reads the brokers' time again, because
   * their clock might have been corrected since the last append.
   */
  boolean dropLate() {
    Instant now = brokerTime.instant();
    return lateCommands.addAll(
        deadlines.keySet().stream()
            .filter(position -> now.isAfter(deadlines.get(position)))
            .toList());
  }

  private void deadLetterUnreadable(ConsumerRecord<String, byte[]> record, String reason) {
    deadLetters.add(DeadLetterFactory.of(topics, record, reason));
    LOGGER
        .atWarn()
        .addKeyValue("topic", record.topic())
        .addKeyValue("partition", record.partition())
        .addKeyValue("offset", record.offset())
        .addKeyValue("reason", reason)
        .log("unreadable record set aside");
    // A bad copy request raises no alert: its user learns of the refusal from an event, and
    // corrects it.
    if (!record.topic().equals(topics.copyRequests())) {
      metrics.countSetAside();
    }
  }

  /** Refuses a record that could not be decided, and informs its sender. */
  private void refuseAfterFailure(
      ConsumerRecord<String, byte[]> record, BatchChanges changes, String reason, Instant now) {
    deadLetters.add(DeadLetterFactory.of(topics, record, reason));
    if (record.topic().equals(topics.copyRequests())) {
      requestReader.refuseAfterFailure(record, changes, reason, now);
    } else if (record.topic().equals(topics.commands())) {
      try {
        decider.failCommand(changes, command(record), reason);
      } catch (MessageFormatException e) {
        throw new IllegalStateException("a command was read before, and cannot be read now", e);
      }
    }
  }

  private CommandMessage command(ConsumerRecord<String, byte[]> record)
      throws MessageFormatException {
    byte @Nullable [] value = record.value();
    if (value == null) {
      throw new MessageFormatException("record has no value");
    }
    return commandCodec.decode(value);
  }

  /**
   * Decides a record from an agent, or skips it if the region has exceeded its rate limit or has
   * another protocol. Skipping is safe: agents repeat their own messages, and the engine publishes
   * a task again if no report arrives.
   */
  @SuppressWarnings("checkstyle:IllegalCatch") // Rate-limits exceptions caused by a site.
  private void decideSiteRecord(
      ConsumerRecord<String, byte[]> record, BatchChanges changes, Instant now)
      throws MessageFormatException {
    if (!recordBucket.tryAdmit(record)) {
      metrics.countSetAside();
      return;
    }
    if (RegionMessageDecoder.hasOtherProtocol(record)
        || Region.of(changes.state(), Topics.regionOf(record.topic()))
            .filter(Region::isRemoved)
            .isPresent()) {
      return;
    }
    BatchChanges.Savepoint savepoint = changes.savepoint();
    try {
      dispatchSiteRecord(record, changes, now);
    } catch (MessageFormatException | RuntimeException e) {
      if (faultBucket.tryAcquire(record.topic(), 1, record.timestamp())) {
        throw e;
      }
      changes.undo(savepoint);
      metrics.countSetAside();
    }
  }

  private void dispatchSiteRecord(
      ConsumerRecord<String, byte[]> record, BatchChanges changes, Instant now)
      throws MessageFormatException {
    if (Topics.isRegistrations(record.topic())) {
      decideAgentRecord(record, changes, now);
    } else {
      decideReport(reportDecoder.decode(record), changes, now);
    }
  }

  private void decideReport(ReportMessage message, BatchChanges changes, Instant now) {
    if (advancesWork(message, changes.state())) {
      decider.report(changes, message, now);
    } else {
      decideUnsolicited(message, changes, () -> decider.report(changes, message, now));
    }
  }

  /**
   * Whether the report is about the progress or result of a task. Such reports are exempt from the
   * limit on a region's journal writes, because they can change only work that the engine has
   * assigned.
   */
  private static boolean advancesWork(ReportMessage message, ClusterState state) {
    if (message instanceof ReportMessage.KeyChanged changed) {
      return state.operation(changed.head().jobId()).isPresent();
    }
    if (message instanceof ReportMessage.AttemptFailed failed) {
      return !RETURNED_TASK_CODES.contains(failed.code());
    }
    return message instanceof ReportMessage.AttemptReport
        || message instanceof ReportMessage.AttemptsRunning;
  }

  private void decideAgentRecord(
      ConsumerRecord<String, byte[]> record, BatchChanges changes, Instant now)
      throws MessageFormatException {
    if (record.value() == null) {
      decider.agentLeft(RegionMessageDecoder.agent(record));
      return;
    }
    Duration recordAge = ageEstimator.ageOf(record);
    AgentMessage message = agentDecoder.decode(record);
    if (message instanceof AgentMessage.AgentRegistered agent) {
      var seenPosition = agent.seen();
      // Check an agent's claim that it has seen journal records which are now missing. This is
      // rate-limited, because even a forged claim costs a signature check.
      if (seenPosition.isPresent()
          && JournalRevision.history(changes.state()).lacks(seenPosition.get().position())
          && faultBucket.tryAcquire("positions of " + agent.region(), 1, record.timestamp())) {
        decider.checkJournalPosition(changes, agent.region(), seenPosition.get(), now);
      }
    }
    if (message instanceof AgentMessage.StoreOffered offer) {
      decideUnsolicited(offer, changes, () -> decider.storeOffered(changes, offer, now));
    } else if (message instanceof AgentMessage.LinksProbed links) {
      decider.roster().recordProbes(links);
    } else if (message instanceof AgentMessage.AgentRegistered registered
        // Old registrations are skipped: after a pause, the topic contains those of agents that
        // stopped long ago.
        && recordAge.compareTo(registered.heartbeatTimeout()) <= 0
        && decider.acceptsStore(changes, registered, now)
        // Rate-limit new agents, because each one makes the engine resend the region's directives.
        && (decider.roster().has(registered.qualifiedId(), changes.time())
            || tryCharge(registered, record.value().length, changes))) {
      if (!decider.roster().has(registered.qualifiedId(), changes.time())) {
        decideUnsolicited(
            registered, changes, () -> decider.agentJoined(changes, registered.region(), now));
      }
      decider.agentRegistered(registered, changes.time().minus(recordAge));
    }
  }

  /**
   * Runs the decision for a message that a region has sent on its own, not as the result of a task.
   * Drops the message if the region's token bucket is empty. Otherwise charges the bucket for the
   * bytes written, so that no region can flood the journal.
   */
  private void decideUnsolicited(
      MessageFromRegion message, BatchChanges changes, Runnable decision) {
    BatchChanges.Savepoint savepoint = changes.savepoint();
    if (tryCharge(message, 0, changes)) {
      decision.run();
      long bytes =
          changes.written(savepoint).mapToLong(entity -> JournalCodec.encode(entity).length).sum();
      var _ = tryCharge(message, bytes, changes);
    }
  }

  // Takes bytes from the region's token bucket for this message type. Each type has a separate
  // bucket, so that large store listings cannot block an agent's startup messages.
  private boolean tryCharge(MessageFromRegion message, long bytes, BatchChanges changes) {
    String bucketKey = StrictJson.nameOf(message.getClass()) + " of " + message.region();
    return unsolicitedBucket.tryAcquire(bucketKey, bytes, changes.time().toEpochMilli());
  }

  List<ProducerRecord<String, byte[]>> deadLetters() {
    return List.copyOf(deadLetters);
  }

  /** Writes the requests of the batch to the audit log, after the journal has stored the batch. */
  void onAppended() {
    deadlines.clear();
    lateCommands.clear();
    deadLetters.clear();
    requestReader.audit();
  }

  /** Discards the results of a batch that was undone. */
  void undo() {
    deadlines.clear();
    deadLetters.clear();
    requestReader.discardAudits();
  }
}
