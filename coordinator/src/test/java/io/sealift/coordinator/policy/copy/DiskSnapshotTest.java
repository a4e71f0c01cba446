package io.sealift.coordinator.policy.copy;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.BOLD;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.CatalogCommand.CreateSnapshot;
import io.sealift.coordinator.command.CatalogCommand.CreateSnapshotRequest;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.EcsCommands;
import io.sealift.coordinator.decision.EcsCommands.ServiceError;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestImages;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.model.AccountId;
import io.sealift.model.SnapshotId;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Snapshots of imported disks. */
class DiskSnapshotTest {
  private final FakeRegions cluster = new FakeRegions();

  private void refused(AccountId account, Command command, int status, String code) {
    CommandOutcome outcome = cluster.command(account, command);
    assertThat(EcsCommands.serviceError(command, outcome.refusal().orElseThrow()))
        .isEqualTo(new ServiceError(status, code));
  }

  private Image imported(String name) {
    cluster.agents(NORTH, 2, 2);
    return cluster.image(ACME, name, Optional.empty(), 0);
  }

  @Test
  void anotherSnapshotIsMadeOfAnImportedDisk() {
    cluster.agents(NORTH, 2, 2);
    Image image = imported("web");
    Snapshot disk =
        cluster.state.find(Snapshot.class, Snapshot.KIND + image.snapshots().get(0)).orElseThrow();
    String diskId = DiskIds.of(cluster.state, disk).orElseThrow();

    String made = cluster.command(ACME, creating(diskId, "nightly", "t-1")).subject().orElseThrow();
    refused(ACME, creating(diskId, "hourly", "t-2"), 403, "IncorrectDiskStatus.CreatingSnapshot");
    cluster.work();

    Snapshot snapshot = cluster.state.find(Snapshot.class, Snapshot.KIND + made).orElseThrow();
    assertThat(snapshot.status()).isEqualTo(Snapshot.Status.AVAILABLE);
    assertThat(snapshot.name()).isEqualTo("nightly");
    assertThat(DiskIds.of(cluster.state, snapshot)).contains(diskId);
    assertThat(cluster.command(ACME, creating(diskId, "nightly", "t-1")).subject()).contains(made);
    refused(ACME, creating(diskId, "other", "t-1"), 403, "IdempotentParameterMismatch");
    refused(ACME, creating("d-nowhere", "x1", "t-3"), 404, "InvalidDiskId.NotFound");
    refused(BOLD, creating(diskId, "x1", "t-3"), 404, "InvalidDiskId.NotFound");
    refused(ACME, creating(diskId, "automatic", "t-3"), 400, "InvalidSnapshotName.Malformed");
  }

  private static CreateSnapshot creating(String diskId, String name, String token) {
    return new CreateSnapshot(
        new CreateSnapshotRequest(
            diskId,
            Optional.of(name),
            Optional.empty(),
            Optional.empty(),
            Optional.of(7),
            Map.of(),
            token));
  }

  @Test
  void aLostSnapshotOfADiskDoesNotPreventTheNextOne() {
    SnapshotId disk = imported("web").snapshots().get(0);
    String first =
        cluster
            .command(ACME, TestImages.snapshotOf(cluster, disk, "first"))
            .subject()
            .orElseThrow();
    cluster.work();
    Snapshot lost = cluster.state.snapshot(first).orElseThrow().lost();
    cluster.state.apply(lost.key(), lost);

    assertThat(cluster.command(ACME, TestImages.snapshotOf(cluster, disk, "second")).refusal())
        .isEmpty();
  }
}
