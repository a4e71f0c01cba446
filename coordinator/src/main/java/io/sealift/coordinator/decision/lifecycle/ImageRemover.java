package io.sealift.coordinator.decision.lifecycle;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.rules.DeletionValidator;
import io.sealift.coordinator.state.ExtendedImageAttributes;
import io.sealift.coordinator.state.Hold;
import io.sealift.coordinator.state.Image;
import io.sealift.model.ImageId;
import io.sealift.model.SnapshotId;
import java.util.List;
import java.util.Optional;

/**
 * Removes images from the journal. The caller must first validate the deletion with {@link
 * DeletionValidator}.
 */
public record ImageRemover(DecisionContext context) implements Decider {
  public void delete(Image image, CatalogCommand.SnapshotRetention snapshots) {
    List<SnapshotId> unused =
        snapshots == CatalogCommand.SnapshotRetention.DELETE
            ? DeletionValidator.snapshotsOnlyOf(state(), image)
            : List.of();
    // Remove the image before its snapshots, because the event about the deleted version needs the
    // digests of the snapshots.
    forget(image.imageId());
    unused.forEach(id -> lifecycle().discard(image.region(), id));
  }

  /**
   * Removes an image from the journal, with its {@link ExtendedImageAttributes}, shares and holds.
   * Its snapshots stay.
   */
  void forget(ImageId imageId) {
    Optional<Image> image = state().image(imageId);
    Hold.on(state(), imageId).forEach(new HoldDecider(context)::end);
    new ShareDecider(context).endAll(imageId);
    changes().remove(Image.KIND + imageId);
    changes().remove(ExtendedImageAttributes.KIND + imageId);

    image.ifPresent(ledger()::imageRemoved);
  }
}
