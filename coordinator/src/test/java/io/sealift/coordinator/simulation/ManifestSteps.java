package io.sealift.coordinator.simulation;

import io.sealift.model.AttemptId;
import io.sealift.model.DataKeyId;
import io.sealift.model.FailureCode;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.DiscoveredSnapshot;
import io.sealift.protocol.message.ManifestProblem;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.protocol.message.WrappedKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * An attempt that lists the region's store, three snapshots in each step. Confined to one thread.
 */
final class ManifestSteps {
  private static final int PAGE = 3;

  private final Cluster cluster;
  private final SimulatedAgent agent;
  private final TaskMessage.ReadManifests task;
  private Optional<SnapshotId> last;

  ManifestSteps(Cluster cluster, SimulatedAgent agent, TaskMessage.ReadManifests task) {
    this.cluster = cluster;
    this.agent = agent;
    this.task = task;
    this.last = task.after();
  }

  List<SimulatedAgent.Step> all() {
    List<SnapshotId> listed =
        agent.region.store.directories.keySet().stream()
            .filter(id -> task.after().filter(after -> after.compareTo(id) >= 0).isEmpty())
            .toList();
    List<SimulatedAgent.Step> steps = new ArrayList<>();
    for (int first = 0; first == 0 || first < listed.size(); first += PAGE) {
      List<SnapshotId> page = listed.subList(first, Math.min(listed.size(), first + PAGE));
      steps.add(attempt -> page(attempt, page));
    }
    steps.add(
        attempt ->
            cluster.report(new ReportMessage.ManifestsRead(task.head(), attempt, agent.id, last)));
    return steps;
  }

  private void page(AttemptId attempt, List<SnapshotId> ids) throws SimulatedFailure {
    List<DiscoveredSnapshot> snapshots = new ArrayList<>();
    List<ManifestProblem> problems = new ArrayList<>();
    for (SnapshotId id : ids) {
      Optional<DiscoveredSnapshot> found =
          Optional.ofNullable(agent.region.store.directories.get(id))
              .flatMap(directory -> directory.found);
      if (found.isEmpty()) {
        problems.add(
            new ManifestProblem(
                id,
                FailureCode.SOURCE_GONE,
                new UntrustedText("no manifest"),
                Optional.empty(),
                Optional.empty()));
        continue;
      }
      WrappedKey key = found.get().prepared().wrappedKey();
      try {
        DataKeyId unused = agent.region.keys.unwrap(key);
        snapshots.add(found.get());
      } catch (SimulatedFailure e) {
        if (e.code.retryable()) {
          throw e;
        }
        problems.add(
            new ManifestProblem(
                id,
                e.code,
                new UntrustedText("unusable key"),
                Optional.of(key.keyId()),
                Optional.empty()));
      }
    }
    cluster.report(
        new ReportMessage.ManifestPage(
            task.head(), attempt, agent.id, last, agent.region.keys.all(), snapshots, problems));
    last = ids.stream().max(Comparator.naturalOrder()).or(() -> last);
  }
}
