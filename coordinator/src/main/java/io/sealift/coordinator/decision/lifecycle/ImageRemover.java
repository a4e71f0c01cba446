package io.sealift.coordinator.decision.lifecycle;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.policy.retention.DeletionValidator;
import io.sealift.coordinator.state.DeletedBuilds;
import io.sealift.coordinator.state.ExtendedImageAttributes;
import io.sealift.coordinator.state.Hold;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.VersionId;
import io.sealift.model.ImageId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.api.ImageStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Removes images from the journal. The caller must first validate the deletion with {@link
 * DeletionValidator}.
 */
public record ImageRemover(DecisionContext context) implements Decider {
  /**
   * Deletes an image that its rule no longer keeps. If all its disks go with it, tickets become
   * useless without a directive. That spares each site a record about every other site's image.
   */
  public void expire(Image image) {
    boolean leavesNothing =
        image.status() == ImageStatus.AVAILABLE
            && DeletionValidator.exclusiveSnapshots(state(), image).containsAll(image.snapshots());
    List<Share> shares = List.copyOf(state().shares().of(image));
    delete(
        image,
        CatalogCommand.SnapshotRetention.DELETE,
        leavesNothing ? changes()::removeKeepingTickets : changes()::remove);
    new DeletionLog(context).recordExpiry(image, shares);
  }

  public void delete(Image image, CatalogCommand.SnapshotRetention retention) {
    List<Share> shares = List.copyOf(state().shares().of(image));
    delete(image, retention, changes()::remove);
    new DeletionLog(context).recordDeletion(image, shares);
  }

  /** Deletes a failed or lost image that a new one replaces. Hosts keep its version meanwhile. */
  void replace(Image image) {
    delete(image, CatalogCommand.SnapshotRetention.DELETE, changes()::remove);
  }

  private void delete(
      Image image, CatalogCommand.SnapshotRetention retention, Consumer<String> remove) {
    List<SnapshotId> unusedSnapshots =
        retention == CatalogCommand.SnapshotRetention.DELETE
            ? DeletionValidator.exclusiveSnapshots(state(), image)
            : List.of();
    // Remove the image before its snapshots, because the event about the deleted version needs the
    // digests of the snapshots.
    removeRecords(image.imageId(), remove);
    unusedSnapshots.forEach(id -> lifecycle().discard(image.region(), id));
  }

  /**
   * Removes an image from the journal, with its {@link ExtendedImageAttributes}, shares and holds.
   * Its snapshots stay.
   */
  void removeRecords(ImageId imageId) {
    removeRecords(imageId, changes()::remove);
  }

  private void removeRecords(ImageId imageId, Consumer<String> remove) {
    Optional<Image> image = state().image(imageId);
    Optional<Build> build =
        image.filter(Image::isFinished).flatMap(finished -> finished.build(state()));
    Hold.on(state(), imageId).forEach(new HoldDecider(context)::end);
    new ShareDecider(context).endAll(imageId);
    remove.accept(Image.KIND + imageId);
    changes().remove(ExtendedImageAttributes.KIND + imageId);

    image.ifPresent(versionLifecycle()::imageRemoved);
    image.ifPresent(removed -> rememberBuild(removed.version(), build));
  }

  /**
   * Keeps the build of a version that has lost its last finished image, while its name has images.
   */
  private void rememberBuild(VersionId version, Optional<Build> build) {
    DeletedBuilds deleted = DeletedBuilds.of(state(), version.nameId());
    if (state().names().numbers(version.nameId()).findAny().isEmpty()) {
      changes().remove(deleted.key());
    } else if (state().names().images(version).stream().noneMatch(Image::isFinished)) {
      build.ifPresent(lastBuild -> changes().put(deleted.plus(version.number(), lastBuild)));
    }
  }
}
