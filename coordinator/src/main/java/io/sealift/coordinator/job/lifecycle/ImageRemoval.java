package io.sealift.coordinator.job.lifecycle;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.job.batch.Changes;
import io.sealift.coordinator.rules.DeletionRules;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.Hold;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageProfile;
import io.sealift.coordinator.state.ImportSource;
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
    image.ifPresent(this::forgetFiles);
    image.ifPresent(lifecycle.versions()::left);
  }

  /** Keeps the record of an import while another image uses its snapshots. */
  private void forgetFiles(Image removed) {
    ClusterState state = changes.state();
    String key = ImportSource.KIND + removed.jobId();
    if (state.find(key).isPresent()
        && removed.snapshots().stream()
            .flatMap(disk -> state.images().madeOf(disk).stream())
            .flatMap(id -> state.image(id).stream())
            .noneMatch(other -> other.jobId().equals(removed.jobId()))) {
      changes.remove(key);
    }
  }
}
