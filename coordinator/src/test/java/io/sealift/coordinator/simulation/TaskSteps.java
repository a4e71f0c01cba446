package io.sealift.coordinator.simulation;

import io.sealift.coordinator.state.Snapshot;
import io.sealift.model.AttemptId;
import io.sealift.model.DataKeyId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.CommittedSnapshot;
import io.sealift.protocol.message.DiscoveredSnapshot;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.SegmentFileName;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SnapshotPlan;
import io.sealift.protocol.message.SnapshotToCommit;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.message.TaskMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** What an attempt at each kind of task does, cut where an agent may die. */
final class TaskSteps {
  private static final long PLAIN_BYTES = 4096;
  private final Cluster cluster;
  private final SimulatedAgent agent;

  TaskSteps(Cluster cluster, SimulatedAgent agent) {
    this.cluster = cluster;
    this.agent = agent;
  }

  List<SimulatedAgent.Step> of(TaskMessage task) {
    if (task instanceof TaskMessage.PrepareTarget prepare) {
      return prepare(prepare);
    } else if (task instanceof TaskMessage.CopySegment copy) {
      return copy(copy);
    } else if (task instanceof TaskMessage.CommitTarget commit) {
      return commit(commit);
    } else if (task instanceof TaskMessage.DeleteSnapshots delete) {
      return delete(delete);
    } else if (task instanceof TaskMessage.VerifySnapshots verify) {
      return new CheckSteps(cluster, agent).of(verify);
    } else if (task instanceof TaskMessage.ReadManifests read) {
      return new ManifestSteps(cluster, agent, read).all();
    } else if (task instanceof TaskMessage.ChangeKey change) {
      return List.of(
          attempt ->
              cluster.report(
                  new ReportMessage.KeyChanged(
                      change.head(), attempt, agent.id, agent.region.keys.change(change))));
    }
    throw new AssertionError("no steps for " + task);
  }

  private List<SimulatedAgent.Step> prepare(TaskMessage.PrepareTarget task) {
    List<PreparedSnapshot> prepared = new ArrayList<>();
    List<SimulatedAgent.Step> steps = new ArrayList<>();
    steps.add(
        attempt -> {
          if (agent.region.store.full) {
            throw new SimulatedFailure(FailureCode.NO_SPACE);
          }
        });
    for (SnapshotPlan plan : task.snapshots()) {
      steps.add(attempt -> agent.region.store.prepare(plan.snapshotId()));
      steps.add(attempt -> prepared.add(dataKey(task, plan)));
    }
    steps.add(
        attempt ->
            cluster.report(
                new ReportMessage.TargetPrepared(task.head(), attempt, agent.id, prepared)));
    return steps;
  }

  private PreparedSnapshot dataKey(TaskMessage.PrepareTarget task, SnapshotPlan plan)
      throws SimulatedFailure {
    DataKeyId sealId = new DataKeyId(DataKeyId.PREFIX + cluster.ids.next());
    if (plan.source().isPresent()) {
      DataKeyId unused = grant(plan.source().get());
    }
    return new PreparedSnapshot(
        plan.snapshotId(), sealId, agent.region.keys.wrap(task.key(), sealId));
  }

  /** The source's data key, from an agent of the source's region. */
  private DataKeyId grant(SourceSnapshot source) throws SimulatedFailure {
    SimulatedRegion region = cluster.region(source.region());
    region.requireAgent();
    return region.keys.unwrap(cluster.prepared(source.snapshotId()).wrappedKey());
  }

  /** A segment under the copy's data key, and how many bytes crossed for it. */
  private record Pulled(SimulatedStore.Content content, long transferredBytes) {}

  private List<SimulatedAgent.Step> copy(TaskMessage.CopySegment task) {
    List<Pulled> pulled = new ArrayList<>();
    requireOwnBase(task);
    return List.of(
        attempt -> pulled.add(pull(task, attempt)),
        attempt ->
            agent.region.store.write(
                task.snapshot().snapshotId(), file(task, attempt), pulled.get(0).content()),
        attempt ->
            agent.region.store.write(
                task.snapshot().snapshotId(),
                file(task, attempt),
                pulled.get(0).content().finished(cluster.scheduler.millis())),
        attempt ->
            cluster.report(
                new ReportMessage.SegmentSealed(
                    task.head(),
                    attempt,
                    agent.id,
                    task.snapshot().snapshotId(),
                    receipt(task.segment(), attempt, pulled.get(0).content()),
                    pulled.get(0).transferredBytes(),
                    Optional.empty())));
  }

  /** The older version may be gone, but it never belongs to another account or region. */
  private void requireOwnBase(TaskMessage.CopySegment task) {
    Optional<Snapshot> base = task.base().flatMap(this::snapshot);
    Optional<Snapshot> copy = snapshot(task.snapshot().snapshotId());
    if (base.isPresent()
        && copy.isPresent()
        && !(base.get().account().equals(copy.get().account())
            && base.get().region().equals(copy.get().region()))) {
      throw new AssertionError("%s is based on %s".formatted(copy, base));
    }
  }

  private Optional<Snapshot> snapshot(SnapshotId id) {
    return cluster.model.view.snapshot(id);
  }

  private static SegmentFileName file(TaskMessage.CopySegment task, AttemptId attempt) {
    return new SegmentFileName(task.segment(), attempt);
  }

  private Pulled pull(TaskMessage.CopySegment task, AttemptId attempt) throws SimulatedFailure {
    SourceSnapshot source = task.snapshot().source().orElseThrow();
    SimulatedRegion region = cluster.region(source.region());
    region.requireAgent();
    SimulatedStore.Directory directory =
        Optional.ofNullable(region.store.directories.get(source.snapshotId()))
            .filter(found -> found.manifest.isPresent())
            .orElseThrow(() -> new SimulatedFailure(FailureCode.SOURCE_GONE));
    SimulatedStore.Content content =
        directory
            .manifest
            .filter(manifest -> manifest.digest().equals(task.sourceDigest()))
            .flatMap(manifest -> manifest.segment(task.segment()))
            .map(directory.files::get)
            .orElseThrow(() -> new SimulatedFailure(FailureCode.SOURCE_GONE));
    if (!content.complete()) {
      throw new SimulatedFailure(FailureCode.DIGEST_MISMATCH);
    }
    Optional<String> equal = equal(task.base(), task.segment(), content);
    String plain = equal.orElse(content.plain());
    long transferredBytes = equal.isPresent() ? 0 : PLAIN_BYTES;
    long now = cluster.scheduler.millis();

    if (!grant(source).equals(content.dataKey())) {
      throw new SimulatedFailure(FailureCode.SOURCE_CORRUPT);
    }
    DataKeyId own = agent.region.keys.unwrap(task.prepared().wrappedKey());
    return new Pulled(
        new SimulatedStore.Content(own, plain, attempt, false, now), transferredBytes);
  }

  private Optional<String> equal(
      Optional<SnapshotId> older, int segment, SimulatedStore.Content wanted) {
    return older.flatMap(id -> cluster.olderVersions.equal(agent.region, id, segment, wanted));
  }

  private List<SimulatedAgent.Step> commit(TaskMessage.CommitTarget task) {
    List<SimulatedAgent.Step> steps = new ArrayList<>();
    List<CommittedSnapshot> committed = new ArrayList<>();
    for (SnapshotToCommit snapshot : task.snapshots()) {
      steps.add(attempt -> requireFiles(snapshot));
      steps.add(attempt -> committed.add(manifest(snapshot)));
    }
    steps.add(
        attempt ->
            cluster.report(
                new ReportMessage.TargetCommitted(task.head(), attempt, agent.id, committed)));
    return steps;
  }

  private void requireFiles(SnapshotToCommit commit) throws SimulatedFailure {
    var files = agent.region.store.directory(commit.plan().snapshotId()).files;
    for (SegmentFileName name : commit.segments()) {
      if (!files.containsKey(name)
          || !files.get(name).complete()
          || !files.get(name).dataKey().equals(commit.prepared().sealId())) {
        throw new SimulatedFailure(FailureCode.STORE_FAILED);
      }
    }
  }

  private CommittedSnapshot manifest(SnapshotToCommit commit) throws SimulatedFailure {
    SnapshotId id = commit.plan().snapshotId();
    SimulatedStore.Manifest wanted =
        new SimulatedStore.Manifest(commit.prepared().sealId(), commit.segments());
    if (!agent.region.store.commit(id, () -> wanted).equals(wanted)) {
      if (cluster.model.isRestored()) {
        throw new SimulatedFailure(FailureCode.INTERNAL);
      }
      throw new AssertionError("two manifests for " + id);
    }
    SimulatedStore.Directory directory = agent.region.store.directory(id);
    var files = directory.files;
    CommittedSnapshot committed =
        CommittedSnapshot.of(
            id,
            commit.plan().geometry(),
            wanted.segments().stream()
                .map(
                    name ->
                        receipt(
                            name.segment(),
                            name.attempt(),
                            Objects.requireNonNull(files.get(name))))
                .toList(),
            wanted.digest(),
            1);
    if (directory.found.isEmpty()) {
      KeyId key = commit.prepared().wrappedKey().keyId();
      directory.found =
          Optional.of(
              new DiscoveredSnapshot(
                  commit.plan().geometry(),
                  commit.plan().digest(),
                  commit.prepared(),
                  agent.region.keys.referenceTo(key),
                  Optional.empty(),
                  committed,
                  commit.catalog(),
                  Optional.empty()));
    }
    return committed;
  }

  private List<SimulatedAgent.Step> delete(TaskMessage.DeleteSnapshots task) {
    return List.of(
        attempt -> task.snapshots().forEach(agent.region.store.directories::remove),
        attempt ->
            cluster.report(
                new ReportMessage.SnapshotsDeleted(
                    task.head(), attempt, agent.id, task.snapshots())));
  }

  /** An uploaded segment: sealed, made durable and reported. */
  void upload(TaskHeader head, Snapshot disk, int segment, String plain) throws SimulatedFailure {
    PreparedSnapshot prepared = disk.prepared().orElseThrow();
    AttemptId attempt = new AttemptId(AttemptId.PREFIX + cluster.ids.next());
    DataKeyId key = agent.region.keys.unwrap(prepared.wrappedKey());
    long now = cluster.scheduler.millis();
    SimulatedStore.Content uploaded = new SimulatedStore.Content(key, plain, attempt, true, now);
    Optional<String> equal = equal(disk.base(), segment, uploaded);
    SimulatedStore.Content content = equal.map(uploaded::withPlain).orElse(uploaded);
    SegmentFileName name = new SegmentFileName(segment, attempt);
    agent.region.store.write(prepared.snapshotId(), name, content);
    cluster.report(
        new ReportMessage.SegmentSealed(
            head,
            attempt,
            agent.id,
            prepared.snapshotId(),
            receipt(segment, attempt, content),
            equal.isPresent() ? 0 : PLAIN_BYTES,
            Optional.empty()));
  }

  private static SegmentReceipt receipt(
      int segment, AttemptId attempt, SimulatedStore.Content content) {
    return new SegmentReceipt(segment, attempt, 1, PLAIN_BYTES, 8192, content.digest());
  }
}
