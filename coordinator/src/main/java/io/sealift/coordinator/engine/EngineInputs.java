package io.sealift.coordinator.engine;

import io.sealift.coordinator.audit.CoordinatorAudit;
import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.job.JobDecider;
import io.sealift.coordinator.job.batch.Changes;
import io.sealift.coordinator.job.batch.Decision;
import io.sealift.coordinator.state.Region;
import io.sealift.copy.TraceParent;
import io.sealift.kafka.RecordAge;
import io.sealift.kafka.RegionCodec;
import io.sealift.kafka.Topics;
import io.sealift.kafka.TraceHeader;
import io.sealift.protocol.AgentMessage;
import io.sealift.protocol.JsonMessageCodec;
import io.sealift.protocol.MessageFormatException;
import io.sealift.protocol.ReportMessage;
import io.sealift.telemetry.TraceScope;
import io.sealift.telemetry.Traces;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
final class EngineInputs {
  private static final Logger LOGGER = LoggerFactory.getLogger(EngineInputs.class);
  private final JsonMessageCodec<CommandMessage> commands =
      JsonMessageCodec.of(CommandMessage.class);
  private final RegionCodec<ReportMessage> reports = RegionCodec.of(ReportMessage.class);
  private final RegionCodec<AgentMessage> agents = RegionCodec.of(AgentMessage.class);
  private final JobDecider decider;
  private final CopyRequests requests;
  private final RecordAge age;
  private final EngineMetrics metrics;
  private final List<ProducerRecord<String, byte[]>> deadLetters = new ArrayList<>();
  private final Traces traces = new Traces();

  EngineInputs(
      JobDecider decider,
      RequestAuthenticator authenticator,
      CoordinatorAudit audits,
      InstantSource clock,
      EngineMetrics metrics) {
    this.decider = decider;
    this.requests = new CopyRequests(decider, authenticator, audits);
    this.age = new RecordAge(clock);
    this.metrics = metrics;
  }

  /** Sets the current ends of the topics. Records from there on are new. */
  void readingFrom(Map<TopicPartition, Long> ends) {
    age.readingFrom(ends);
  }

  Decision decision(ConsumerRecord<String, byte[]> record, Changes changes, Instant now) {
    return new Decision(
        RecordKey.place(record),
        () -> inItsTrace(record, changes, () -> decide(record, changes, now)),
        reason -> inItsTrace(record, changes, () -> giveUp(record, changes, reason, now)));
  }

  private void inItsTrace(ConsumerRecord<String, byte[]> record, Changes changes, Runnable work) {
    Optional<TraceParent> trace = trace(record);
    changes.causedBy(trace);
    trace.ifPresentOrElse(its -> TraceScope.run(its, work), work);
    changes.causedBy(Optional.empty());
  }

  // For commands and reports, the sender has already created the span.
  private Optional<TraceParent> trace(ConsumerRecord<String, byte[]> record) {
    String header = TraceHeader.text(record.headers());
    return switch (record.topic()) {
      case Topics.COPY_REQUESTS -> Optional.of(traces.next(header));
      case Topics.COMMANDS -> TraceParent.parse(header).or(() -> Optional.of(traces.begin()));
      default -> TraceParent.parse(header);
    };
  }

  private void decide(ConsumerRecord<String, byte[]> record, Changes changes, Instant now) {
    try {
      switch (record.topic()) {
        case Topics.COMMANDS -> command(record, changes, now);
        case Topics.COPY_REQUESTS -> requests.decide(record, changes, now);
        default -> {
          if (Region.of(changes.state(), Topics.regionOf(record.topic()))
              .filter(Region::isRemoved)
              .isPresent()) {
            return;
          }
          if (record.topic().startsWith(Topics.ALL_AGENTS)) {
            agent(record, changes, now);
          } else {
            decider.report(changes, reports.decode(record), now);
          }
        }
      }
    } catch (MessageFormatException e) {
      unreadable(record, String.valueOf(e.getMessage()));
    }
  }

  private void command(ConsumerRecord<String, byte[]> record, Changes changes, Instant now)
      throws MessageFormatException {
    if (record.value() == null) {
      return; // A command sender wrote this empty record to learn the broker's time.
    }
    if (CommandDeadline.isMissed(record)
        || age.of(record).compareTo(KafkaCommandSender.TIMEOUT) > 0) {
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
    decider.command(changes, command(record), now);
  }

  private void unreadable(ConsumerRecord<String, byte[]> record, String reason) {
    deadLetters.add(DeadLetter.of(record, reason));
    LOGGER
        .atWarn()
        .addKeyValue("topic", record.topic())
        .addKeyValue("partition", record.partition())
        .addKeyValue("offset", record.offset())
        .addKeyValue("reason", reason)
        .log("unreadable record set aside");
    // A bad copy request raises no alert: its user learns of the refusal from an event, and
    // corrects it.
    if (!record.topic().equals(Topics.COPY_REQUESTS)) {
      metrics.setAside();
    }
  }

  /** Refuses a record that could not be decided, and informs its sender. */
  private void giveUp(
      ConsumerRecord<String, byte[]> record, Changes changes, String reason, Instant now) {
    deadLetters.add(DeadLetter.of(record, reason));
    if (record.topic().equals(Topics.COPY_REQUESTS)) {
      requests.giveUp(record, changes, reason, now);
    } else if (record.topic().equals(Topics.COMMANDS)) {
      try {
        decider.giveUp(changes, command(record), reason);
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
    return commands.decode(value);
  }

  private void agent(ConsumerRecord<String, byte[]> record, Changes changes, Instant now)
      throws MessageFormatException {
    if (record.value() == null) {
      decider.agentLeft(RegionCodec.agent(record));
      return;
    }
    Duration recordAge = age.of(record);
    AgentMessage message = agents.decode(record);
    if (message instanceof AgentMessage.StoreOffered offer) {
      decider.storeOffered(changes, offer, now);
    } else if (message instanceof AgentMessage.LinksProbed links) {
      decider.roster().probed(links);
    } else if (message instanceof AgentMessage.AgentRegistered registered
        // Old registrations are skipped: after a pause, the topic contains those of agents that
        // stopped long ago.
        && recordAge.toSeconds() <= AgentMessage.SILENCE_SECONDS
        && decider.acceptsStore(changes, registered, now)) {
      decider.agent(registered, changes.time().minus(recordAge));
    }
  }

  List<ProducerRecord<String, byte[]>> deadLetters() {
    return List.copyOf(deadLetters);
  }

  /** Writes the requests of the batch to the audit log, after the journal has stored the batch. */
  void appended() {
    deadLetters.clear();
    requests.audit();
  }

  /** Discards the results of a batch that was undone. */
  void undo() {
    deadLetters.clear();
    requests.forget();
  }
}
