package io.sealift.coordinator.policy.retention;

import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.state.Hold;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.message.TaskMessage.KeyAction;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What needs an encryption key, and what would not survive its deletion. */
class KeyDependentsTest {
  private final TestName web = new TestName();
  private final Image original = web.imported();
  private final KeyId key = web.key(SOUTH, "prod");
  private final Image copy = copyTo(SOUTH, key);
  private final KeyDependents dependents = new KeyDependents(web.cluster.state, key);

  private Image copyTo(RegionId region, KeyId under) {
    return web.cluster.image(
        web.copied("web:1", FakeRegions.to(region, Optional.of(true), Optional.of(under.value()))));
  }

  private void delete(Image image, CatalogCommand.SnapshotRetention snapshots) {
    web.run(
        new CatalogCommand.DeleteImage(Optional.empty(), image.imageId().value(), snapshots, true));
  }

  @Test
  void anImageIsAnOnlyCopyOnceTheOtherCopiesAreGone() {
    assertThat(dependents.images()).containsExactly(copy);
    assertThat(dependents.onlyCopies()).isEmpty();

    delete(original, CatalogCommand.SnapshotRetention.DELETE);

    assertThat(dependents.onlyCopies()).containsExactly(copy);
  }

  @Test
  void aLostOrDamagedCopyIsNoSurvivor() {
    for (ImageStatus status : List.of(ImageStatus.LOST, ImageStatus.DAMAGED)) {
      web.cluster.state.apply(original.key(), original.withStatus(status));

      assertThat(dependents.onlyCopies()).containsExactly(copy);
    }
  }

  @Test
  void aCopySurvivesUnderADisabledKeyButNotUnderOneThatAwaitsDeletion() {
    KeyId other = web.key(WEST, "prod");
    copyTo(WEST, other);
    delete(original, CatalogCommand.SnapshotRetention.DELETE);

    web.run(new Command.ChangeKey(other.value(), KeyAction.DISABLE, Optional.empty()));
    assertThat(dependents.onlyCopies()).isEmpty();

    web.run(new Command.ChangeKey(other.value(), KeyAction.SCHEDULE_DELETION, Optional.of(7)));
    assertThat(dependents.onlyCopies()).containsExactly(copy);
  }

  @Test
  void aSnapshotIsListedOnceItHasNoImage() {
    assertThat(dependents.snapshotsWithoutImage()).isEmpty();

    delete(copy, CatalogCommand.SnapshotRetention.KEEP);

    assertThat(dependents.images()).isEmpty();
    assertThat(dependents.snapshotsWithoutImage())
        .extracting(Snapshot::snapshotId)
        .isEqualTo(copy.snapshots());
  }

  @Test
  void onlyTheLinkedDisksOfItsImagesNeedTheKey() {
    web.run(new CatalogCommand.AddHold(copy.imageId(), new UUID(0, 1), "pve1", "/vm1", "ak-host"));
    web.run(
        new CatalogCommand.AddHold(original.imageId(), new UUID(0, 2), "pve2", "/vm2", "ak-host"));

    assertThat(dependents.vmDisks()).extracting(Hold::path).containsExactly("/vm1");
  }

  @Test
  void aLinkedDiskNeedsTheKeyOfItsPassphraseWhateverEncryptsItsImage() {
    web.run(
        new CatalogCommand.AddHold(original.imageId(), new UUID(0, 1), "pve1", "/vm1", "ak-host"));
    web.run(
        new CatalogCommand.AddHold(
            original.imageId(), new UUID(0, 1), "pve1", "/vm1", "ak-host", Optional.of(key)));

    assertThat(dependents.vmDisks()).extracting(Hold::path).containsExactly("/vm1");
    assertThat(Hold.on(web.cluster.state, original.imageId())).hasSize(1);
  }

  @Test
  void aSnapshotWithoutAnImageIsAnOnlyCopyOnceNoOtherSnapshotHasItsData() {
    delete(copy, CatalogCommand.SnapshotRetention.KEEP);
    assertThat(dependents.onlySnapshots()).isEmpty();

    delete(original, CatalogCommand.SnapshotRetention.DELETE);

    assertThat(dependents.onlySnapshots()).isEqualTo(dependents.snapshotsWithoutImage()).hasSize(1);
  }
}
