package io.sealift.system.simulation.model;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.PendingSnapshotDeletion;
import io.sealift.coordinator.state.SealedSegment;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.OperationState;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.message.JobEventMessage;
import io.sealift.protocol.message.PreparedSnapshot;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Checks after each batch what users may see. Has its own form of the rules. */
final class ReferenceModel {
  private static final Set<FailureCode> GIVEN_BACK =
      Set.of(
          FailureCode.CANCELLED,
          FailureCode.PAUSED,
          FailureCode.AGENT_STOPPING,
          FailureCode.NO_TICKET);

  private final CheckedCluster cluster;
  private final Map<DiskDigest, UserDisk> disks = new HashMap<>();
  final ClusterState view = new ClusterState();
  final StoreAudit audit;
  private final Map<SnapshotId, UserDisk> plain = new HashMap<>();
  private final Map<SnapshotId, PreparedSnapshot> prepared = new HashMap<>();
  private final Map<String, CopyJobId> tokens = new HashMap<>();
  private Set<String> tokensBefore = Set.of();
  private final Map<String, CommandOutcome> outcomes = new HashMap<>();

  private final Map<String, Long> progress = new HashMap<>();
  private final List<JobEventMessage> expected = new ArrayList<>();
  private long batches;
  private boolean restored;

  ReferenceModel(CheckedCluster cluster) {
    this.cluster = cluster;
    this.audit = new StoreAudit(cluster, view, plain);
  }

  private static void require(boolean holds, String fact, Object about) {
    if (!holds) {
      throw new AssertionError(fact + ": " + about);
    }
  }

  /** Notes an event that travels with the next batch. */
  void expect(JobEventMessage event) {
    if (!event.type().equals(JobEventMessage.PROGRESS_TYPE)) {
      expected.add(event);
    }
  }

  /** A restore turns time back, so these checks end here. {@link Disaster} checks the rest. */
  void restored() {
    restored = true;
  }

  boolean isRestored() {
    return restored;
  }

  void accept(Map<String, Optional<Entity>> records) {
    if (restored) {
      records.forEach((key, entity) -> view.apply(key, entity.orElse(null)));
      records.values().stream()
          .flatMap(Optional::stream)
          .filter(Snapshot.class::isInstance)
          .forEach(snapshot -> remember((Snapshot) snapshot));
      return;
    }
    Map<String, Optional<Entity>> before = new HashMap<>();
    records.keySet().forEach(key -> before.put(key, view.find(key)));
    tokensBefore = Set.copyOf(tokens.keySet());
    records.forEach((key, entity) -> view.apply(key, entity.orElse(null)));
    Map<String, List<String>> moves = TargetMoves.announced(expected);
    records.forEach(
        (key, after) -> check(key, before.getOrDefault(key, Optional.empty()), after, moves));
    // A new owner lands again what it found: its snapshots may have been deleted since.
    records.forEach((key, after) -> {
      if (!after.equals(before.get(key)) && after.orElse(null) instanceof TargetCopy target) {
        checkProgress(target);
      }
    });
    if (batches++ % (1 + cluster.size.waiting() / 500) == 0) {
      checkOpenTargets();
    }
    expected.clear();
  }

  /** With very many targets, not after each batch. */
  private void checkOpenTargets() {
    Map<String, Integer> running = new HashMap<>();
    for (TargetCopy target : openTargets()) {
      checkProgress(target);
      if (target.countsAsRunning()) {
        int count = running.merge(target.account() + "@" + target.region(), 1, Integer::sum);
        require(count <= cluster.size.running(), "R30: too many run", target);
      }
    }
  }

  private void check(
      String key,
      Optional<Entity> before,
      Optional<Entity> after,
      Map<String, List<String>> moves) {
    if (after.isEmpty()) {
      checkRemoved(key, before);
    } else if (after.get() instanceof TargetCopy target) {
      checkTarget(before.map(TargetCopy.class::cast), target, moves.getOrDefault(key, List.of()));
    } else if (after.get() instanceof CopyJob job) {
      checkJob(job);
      if (before.isEmpty()) {
        checkSource(job);
      }
    } else if (after.get() instanceof SealedSegment sealed) {
      require(
          before.isEmpty() || before.equals(after),
          "R12, R13: another attempt than the named one",
          key);
      audit.requireSealed(sealed);
    } else if (after.get() instanceof Snapshot snapshot) {
      checkSnapshot(before.map(Snapshot.class::cast), snapshot);
    } else if (after.get() instanceof Image image && image.status() == ImageStatus.AVAILABLE) {
      image.snapshots().forEach(audit::requireWhole);
    } else if (after.get() instanceof CommandOutcome outcome) {
      checkOutcome(before, outcome);
    }
  }

  private void checkRemoved(String key, Optional<Entity> before) {
    boolean isFinal = before.filter(was -> was instanceof TargetCopy).isPresent();
    require(!isFinal && !(before.orElse(null) instanceof CopyJob), "R2: removed", key);
    if (before.isPresent() && before.get() instanceof SealedSegment sealed) {
      boolean isUseless =
          view.snapshot(sealed.snapshotId())
              .map(owner -> owner.committed().isPresent())
              .orElse(true);
      require(isUseless, "R11: a named segment was dropped", key);
    }
  }

  private void checkTarget(Optional<TargetCopy> before, TargetCopy after, List<String> path) {
    String at =
        TargetMoves.name(
            before.map(TargetCopy::state).orElse(new TargetState.Waiting(after.createdAt())));
    // A target is available at once if its region has the image from another job.
    boolean isPresent =
        before.isEmpty()
            && path.equals(List.of("available"))
            && after
                .imageId()
                .flatMap(view::image)
                .filter(image -> image.jobId().equals(after.jobId()))
                .isEmpty();
    for (String next : path) {
      require(
          isPresent || TargetMoves.isAllowed(at, next), "R4: from " + at + " to " + next, after);
      at = next;
    }
    require(at.equals(TargetMoves.name(after.state())), "R4: unheard of move from " + at, after);
    boolean again = before.isPresent() && before.get().round() != after.round();
    require(!again || path.contains("waiting"), "R4: another round unasked", after);
    if (after.state() instanceof TargetState.CreateFailed failed) {
      require(!GIVEN_BACK.contains(failed.code()), "R4: an order ended it as a failure", after);
    }
    if (after.state() instanceof TargetState.Available) {
      if (after.snapshots().stream().anyMatch(id -> view.snapshot(id).isEmpty())) {
        return; // Made and deleted in one batch.
      }
      after.snapshots().forEach(audit::requireWhole);
      long done = bytesDone(after);
      require(after.imported() || done == after.bytesTotal(), "R15: " + done, after);
    }
  }

  private void checkJob(CopyJob job) {
    CopyJobId known = tokens.putIfAbsent(job.account() + "/" + job.requestToken(), job.jobId());
    require(known == null || known.equals(job.jobId()), "R1: two jobs of one token", job);
    JobState wantedState =
        TargetMoves.outcome(
            job.targets().stream()
                .map(region ->
                    view.target(new TargetId(job.jobId(), region))
                        .orElseThrow(
                            () -> new AssertionError("R1: no target " + region + " of " + job))
                        .state())
                .toList());
    require(job.state() == wantedState, "R4: job should be " + wantedState, job);
  }

  private void checkSource(CopyJob job) {
    job.sourceImage()
        .flatMap(id -> view.find(Image.class, Image.KIND + id))
        .ifPresent(image -> require(image.isFinished(), "R7: no source", job));
  }

  private void remember(Snapshot snapshot) {
    snapshot
        .source()
        .map(source -> plain.get(source.snapshotId()))
        .or(() -> Optional.ofNullable(disks.get(snapshot.digest())))
        .ifPresent(disk -> plain.putIfAbsent(snapshot.snapshotId(), disk));
    snapshot
        .prepared()
        .ifPresent(preparedSnapshot -> prepared.put(snapshot.snapshotId(), preparedSnapshot));
  }

  private void checkSnapshot(Optional<Snapshot> before, Snapshot after) {
    PreparedSnapshot known = prepared.get(after.snapshotId());
    require(
        known == null || after.prepared().filter(prepared -> !prepared.equals(known)).isEmpty(),
        "R22: data key changed",
        after);
    remember(after);
    require(
        before.isEmpty()
            || before.get().status() != Snapshot.Status.AVAILABLE
            || before.get().equals(after)
            || audit.rotten.contains(after.snapshotId()),
        "R4: an available snapshot changed",
        after);
  }

  private void checkOutcome(Optional<Entity> before, CommandOutcome outcome) {
    require(before.isEmpty() || before.get().equals(outcome), "R1: decided twice", outcome);
    CommandOutcome known = outcomes.putIfAbsent(outcome.commandId(), outcome);
    require(known == null || known.equals(outcome), "R1: decided twice", outcome);
    CommandMessage asked = cluster.requests.commandOf(outcome);
    if (asked.command() instanceof Command.SubmitCopy submit && known == null) {
      String token = asked.account() + "/" + submit.request().requestToken();
      if (outcome.subject().isPresent()) {
        require(
            tokens.containsKey(token) || view.find("job/" + outcome.subject().get()).isPresent(),
            "R2",
            outcome);
      } else if (outcome.refusal().orElseThrow().code() != Refusal.Code.TOKEN_REUSED) {
        require(!tokensBefore.contains(token), "R3: refused, yet there was a job", outcome);
      }
    }
    if (asked.command() instanceof Command.ControlJob control
        && control.action() == Command.Action.CANCEL
        && outcome.subject().isPresent()
        && known == null) {
      openTargets().stream()
          .filter(t -> t.jobId().equals(control.jobId()))
          .filter(t -> control.region().isEmpty() || control.region().get().equals(t.region()))
          .forEach(t -> require(t.round() > 1, "R9: goes on after its cancel", t));
    }
  }

  private long bytesDone(TargetCopy target) {
    if (target.state() instanceof TargetState.Cancelled cancelled) {
      return cancelled.bytesDone();
    }
    if (target.state() instanceof TargetState.CreateFailed failed) {
      return failed.bytesDone();
    }
    return target.snapshots().stream().mapToLong(id -> view.segments().plainBytes(id)).sum();
  }

  private void checkProgress(TargetCopy target) {
    if (target.state() instanceof TargetState.Available
        && target.snapshots().stream().anyMatch(id -> view.snapshot(id).isEmpty())) {
      return; // Made and deleted in one batch.
    }
    long done = bytesDone(target);
    Long before = progress.put(target.id() + "#" + target.round(), done);
    require(before == null || before <= done, "R14: progress went down from " + before, target);
    require(target.imported() || done <= target.bytesTotal(), "R15: too much", target);
  }

  /** Returns the work that is not done yet. */
  List<String> unfinished() {
    return Stream.concat(openWork().stream(), audit.strays().stream()).toList();
  }

  /** Returns the work that the journal or a user waits for. */
  List<String> openWork() {
    List<String> problems = new ArrayList<>();
    view.openWork().openTargets().forEach(target -> problems.add("R2: " + target));
    view.all(AgentTask.class, AgentTask.KIND).forEach(task -> problems.add(task.toString()));
    view.all(PendingSnapshotDeletion.class, PendingSnapshotDeletion.KIND)
        .forEach(deletion -> problems.add(deletion.toString()));
    all(Operation.class, Operation.KIND)
        .filter(operation -> operation.state() == OperationState.RUNNING)
        .forEach(operation -> problems.add(operation.toString()));
    problems.addAll(cluster.requests.unanswered());

    return problems;
  }

  /** At the end: everything available is whole, and nothing else is there. */
  void requireWhole() {
    view.all(Snapshot.class, Snapshot.KIND).forEach(s -> audit.requireWhole(s.snapshotId()));
    all(Image.class, Image.KIND)
        .forEach(image ->
            require(
                image.status() == ImageStatus.AVAILABLE
                    || image.status() == ImageStatus.CREATE_FAILED,
                "R4: unfinished image",
                image));
    all(CopyJob.class, CopyJob.KIND).forEach(this::checkJob);
    audit.requireOwnKeys(prepared);
    audit.requireSharingWithinKeys();
  }

  /** Returns the entities of a kind, except for the images that no user touches. */
  <E extends Entity> Stream<E> all(Class<E> type, String kind) {
    String end = kind + (type == Image.class ? SimulatedCrowd.LIBRARY : "~");
    return view.byPrefix(kind).headMap(end).values().stream().map(type::cast);
  }

  List<RegionId> regions(CopyJobId job) {
    return view.find(CopyJob.class, CopyJob.KIND + job).map(CopyJob::targets).orElse(List.of());
  }

  Collection<TargetCopy> openTargets() {
    return view.openWork().openTargets();
  }

  List<TargetCopy> openImports() {
    return openTargets().stream().filter(target -> target.imported()).toList();
  }

  Snapshot snapshot(SnapshotId id) {
    return view.snapshot(id).orElseThrow(() -> new AssertionError("no snapshot " + id));
  }

  /** Draws a disk for an import. */
  ImportRequest.Disk newDisk(int largePercent) {
    return describe(UserDisk.draw(cluster.simulation, largePercent));
  }

  /** Describes a disk for an import, and remembers its content. */
  ImportRequest.Disk describe(UserDisk disk) {
    DiskDigest digest = disk.digest();
    disks.put(digest, disk);
    return new ImportRequest.Disk(disk.sizeBytes(), digest);
  }

  UserDisk disk(SnapshotId id) {
    return Objects.requireNonNull(plain.get(id), id::value);
  }
}
