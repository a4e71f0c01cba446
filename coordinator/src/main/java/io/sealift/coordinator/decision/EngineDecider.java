package io.sealift.coordinator.decision;

import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.command.RegionCommand;
import io.sealift.coordinator.decision.batch.AgentRoster;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.batch.Decision;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.batch.EngineClock;
import io.sealift.coordinator.decision.batch.EnginePolicy;
import io.sealift.coordinator.decision.batch.JobEventFactory;
import io.sealift.coordinator.decision.batch.RefusedRequest;
import io.sealift.coordinator.decision.batch.RegionWorkQueue;
import io.sealift.coordinator.decision.batch.TaskLiveness;
import io.sealift.coordinator.decision.key.KeyRingDecider;
import io.sealift.coordinator.decision.region.JournalLossDetector;
import io.sealift.coordinator.decision.region.RegionDecider;
import io.sealift.coordinator.decision.region.StoreAssignmentDecider;
import io.sealift.coordinator.decision.scrub.DamagedSnapshotCursor;
import io.sealift.coordinator.decision.scrub.IntegrityCheckDecider;
import io.sealift.coordinator.decision.scrub.RepairDecider;
import io.sealift.coordinator.decision.scrub.ScrubScheduler;
import io.sealift.coordinator.decision.version.ReplicationReconciler;
import io.sealift.coordinator.decision.version.ReplicationWorkQueue;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.IdSource;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.CancelRequest;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.JournalPosition;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.SignedJournalPosition;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.security.ticket.TextVerifier;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Makes all decisions of the engine. It takes an input and the time, and adds the resulting changes
 * to {@link BatchChanges}. It also keeps some data in memory only, such as the last reports of
 * agents. That data affects only the timing of tasks and a target's reported progress, never a
 * result. Confined to the engine's thread.
 */
public final class EngineDecider {
  private static final Duration ROUND_INTERVAL = Duration.ofSeconds(2);
  private static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(10);
  private final EnginePolicy policy;
  private final IdSource ids;
  private final TextVerifier signatures;
  private final AgentRoster roster = new AgentRoster();
  private final TaskLiveness liveness = new TaskLiveness();
  private final RegionWorkQueue visits = new RegionWorkQueue();
  private final RateLimitRebalancer shares = new RateLimitRebalancer(roster, visits);
  private final ReplicationWorkQueue names = new ReplicationWorkQueue();
  private final RegionAbsenceDetector absences = new RegionAbsenceDetector();
  private final HostSilenceDetector hosts = new HostSilenceDetector();
  private final DamagedSnapshotCursor damaged = new DamagedSnapshotCursor();
  private Instant lastExpiry = Instant.EPOCH;
  private Instant lastRound = Instant.EPOCH;

  public EngineDecider(EnginePolicy policy, IdSource ids, TextVerifier signatures) {
    this.policy = policy;
    this.ids = ids;
    this.signatures = signatures;
  }

  public EnginePolicy policy() {
    return policy;
  }

  public AgentRoster roster() {
    return roster;
  }

  private DecisionContext context(BatchChanges changes, Instant now) {
    return new DecisionContext(changes, policy, roster, liveness, ids, signatures, now);
  }

  public void ownershipClaimed(BatchChanges changes, Instant now) {
    new RegionDecider(context(changes, now)).reconcile();
  }

  /**
   * Starts a new term, which is the period in which one coordinator owns the engine, and checks
   * whether the journal has lost records. Must be the new owner's first decision.
   *
   * @param marked the newest journal position that this coordinator has ever seen
   */
  public void startTerm(
      BatchChanges changes, JournalPosition marked, String coordinatorId, Instant now) {
    new JournalLossDetector(context(changes, now)).startTerm(marked, coordinatorId);
  }

  /**
   * Checks the journal position that a site has seen, to detect lost journal records. Must be
   * called before the engine accepts the agent's registration that carries the position.
   */
  public void positionShown(
      BatchChanges changes, RegionId region, SignedJournalPosition seen, Instant now) {
    if (new JournalLossDetector(context(changes, now)).checkPosition(region, seen)) {
      // Reset the caches: a detected journal loss removes all tasks and pauses all replication
      // rules.
      batchUndone();
    }
  }

  public void command(BatchChanges changes, CommandMessage message, Instant now) {
    BatchChanges.Savepoint before = changes.savepoint();
    new CommandDecider(context(changes, now)).decide(message);
    if (message.command() instanceof RegionCommand) {
      // Check all replication rules again, because the set of regions may have changed.
      names.reset();
    } else if (message.command() instanceof ImageVersionCommand.HostsHeard heard) {
      hosts.heard(changes, heard);
    }
    new JobEventFactory(ids, now).keyRings(changes, before);
  }

  /**
   * Accepts or refuses a copy request from Kafka, and emits the answer as an event. The caller must
   * have verified the request's signature.
   */
  public KafkaRequestResult request(
      BatchChanges changes,
      AccountId account,
      CopyRequest request,
      RefusedRequest.RecordPosition sent,
      Instant now) {
    return new KafkaRequestDecider(context(changes, now), account, sent).copy(request);
  }

  /**
   * Decides a cancel request from Kafka. The caller has verified the signature and the scope of the
   * access key.
   */
  public KafkaRequestResult cancel(
      BatchChanges changes,
      AccountId account,
      CancelRequest request,
      RefusedRequest.RecordPosition sent,
      Instant now) {
    return new KafkaRequestDecider(context(changes, now), account, sent).cancel(request);
  }

  public void refuse(BatchChanges changes, RefusedRequest request, Instant now) {
    changes.emit(new JobEventFactory(ids, now).refused(request));
  }

  public void failCommand(BatchChanges changes, CommandMessage message, String reason) {
    changes.put(
        new CommandOutcome(
            message.commandId(),
            Optional.empty(),
            Optional.of(Refusal.of(RefusalReason.INTERNAL, "server", reason)),
            changes.time()));
  }

  /** Decides a report of an agent. Reports about work of another region are ignored. */
  public void report(BatchChanges changes, ReportMessage message, Instant now) {
    BatchChanges.Savepoint before = changes.savepoint();
    decide(changes, message, now);
    new JobEventFactory(ids, now).keyRings(changes, before);
  }

  private void decide(BatchChanges changes, ReportMessage message, Instant now) {
    if (message instanceof ReportMessage.AttemptsRunning running) {
      running.attempts().forEach(attempt -> running(changes, attempt));
      return;
    }
    if (message instanceof ReportMessage.KeyRingChecked checked) {

      new KeyRingDecider(context(changes, now)).checked(checked);
      return;
    }
    if (message instanceof ReportMessage.AttemptReport report && !heard(changes, report.head())) {
      return;
    }
    if (message instanceof ReportMessage.SegmentSealed sealed) {
      liveness.uploaded(
          new TargetId(sealed.head().jobId(), sealed.head().region()), changes.time());
    }
    new AgentReportDecider(context(changes, now)).decide(message);
  }

  private void running(BatchChanges changes, ReportMessage.RunningAttempt attempt) {
    if (heard(changes, attempt.head())) {
      liveness.advanced(attempt.head().taskId(), attempt.bytesDone());
      liveness.uploaded(
          new TargetId(attempt.head().jobId(), attempt.head().region()), changes.time());
      // Once the current attempt makes progress, clear the stall recorded for an earlier attempt.
      // Otherwise users could see that outdated problem for hours.
      changes
          .state()
          .task(attempt.head().taskId())
          .filter(task -> task.hasStalled() && task.phase() == AgentTask.Phase.DISPATCHED)
          .filter(task -> task.dispatch() == attempt.head().dispatch() && attempt.bytesDone() > 0)
          .ifPresent(task -> changes.put(task.withoutOutage()));
    }
  }

  /**
   * Records that an attempt is alive. Returns false if the task belongs to another region than the
   * report.
   */
  private boolean heard(BatchChanges changes, TaskHeader head) {
    if (isOfAnotherRegion(changes.state(), head)) {
      changes.countFenced();
      return false;
    }
    changes
        .state()
        .task(head.taskId())
        .ifPresent(task -> liveness.heard(task, head.dispatch(), changes.time()));
    return true;
  }

  private static boolean isOfAnotherRegion(ClusterState state, TaskHeader head) {
    Stream<RegionId> task = state.task(head.taskId()).map(AgentTask::region).stream();
    Stream<RegionId> operation = state.operation(head.jobId()).map(Operation::region).stream();
    return Stream.concat(task, operation).anyMatch(region -> !region.equals(head.region()));
  }

  /**
   * Whether an agent uses the store of its region. Registrations of agents with another store do
   * not count.
   */
  public boolean acceptsStore(
      BatchChanges changes, AgentMessage.AgentRegistered agent, Instant now) {
    return new StoreAssignmentDecider(context(changes, now)).accepts(agent);
  }

  /**
   * Decides whether a starting agent may use its store as the region's store. The agent waits for
   * the answer before it registers.
   */
  public void storeOffered(BatchChanges changes, AgentMessage.StoreOffered offer, Instant now) {
    new StoreAssignmentDecider(context(changes, now)).offered(offer);
  }

  /**
   * Records a registration of an agent.
   *
   * @param heardAt when the registration arrived, by the {@link EngineClock}
   */
  public void agentRegistered(AgentMessage.AgentRegistered agent, Instant heardAt) {
    roster.heard(policy.believed(agent), heardAt);
    absences.heard(agent.region(), agent.program(), heardAt);
    visits.add(agent.region());
  }

  /**
   * Retries the tasks that wait for this region's upgrade. Must be called when an unknown agent
   * registers, as happens after an upgrade of the agent or of this coordinator.
   */
  public void agentJoined(BatchChanges changes, RegionId region, Instant now) {
    new TaskRetryScheduler(context(changes, now)).agentJoined(region);
  }

  public void agentLeft(QualifiedAgentId agent) {
    roster.left(agent);
    visits.add(agent.region());
  }

  public void advance(BatchChanges changes, Instant now) {
    due(changes, now, subject -> false).forEach(decision -> decision.work().run());
  }

  /**
   * Resets the in-memory caches and queues that are derived from the cluster state. Must be called
   * after a whole batch of decisions was undone.
   */
  public void batchUndone() {
    liveness.resetTracking();
    shares.forget();
    names.reset();
  }

  public boolean hasDueRegions() {
    return !visits.isEmpty();
  }

  /**
   * Returns the decisions that are due now, to be made one by one in this order.
   *
   * @param isSkipped tests a {@link Decision#subject}; matching decisions are omitted
   */
  public List<Decision> due(BatchChanges changes, Instant now, Predicate<String> isSkipped) {
    TimeoutDecider clock = new TimeoutDecider(context(changes, now));
    if (lastRound.plus(ROUND_INTERVAL).isBefore(changes.time())) {
      lastRound = changes.time();
      roster.regions(changes.time()).forEach(visits::add);
    }
    List<RegionId> regions = visits.next(changes.state());
    List<Decision> due = new ArrayList<>(clock.checks(regions));
    if (lastExpiry.plus(EXPIRY_INTERVAL).isBefore(changes.time())) {
      if (!clock.isBehind(isSkipped)) {
        lastExpiry = changes.time();
      }
      due.add(Decision.repeated("silent hosts", () -> hosts.check(changes)));
      due.addAll(clock.expiries(isSkipped));
      due.add(Decision.repeated("absent regions", () -> absences.check(changes, roster, now)));
    }
    TaskDispatcher dispatcher = new TaskDispatcher(context(changes, now), visits);
    due.addAll(dispatcher.dispatches(regions));
    due.addAll(shares.decisions(changes, regions));
    for (RegionId region : regions) {
      due.add(
          Decision.repeated(
              "scrub and repairs of region " + region, () -> maintain(changes, region, now)));
    }
    var dueNames = names.next(changes.state(), changes.time());
    for (ImageNameId nameId : dueNames) {
      due.add(
          Decision.repeated(ImageNameRecord.KIND + nameId, () -> replicate(changes, nameId, now)));
    }
    if (!dueNames.isEmpty()) {
      due.add(Decision.repeated("copies of rules", dispatcher::startRuleCopies));
    }
    due.removeIf(decision -> isSkipped.test(decision.subject()));
    return due;
  }

  private void replicate(BatchChanges changes, ImageNameId nameId, Instant now) {

    names.scheduleAt(
        nameId,
        new ReplicationReconciler(context(changes, now))
            .reconcile(nameId)
            .map(changes.time()::plus));
  }

  private void maintain(BatchChanges changes, RegionId region, Instant now) {
    if (roster.agents(region, changes.time()) == 0) {
      return;
    }
    changes.remove(RegionAbsence.KIND + region);
    if (IntegrityCheckDecider.mayRun(changes.state(), region)) {
      new ScrubScheduler(context(changes, now)).advance(region);
      new RepairDecider(context(changes, now)).startDue(damaged.next(changes.state(), region));
    }
  }
}
