package io.sealift.coordinator.job.lifecycle;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.job.batch.Changes;
import io.sealift.coordinator.rules.DeletionRules;
import io.sealift.coordinator.state.Hold;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageProfile;
import io.sealift.coordinator.state.Suspended;
import io.sealift.copy.ImageId;
import java.util.List;
import java.util.Optional;

/** Removes images from the journal. The caller has checked the {@link DeletionRules}. */
public record ImageRemoval(Changes changes, TargetLifecycle lifecycle) {

  public void delete(Image image, CatalogCommand.Retention snapshots) {
    if (snapshots == CatalogCommand.Retention.DELETE) {
      DeletionRules.snapshotsOnlyOf(changes.state(), image)
          .forEach(id -> lifecycle.discard(image.region(), id));
    }
    forget(image.imageId());
  }

  /** Removes an image with its profile, shares and holds. Its snapshots stay. */
  void forget(ImageId imageId) {
    Optional<Image> image = changes.state().image(imageId);
    Hold.on(changes.state(), imageId).forEach(lifecycle.holds()::end);
    changes.remove(Image.KIND + imageId);
    changes.remove(ImageProfile.KIND + imageId);
    List.copyOf(changes.state().byPrefix(Suspended.Share.prefix(imageId)).keySet())
        .forEach(changes::remove);
    image.ifPresent(lifecycle.versions()::left);
  }
}
