package io.sealift.benchmark.scale;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.decision.EngineDecider;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.batch.EnginePolicy;
import io.sealift.coordinator.decision.message.TaskMessageFactory;
import io.sealift.coordinator.decision.message.TaskTicketIssuer;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.AgentId;
import io.sealift.model.AttemptId;
import io.sealift.model.IdSource;
import io.sealift.model.RandomIdSource;
import io.sealift.model.SnapshotId;
import io.sealift.model.TaskId;
import io.sealift.protocol.api.TransferApi.UploadedDisk;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.JobEventMessage;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.ticket.TicketSigner;
import io.sealift.runtime.json.StrictJson;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.security.signature.TextSigner;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Decides like the engine, and writes the same messages and journal records, but to no broker. Time
 * passes only when the caller says so. Confined to one thread.
 */
final class BrokerlessEngine {
  private static final TextSigner ENTRIES = new TextSigner(List.of(new byte[32]));

  private static final Duration COMMAND = Duration.ofMillis(1);

  final ClusterState state = new ClusterState();

  /** The journal as Kafka compacts it, if the caller has asked for it. */
  Optional<Map<String, Entity>> liveRecords = Optional.empty();

  /** The records that the engine has written. */
  long records;

  private final IdSource ids = new RandomIdSource();
  private final TicketSigner signer = new TicketSigner("bench", SystemRuntime.INSTANCE.monotonic());
  private final JsonMessageCodec<Entity> entities = JsonMessageCodec.of(Entity.class);
  private final JsonMessageCodec<TaskMessage> tasks = JsonMessageCodec.of(TaskMessage.class);
  private final JsonMessageCodec<ReportMessage> reports =
      JsonMessageCodec.stamping(ReportMessage.class);
  private final EngineDecider decider;
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");

  BrokerlessEngine(EnginePolicy policy) {
    this.decider = new EngineDecider(policy, ids, ENTRIES.verifier());
    decider.ownershipClaimed(new BatchChanges(state, now), now);
  }

  Instant now() {
    return now;
  }

  String newId() {
    return ids.next();
  }

  void pass(Duration time) {
    now = now.plus(time);
  }

  void heard(AgentRegistered agent) {
    decider.agentRegistered(agent, now);
  }

  /** Decides a command that must succeed, and returns its subject. */
  String command(AccountId account, Command command, List<TaskMessage> published)
      throws IOException {
    pass(COMMAND);
    CommandMessage message =
        new CommandMessage("c-" + ids.next(), account, command, Optional.empty());
    BatchChanges changes = new BatchChanges(state, now);
    decider.command(changes, message, now);
    published.addAll(written(changes));
    CommandOutcome outcome =
        state
            .find(CommandOutcome.class, CommandOutcome.key(message.commandId()))
            .orElseThrow(() -> new IOException("no outcome of " + message.commandId()));
    return outcome
        .subject()
        .orElseThrow(() -> new IOException("a command was refused: " + outcome.refusal()));
  }

  /** Reports the segments of a prepared import with one disk, and completes the import. */
  void upload(
      TargetId target,
      AccountId account,
      int segments,
      StubAgents agents,
      List<TaskMessage> published)
      throws IOException {
    TargetCopy prepared = state.target(target).orElseThrow();
    if (!(prepared.state() instanceof TargetState.Creating)) {
      throw new IOException("an import is not prepared: " + prepared.state());
    }
    SnapshotId snapshot = prepared.snapshots().get(0);
    List<Integer> all = IntStream.range(0, segments).boxed().toList();
    List<byte[]> uploads = new ArrayList<>();
    for (int segment : all) {
      AttemptId attempt = agents.attempt();
      TaskHeader head =
          new TaskHeader(new TaskId(TaskId.PREFIX + newId()), 1, target.jobId(), target.region());
      uploads.add(
          reports.encode(
              new ReportMessage.SegmentSealed(
                  head,
                  attempt,
                  AgentId.of(target.region(), 1),
                  snapshot,
                  agents.receipt(segment, attempt))));
    }
    published.addAll(step(uploads));
    command(
        account,
        new Command.CompleteImport(target.jobId(), List.of(new UploadedDisk(snapshot, all))),
        published);
  }

  boolean hasDueRegions() {
    return decider.hasDueRegions();
  }

  /** Decides a batch of reports, and everything that is due. Returns the tasks to publish. */
  List<TaskMessage> step(List<byte[]> batch) throws IOException {
    BatchChanges changes = new BatchChanges(state, now);
    for (byte[] report : batch) {
      try {
        decider.report(changes, reports.decode(report), now);
      } catch (MessageFormatException e) {
        throw new IOException(e);
      }
    }
    return written(changes);
  }

  private List<TaskMessage> written(BatchChanges changes) throws IOException {
    decider.advance(changes, now);
    changes.records().values().forEach(record -> record.ifPresent(entities::encode));
    records += changes.records().size();
    liveRecords.ifPresent(live ->
        changes
            .records()
            .forEach((key, record) -> {
              live.remove(key);
              record.ifPresent(entity -> live.put(key, entity));
            }));
    TaskTicketIssuer tickets =
        new TaskTicketIssuer(signer::sign, signer.now(), EnginePolicy.TICKET_VALIDITY);
    TaskMessageFactory factory = new TaskMessageFactory(state, tickets, ENTRIES);
    List<TaskMessage> published = new ArrayList<>();
    changes.tasks().forEach(task -> factory.of(task).ifPresent(published::add));
    published.forEach(tasks::encode);
    for (JobEventMessage event : changes.events()) {
      StrictJson.mapper().writeValueAsBytes(event);
    }
    return published;
  }
}
