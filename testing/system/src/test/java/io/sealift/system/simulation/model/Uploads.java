package io.sealift.system.simulation.model;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.CopyJobId;
import io.sealift.protocol.api.TransferApi;
import io.sealift.protocol.api.TransferApi.UploadedDisk;
import io.sealift.system.simulation.network.SiteCalls;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Uploads the disks of all open imports, each on its own thread, and tries again after each
 * failure.
 */
final class Uploads {
  private final CheckedCluster cluster;
  private final Set<CopyJobId> running = new HashSet<>();

  Uploads(CheckedCluster cluster) {
    this.cluster = cluster;
  }

  void startDue() {
    for (TargetCopy target : cluster.model.openImports()) {
      if (target.state() instanceof TargetState.Creating && running.add(target.jobId())) {
        cluster.user.worker("upload").execute(() -> upload(target));
      }
    }
  }

  private void upload(TargetCopy target) throws InterruptedException {
    List<UploadedDisk> disks =
        target.snapshots().stream()
            .map(id -> new UploadedDisk(id, cluster.model.disk(id).segments()))
            .toList();
    boolean isComplete =
        disks.stream()
            .allMatch(disk ->
                cluster
                    .model
                    .view
                    .segments()
                    .of(disk.snapshotId())
                    .keySet()
                    .containsAll(disk.dataSegments()));
    try {
      if (isComplete || cluster.simulation.chance(1)) {
        cluster.command(target.account(), new Command.CompleteImport(target.jobId(), disks));
      } else {
        var offer =
            cluster.office.call(
                cluster.requests.key(target.account()),
                TransferApi.UPLOAD_IMPORT.of(target.jobId()));
        var agent = new SiteCalls(cluster.roles.network(), cluster.user, offer.endpoint());
        for (var disk : offer.disks()) {
          var _ = agent.upload(disk, cluster.model.disk(disk.snapshotId()));
        }
      }
    } catch (IOException e) {
      cluster.simulation.note("the upload of " + target.jobId() + " fails: " + e.getMessage());
    } finally {
      running.remove(target.jobId());
    }
  }
}
