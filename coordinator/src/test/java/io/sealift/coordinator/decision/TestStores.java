package io.sealift.coordinator.decision;

import static io.sealift.coordinator.TestCommands.submitImport;

import io.sealift.coordinator.TestCommands;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.SnapshotRepairCommand;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.lifecycle.SnapshotHealthUpdater;
import io.sealift.coordinator.decision.region.PostRestoreRecords;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TestDigests;
import io.sealift.model.AccountId;
import io.sealift.model.AgentId;
import io.sealift.model.AttemptId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.message.DiscoveredSnapshot;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.ManifestProblem;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.SignedRevocations;
import io.sealift.protocol.message.SnapshotToCommit;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.UntrustedText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The stores of a {@link FakeRegions}. They outlive its journal. */
public final class TestStores {
  public static final AgentId AGENT = new AgentId("agent-1");

  private final FakeRegions cluster;
  private final Map<SnapshotId, RegionId> directories = new TreeMap<>();
  public final Map<SnapshotId, DiscoveredSnapshot> manifests = new HashMap<>();
  public final Map<SnapshotId, ManifestProblem> problems = new HashMap<>();
  public final List<KeyDescription> keys = new ArrayList<>();

  public final Map<RegionId, List<SignedRevocations>> revocations = new HashMap<>();
  private Map<String, Entity> backup = Map.of();

  public TestStores(FakeRegions cluster) {
    this.cluster = cluster;
  }

  /** Does every task there is, and what follows from it. */
  public void work() {
    while (!cluster.tasks.isEmpty()) {
      perform(cluster.tasks.remove(0));
    }
  }

  public void perform(TaskMessage task) {
    if (task instanceof TaskMessage.ReadManifests read) {
      reports(read).forEach(cluster::report);
      return;
    }
    if (task instanceof TaskMessage.PrepareTarget prepare) {
      prepare.snapshots().forEach(plan -> directories.put(plan.snapshotId(), task.head().region()));
    } else if (task instanceof TaskMessage.CommitTarget commit) {
      commit.snapshots().forEach(this::commit);
    } else if (task instanceof TaskMessage.DeleteSnapshots delete) {
      delete.snapshots().stream()
          .filter(id -> !delete.unfinished().contains(id) || !manifests.containsKey(id))
          .forEach(this::delete);
    }
    cluster.perform(task);
  }

  void commit(SnapshotToCommit commit) {
    Snapshot snapshot = cluster.state.snapshot(commit.plan().snapshotId()).orElseThrow();
    KeyReference key = snapshot.keyReference();
    manifests.putIfAbsent(
        snapshot.snapshotId(),
        new DiscoveredSnapshot(
            commit.plan().geometry(),
            commit.plan().digest(),
            commit.prepared(),
            key,
            Optional.of(snapshot.account()).filter(owner -> key.isCustomerKey()),
            cluster.committed(commit),
            commit.catalog(),
            Optional.empty()));
  }

  public void delete(SnapshotId id) {
    directories.remove(id);
    manifests.remove(id);
  }

  public void putBack(RegionId region, DiscoveredSnapshot found) {
    directories.put(found.snapshotId(), region);
    manifests.put(found.snapshotId(), found);
  }

  public boolean has(Image image) {
    return manifests.keySet().containsAll(image.snapshots());
  }

  /** Returns one page with the keys, one for each snapshot, and the end. */
  public List<ReportMessage> reports(TaskMessage.ReadManifests task) {
    TaskHeader head = task.head();
    AttemptId attempt = cluster.attempt();
    Optional<SnapshotId> last = task.after();
    List<ReportMessage> reports = new ArrayList<>();
    reports.add(
        new ReportMessage.ManifestPage(head, attempt, AGENT, last, keys, List.of(), List.of()));
    for (Map.Entry<SnapshotId, RegionId> directory : directories.entrySet()) {
      SnapshotId id = directory.getKey();
      if (directory.getValue().equals(head.region())
          && last.filter(before -> before.compareTo(id) >= 0).isEmpty()) {
        List<DiscoveredSnapshot> found =
            Stream.ofNullable(problems.containsKey(id) ? null : manifests.get(id)).toList();
        ManifestProblem problem =
            problems.getOrDefault(
                id,
                new ManifestProblem(
                    id,
                    FailureCode.SOURCE_GONE,
                    new UntrustedText("it has no manifest"),
                    Optional.empty(),
                    Optional.empty()));
        reports.add(
            new ReportMessage.ManifestPage(
                head,
                attempt,
                AGENT,
                last,
                List.of(),
                found,
                found.isEmpty() ? List.of(problem) : List.of()));
        last = Optional.of(id);
      }
    }
    revocations
        .getOrDefault(head.region(), List.of())
        .forEach(list ->
            reports.add(new ReportMessage.RevocationsSeen(AGENT, head.region(), list, false)));
    reports.add(new ReportMessage.ManifestsRead(head, attempt, AGENT, last));
    return reports;
  }

  /** Starts an import of two disks into the north, and uploads them. */
  public TargetCopy uploaded(AccountId account) {
    String token = "t-" + cluster.next();
    CopyJobId job =
        cluster.accepted(
            account,
            submitImport(
                new ImportRequest(
                    token,
                    FakeRegions.NORTH.value(),
                    "web",
                    Optional.of("the shop"),
                    List.of(
                        TestDigests.disk(200L << 20, token),
                        TestDigests.disk(200L << 20, token + " data")),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    false,
                    Optional.empty())));
    work();
    TargetCopy target = cluster.target(job, FakeRegions.NORTH);
    target.snapshots().forEach(id -> cluster.upload(target, id, 0));
    return target;
  }

  public void complete(TargetCopy upload) {
    cluster.done(upload.account(), TestCommands.complete(upload, 0));
  }

  public Image imported(AccountId account) {
    TargetCopy upload = uploaded(account);
    complete(upload);
    work();
    return cluster.image(upload);
  }

  /** Replaces the journal. The tasks in Kafka are lost, too. */
  public void replaceJournal(Map<String, Entity> entities) {
    cluster.state.entities().descendingKeySet().forEach(key -> cluster.state.apply(key, null));
    entities.forEach(cluster.state::apply);
    cluster.tasks.clear();
    cluster.takeOver(cluster.policy);
  }

  /** Damages the first disk of an image, and starts its repair. */
  public void repair(Image image) {
    repair(image, 0);
  }

  public void repair(Image image, int disk) {
    Snapshot damaged = cluster.state.snapshot(image.snapshots().get(disk)).orElseThrow();
    new SnapshotHealthUpdater(cluster.context(new BatchChanges(cluster.state, cluster.now)))
        .markDamaged(damaged, "a flipped bit");
    cluster.now = cluster.now.plusSeconds(1);
    cluster.done(
        image.account(), new SnapshotRepairCommand.RepairImage(image.imageId(), Optional.empty()));
  }

  public Image repaired(Image image) {
    repair(image);
    work();
    return cluster.state.image(image.imageId()).orElseThrow();
  }

  public void backUp() {
    backup = cluster.state.entities();
  }

  public void restore() {
    replaceJournal(backup);
    PostRestoreRecords records = new PostRestoreRecords();
    backup.forEach((key, entity) -> records.read(key, Optional.of(entity)));
    records
        .records(new Account.StoredAccessKey("ak-new", "sealed", true), cluster.now)
        .forEach((key, entity) -> cluster.state.apply(key, entity.orElse(null)));
  }

  /** Returns a confirmation that enables all suspended rights but these. */
  public static Command.ConfirmRestore enablingAll(String... except) {
    return new Command.ConfirmRestore(List.of(except), false, Optional.of(List.of("all")));
  }
}
