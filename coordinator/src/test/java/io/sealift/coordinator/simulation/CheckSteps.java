package io.sealift.coordinator.simulation;

import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.SnapshotVerificationProblem;
import io.sealift.protocol.message.SnapshotVerificationRange;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.UntrustedText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What an attempt at a check of snapshots does, cut where an agent may die. */
record CheckSteps(Cluster cluster, SimulatedAgent agent) {
  List<SimulatedAgent.Step> of(TaskMessage.VerifySnapshots task) {
    List<SnapshotVerificationProblem> problems = new ArrayList<>();
    List<SimulatedAgent.Step> steps = new ArrayList<>();
    for (SnapshotVerificationRange check : task.snapshots()) {
      steps.add(
          attempt -> {
            if (!isIntact(check)) {
              problems.add(
                  new SnapshotVerificationProblem(
                      check.snapshotId(), true, new UntrustedText("it was altered")));
            }
          });
    }
    steps.add(
        attempt ->
            cluster.report(
                new ReportMessage.SnapshotsVerified(
                    task.head(), attempt, agent.id, 1, 1, problems)));
    return steps;
  }

  private boolean isIntact(SnapshotVerificationRange check) {
    SimulatedStore.@Nullable Directory directory =
        agent.region.store.directories.get(check.snapshotId());
    return directory != null
        && directory
            .manifest
            .filter(manifest -> manifest.digest().equals(check.manifestDigest()))
            .filter(
                manifest ->
                    manifest.segments().stream()
                        .filter(name -> check.covers(name.segment()))
                        .allMatch(
                            name ->
                                Optional.ofNullable(directory.files.get(name))
                                    .filter(SimulatedStore.Content::complete)
                                    .isPresent()))
            .isPresent();
  }
}
