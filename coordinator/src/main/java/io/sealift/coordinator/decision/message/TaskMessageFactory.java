package io.sealift.coordinator.decision.message;

import io.sealift.coordinator.decision.lifecycle.SnapshotCommitBatch;
import io.sealift.coordinator.policy.copy.DeltaBaseSelector;
import io.sealift.coordinator.policy.copy.SharedFiles;
import io.sealift.coordinator.policy.routing.AwaitedRegions;
import io.sealift.coordinator.policy.routing.HubRouting;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.PendingSnapshotDeletion;
import io.sealift.coordinator.state.RateLimit;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.Uplink;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.cluster.CatalogEntry;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.BandwidthCalendar;
import io.sealift.protocol.message.CommittedSnapshot;
import io.sealift.protocol.message.SegmentToCommit;
import io.sealift.protocol.message.SnapshotPlan;
import io.sealift.protocol.message.SnapshotToCommit;
import io.sealift.protocol.message.SnapshotVerificationRange;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TransferMode;
import io.sealift.protocol.ticket.TransferTicket;
import io.sealift.security.signature.TextSigner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Turns a task of the journal into the message that agents receive, adding details from the cluster
 * state and the tickets that the task needs.
 *
 * @param signer signs the catalogue entries that agents write into manifests
 */
public record TaskMessageFactory(ClusterState state, TaskTicketIssuer tickets, TextSigner signer) {
  /** Returns the message of a task, or empty if its target no longer exists. */
  public Optional<TaskMessage> of(AgentTask task) {
    if (task.work() instanceof AgentTask.Delete delete) {
      return Optional.of(
          new TaskMessage.DeleteSnapshots(
              task.head(state),
              delete.snapshots(),
              delete.snapshots().stream()
                  .filter(id ->
                      state
                          .find(PendingSnapshotDeletion.class, PendingSnapshotDeletion.key(id))
                          .filter(PendingSnapshotDeletion::unfinished)
                          .isPresent())
                  .toList()));
    }
    if (task.work() instanceof AgentTask.Check check) {
      return Optional.of(
          new TaskMessage.VerifySnapshots(
              task.head(state), check.snapshots(), check.maxBytesPerSecond()));
    }
    if (task.work() instanceof AgentTask.Operate) {
      return state.operation(task.jobId()).map(operation -> operationMessage(task, operation));
    }
    Optional<TargetCopy> target =
        state.target(task.targetId()).filter(candidate -> !candidate.state().isTerminal());
    if (target.isEmpty()) {
      return Optional.empty();
    }
    if (task.work() instanceof AgentTask.Link) {
      return Optional.of(linkMessage(task, target.get()));
    }
    if (task.work() instanceof AgentTask.Segment work) {
      return Optional.of(copySegmentMessage(task, target.get(), work));
    }

    return Optional.of(
        task.work() instanceof AgentTask.Commit
            ? commitMessage(task, target.get())
            : prepareMessage(task, target.get()));
  }

  private TaskMessage operationMessage(AgentTask task, Operation operation) {
    if (operation.kind() instanceof Operation.KeyChange change) {
      return new TaskMessage.ChangeKey(
          task.head(state),
          change.action(),
          change.keyId(),
          operation.account(),
          change.description(),
          change.deletionDays(),
          change.rotationSeconds(),
          change.enable());
    }

    if (operation.kind() instanceof Operation.Rebuild rebuild) {
      return new TaskMessage.ReadManifests(task.head(state), rebuild.tally().after());
    }
    Operation.Verification verification = (Operation.Verification) operation.kind();
    List<SnapshotVerificationRange> checks =
        verification.snapshots().stream()
            .flatMap(id -> state.snapshot(id).stream())
            .flatMap(disk -> disk.fullVerificationRange().stream())
            .toList();
    return new TaskMessage.VerifySnapshots(task.head(state), checks, Optional.empty());
  }

  private TaskMessage prepareMessage(AgentTask task, TargetCopy target) {
    List<SnapshotPlan> plans = new ArrayList<>();
    List<String> grants = new ArrayList<>();
    long requiredBytes = 0;
    for (SnapshotId id : target.snapshots()) {
      Snapshot snapshot = snapshot(id);
      plans.add(snapshot.plan());
      if (snapshot.source().isPresent()) {
        SourceSnapshot source = snapshot.source().get();
        grants.add(tickets.grant(task, source));
        requiredBytes += state.segments().storedBytes(source.snapshotId());
      }
    }
    return new TaskMessage.PrepareTarget(
        task.head(state),
        target.account(),
        target.keyReference(),
        new SharedFiles(state).startsWithLinks(target) ? 0 : requiredBytes,
        plans,
        grants);
  }

  private TaskMessage linkMessage(AgentTask task, TargetCopy target) {
    List<TaskMessage.DiskToLink> disks = new ArrayList<>();
    for (SnapshotId id : target.snapshots()) {
      Snapshot snapshot = snapshot(id);
      SourceSnapshot source = snapshot.source().orElseThrow();
      Optional<SnapshotId> base = base(task, target, snapshot);
      disks.add(
          new TaskMessage.DiskToLink(
              snapshot.plan(),
              snapshot.prepared().orElseThrow(),
              snapshot(source.snapshotId()).committed().orElseThrow().manifestDigest(),
              tickets.pull(task, source, 0, Optional.empty(), Duration.ZERO, false),
              tickets.grant(task, source),
              base,
              new SharedFiles(state).sharing(snapshot, base)));
    }
    return new TaskMessage.LinkSegments(task.head(state), disks);
  }

  /**
   * Returns the older version for a task. There is none if an earlier attempt has stalled, because
   * a hanging file of the base may be the cause, or if it is no longer shared with the account.
   */
  private Optional<SnapshotId> base(AgentTask task, TargetCopy target, Snapshot snapshot) {
    return target.transfer() != TransferMode.FULL && !task.hasStalled()
        ? snapshot
            .base()
            .filter(id -> new DeltaBaseSelector(state).describe(target.account(), id).isPresent())
        : Optional.empty();
  }

  private TaskMessage copySegmentMessage(
      AgentTask task, TargetCopy target, AgentTask.Segment work) {
    Snapshot snapshot = snapshot(work.snapshotId());
    SourceSnapshot source = snapshot.source().orElseThrow();
    long segmentBytes = snapshot.geometry().segmentLength(work.segment());
    CommittedSnapshot manifest = snapshot(source.snapshotId()).committed().orElseThrow();
    DeltaBaseSelector baseSelector = new DeltaBaseSelector(state);
    Optional<SnapshotId> base = base(task, target, snapshot);
    // No patch if the base has the same digest, as in a repair: damaged blocks are sent whole.
    Optional<TransferTicket.PatchBase> patchBase =
        base.flatMap(state::snapshot)
            .filter(disk ->
                target.transfer().allowsCompression() && !disk.digest().equals(snapshot.digest()))
            .map(disk ->
                new TransferTicket.PatchBase(
                    disk.snapshotId(), baseSelector.baseAtSender(target, source, disk)));
    return new TaskMessage.CopySegment(
        task.head(state),
        snapshot.plan(),
        snapshot.prepared().orElseThrow(),
        work.segment(),
        manifest.manifestDigest(),
        tickets.pull(
            task,
            source,
            work.segment(),
            patchBase,
            rateLimitedDuration(task, segmentBytes),
            AwaitedRegions.isOptionalCopy(state, target.id())),
        tickets.grant(task, source),
        transferMode(target, snapshot),
        base,
        patchBase.map(basePair ->
            new TaskMessage.Patch(
                basePair.atSource().isPresent(), HubRouting.isHub(state, task.region()))),
        new SharedFiles(state).sharing(snapshot, base));
  }

  /**
   * Returns the transfer mode. A replication rule's copy uses {@code COMPACT} instead of {@code
   * AUTO}, because its patch serves many sites, and their links may be metered. A disk that is
   * stored uncompressed is exempt, because compressed lengths would leak information about it.
   */
  private TransferMode transferMode(TargetCopy target, Snapshot disk) {
    return target.transfer() == TransferMode.AUTO
            && disk.compressed()
            && Version.isCopiedByRule(state, target.id())
        ? TransferMode.COMPACT
        : target.transfer();
  }

  private Duration rateLimitedDuration(AgentTask task, long segmentBytes) {
    if (!RegionSettings.of(state, task.region()).calendar().equals(BandwidthCalendar.UNLIMITED)
        || Uplink.of(state, task.targetId()).isPresent()) {
      return RateLimit.LOWEST.timeFor(segmentBytes);
    }
    return state
        .job(task.jobId())
        .flatMap(CopyJob::maxBytesPerSecond)
        .map(rate -> new RateLimit(rate).timeFor(segmentBytes))
        .orElse(Duration.ZERO);
  }

  private TaskMessage commitMessage(AgentTask task, TargetCopy target) {
    List<SnapshotToCommit> commits = new ArrayList<>();
    for (SnapshotId id : SnapshotCommitBatch.of(state, target)) {
      Snapshot snapshot = snapshot(id);
      List<SegmentToCommit> files =
          state.segments().of(id).values().stream().map(SegmentToCommit::of).toList();
      commits.add(
          new SnapshotToCommit(
              snapshot.plan(),
              snapshot.prepared().orElseThrow(),
              files,
              CatalogEntry.of(state, snapshot).sign(signer, snapshot.region())));
    }
    return new TaskMessage.CommitTarget(task.head(state), commits);
  }

  private Snapshot snapshot(SnapshotId id) {
    return state.snapshot(id).orElseThrow();
  }
}
