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
import io.sealift.security.signature.TextVerifier;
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
  private final TextVerifier verifier;
  private final AgentRoster roster = new AgentRoster();
  private final TaskLiveness liveness = new TaskLiveness();
  private final RegionWorkQueue regionQueue = new RegionWorkQueue();
  private final RateLimitRebalancer rebalancer = new RateLimitRebalancer(roster, regionQueue);
  private final ReplicationWorkQueue replicationQueue = new ReplicationWorkQueue();
  private final RegionAbsenceDetector absenceDetector = new RegionAbsenceDetector();
  private final HostSilenceDetector hostSilenceDetector = new HostSilenceDetector();
  private final DamagedSnapshotCursor damagedCursor = new DamagedSnapshotCursor();
  private Instant lastExpiryCheck = Instant.EPOCH;
  private Instant lastRound = Instant.EPOCH;

  public EngineDecider(EnginePolicy policy, IdSource ids, TextVerifier verifier) {
    this.policy = policy;
    this.ids = ids;
    this.verifier = verifier;
  }

  public EnginePolicy policy() {
    return policy;
  }

  public AgentRoster roster() {
    return roster;
  }

  private DecisionContext context(BatchChanges changes, Instant now) {
    return new DecisionContext(changes, policy, roster, liveness, ids, verifier, now);
  }

  public void ownershipClaimed(BatchChanges changes, Instant now) {
    new RegionDecider(context(changes, now)).reconcile();
  }

  /**
   * Starts a new term, which is the period in which one coordinator owns the engine, and checks
   * whether the journal has lost records. Must be the new owner's first decision.
   *
   * @param markedPosition the newest journal position that this coordinator has ever seen
   */
  public void startTerm(
      BatchChanges changes, JournalPosition markedPosition, String coordinatorId, Instant now) {
    new JournalLossDetector(context(changes, now)).startTerm(markedPosition, coordinatorId);
  }

  /**
   * Checks the journal position that a site has seen, to detect lost journal records. Must be
   * called before the engine accepts the agent's registration that carries the position.
   */
  public void checkJournalPosition(
      BatchChanges changes, RegionId region, SignedJournalPosition seenPosition, Instant now) {
    if (new JournalLossDetector(context(changes, now)).checkPosition(region, seenPosition)) {
      // Reset the caches: a detected journal loss removes all tasks and pauses all replication
      // rules.
      batchUndone();
    }
  }

  public void command(BatchChanges changes, CommandMessage message, Instant now) {
    BatchChanges.Savepoint savepoint = changes.savepoint();
    new CommandDecider(context(changes, now)).decide(message);
    if (message.command() instanceof RegionCommand) {
      // Check all replication rules again, because the set of regions may have changed.
      replicationQueue.reset();
    } else if (message.command() instanceof ImageVersionCommand.HostsHeard heard) {
      hostSilenceDetector.recordReports(changes, heard);
    }
    new JobEventFactory(ids, now).emitKeyRingEvents(changes, savepoint);
  }

  /**
   * Accepts or refuses a copy request from Kafka, and emits the answer as an event. The caller must
   * have verified the request's signature.
   */
  public KafkaRequestResult request(
      BatchChanges changes,
      AccountId account,
      CopyRequest request,
      RefusedRequest.RecordPosition recordPosition,
      Instant now) {
    return new KafkaRequestDecider(context(changes, now), account, recordPosition).copy(request);
  }

  /**
   * Decides a cancel request from Kafka. The caller has verified the signature and the scope of the
   * access key.
   */
  public KafkaRequestResult cancel(
      BatchChanges changes,
      AccountId account,
      CancelRequest request,
      RefusedRequest.RecordPosition recordPosition,
      Instant now) {
    return new KafkaRequestDecider(context(changes, now), account, recordPosition).cancel(request);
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
    BatchChanges.Savepoint savepoint = changes.savepoint();
    decide(changes, message, now);
    new JobEventFactory(ids, now).emitKeyRingEvents(changes, savepoint);
  }

  private void decide(BatchChanges changes, ReportMessage message, Instant now) {
    if (message instanceof ReportMessage.AttemptsRunning running) {
      running.attempts().forEach(attempt -> onAttemptRunning(changes, attempt));
      return;
    }
    if (message instanceof ReportMessage.KeyRingChecked checked) {

      new KeyRingDecider(context(changes, now)).onChecked(checked);
      return;
    }
    if (message instanceof ReportMessage.AttemptReport report
        && !recordAttemptHeartbeat(changes, report.head())) {
      return;
    }
    if (message instanceof ReportMessage.SegmentSealed sealed) {
      // Only copies report their times. Uploads take no place in the window.
      if (sealed.times().isPresent()) {
        regionQueue
            .window()
            .recordFinished(sealed.head().region(), sealed.receipt().plainBytes(), changes.time());
      }
      liveness.recordUpload(
          new TargetId(sealed.head().jobId(), sealed.head().region()), changes.time());
    }
    new AgentReportDecider(context(changes, now)).decide(message);
  }

  private void onAttemptRunning(BatchChanges changes, ReportMessage.RunningAttempt attempt) {
    if (recordAttemptHeartbeat(changes, attempt.head())) {
      liveness.recordProgress(attempt.head().taskId(), attempt.bytesDone());
      liveness.recordUpload(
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
  private boolean recordAttemptHeartbeat(BatchChanges changes, TaskHeader header) {
    if (isOfAnotherRegion(changes.state(), header)) {
      changes.countFenced();
      return false;
    }
    changes
        .state()
        .task(header.taskId())
        .ifPresent(task -> liveness.recordHeartbeat(task, header.dispatch(), changes.time()));
    return true;
  }

  private static boolean isOfAnotherRegion(ClusterState state, TaskHeader header) {
    Stream<RegionId> task = state.task(header.taskId()).map(AgentTask::region).stream();
    Stream<RegionId> operation = state.operation(header.jobId()).map(Operation::region).stream();
    return Stream.concat(task, operation).anyMatch(region -> !region.equals(header.region()));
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
    new StoreAssignmentDecider(context(changes, now)).onStoreOffered(offer);
  }

  /**
   * Records a registration of an agent.
   *
   * @param receivedAt when the registration arrived, by the {@link EngineClock}
   */
  public void agentRegistered(AgentMessage.AgentRegistered agent, Instant receivedAt) {
    roster.recordRegistration(policy.withoutUntrustedClaim(agent), receivedAt);
    absenceDetector.recordRegistration(agent.region(), agent.program(), receivedAt);
    regionQueue.add(agent.region());
  }

  /**
   * Retries the tasks that wait for this region's upgrade. Must be called when an unknown agent
   * registers, as happens after an upgrade of the agent or of this coordinator.
   */
  public void agentJoined(BatchChanges changes, RegionId region, Instant now) {
    new TaskRetryScheduler(context(changes, now)).onAgentJoined(region);
  }

  public void agentLeft(QualifiedAgentId agent) {
    roster.recordDeparture(agent);
    regionQueue.add(agent.region());
  }

  public void advance(BatchChanges changes, Instant now) {
    dueDecisions(changes, now, subject -> false).forEach(decision -> decision.action().run());
  }

  /**
   * Resets the in-memory caches and queues that are derived from the cluster state. Must be called
   * after a whole batch of decisions was undone.
   */
  public void batchUndone() {
    liveness.resetTracking();
    rebalancer.reset();
    replicationQueue.reset();
  }

  public boolean hasDueRegions() {
    return !regionQueue.isEmpty();
  }

  /**
   * Returns the decisions that are due now, to be made one by one in this order.
   *
   * @param isSkipped tests a {@link Decision#subject}; matching decisions are omitted
   */
  public List<Decision> dueDecisions(
      BatchChanges changes, Instant now, Predicate<String> isSkipped) {
    TimeoutDecider timeouts = new TimeoutDecider(context(changes, now));
    if (lastRound.plus(ROUND_INTERVAL).isBefore(changes.time())) {
      lastRound = changes.time();
      roster.regions(changes.time()).forEach(regionQueue::add);
    }
    List<RegionId> regions = regionQueue.next(changes.state());
    List<Decision> decisions = new ArrayList<>(timeouts.taskChecks(regions));
    if (lastExpiryCheck.plus(EXPIRY_INTERVAL).isBefore(changes.time())) {
      if (!timeouts.hasBacklog(isSkipped)) {
        lastExpiryCheck = changes.time();
      }
      decisions.add(Decision.repeated("silent hosts", () -> hostSilenceDetector.check(changes)));
      decisions.addAll(timeouts.expiries(isSkipped));
      decisions.add(
          Decision.repeated("absent regions", () -> absenceDetector.check(changes, roster, now)));
    }
    TaskDispatcher dispatcher = new TaskDispatcher(context(changes, now), regionQueue);
    decisions.addAll(dispatcher.dispatchDecisions(regions));
    decisions.addAll(rebalancer.decisions(changes, regions));
    for (RegionId region : regions) {
      decisions.add(
          Decision.repeated(
              "scrub and repairs of region " + region, () -> maintainRegion(changes, region, now)));
    }
    var dueNames = replicationQueue.next(changes.state(), changes.time());
    for (ImageNameId nameId : dueNames) {
      decisions.add(
          Decision.repeated(ImageNameRecord.KIND + nameId, () -> replicate(changes, nameId, now)));
    }
    if (!dueNames.isEmpty()) {
      decisions.add(Decision.repeated("copies of rules", dispatcher::startRuleCopies));
    }
    decisions.removeIf(decision -> isSkipped.test(decision.subject()));
    return decisions;
  }

  private void replicate(BatchChanges changes, ImageNameId nameId, Instant now) {

    replicationQueue.scheduleAt(
        nameId,
        new ReplicationReconciler(context(changes, now))
            .reconcile(nameId)
            .map(changes.time()::plus));
  }

  private void maintainRegion(BatchChanges changes, RegionId region, Instant now) {
    if (roster.agents(region, changes.time()) == 0) {
      return;
    }
    changes.remove(RegionAbsence.KIND + region);
    if (IntegrityCheckDecider.mayRun(changes.state(), region)) {
      new ScrubScheduler(context(changes, now)).advance(region);
      new RepairDecider(context(changes, now))
          .startDue(damagedCursor.next(changes.state(), region));
    }
  }
}
