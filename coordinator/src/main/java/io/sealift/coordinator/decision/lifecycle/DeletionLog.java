package io.sealift.coordinator.decision.lifecycle;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.NameDeletions;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ImageVersions;
import java.util.List;

/**
 * Records deletions in the {@link NameDeletions}, so that hosts stop offering a deleted version.
 * Call it after the image has left its version.
 */
public record DeletionLog(DecisionContext context) implements Decider {
  /**
   * Records that a rule has deleted an image.
   *
   * @param shares those that covered the image before its deletion
   */
  void recordExpiry(Image image, List<Share> shares) {
    VersionId id = image.version();
    if (!image.isFinished() || id.equals(VersionId.unnamed(image.account(), image.imageId()))) {
      return;
    }
    ImageNameRecord record = ImageNameRecord.of(state(), id.nameId());
    NameDeletions deletions =
        record.deletions().orElse(NameDeletions.NONE).withRegion(image.region());
    if (isGone(id)) {
      deletions = deletions.withNumber(id.number());
    }
    for (Share share : shares) {
      if (state().find(share.key()).isEmpty()) {
        deletions = deletions.withReader(share.account(), id.number());
      }
    }
    changes().putIfChanged(record.withDeletions(deletions));
  }

  /**
   * Records that a user has deleted an image, or has moved it to another name. Unlike an expiry,
   * this also takes the version from the hosts of a region that has no newer one.
   *
   * @param shares those that covered the image before its deletion
   */
  public void recordDeletion(Image image, List<Share> shares) {
    recordExpiry(image, shares);
    VersionId id = image.version();
    ImageVersions versions = new ImageVersions(state(), id.nameId());
    ImageNameRecord record = ImageNameRecord.of(state(), id.nameId());
    // VersionLifecycle counts the deletion of the latest version as a decision.
    if (image.isFinished()
        && isGone(id)
        && !record.hasWithdrawn(id.number())
        && versions.latest().filter(latest -> latest.number() > id.number()).isPresent()
        && record.deletions().orElse(NameDeletions.NONE).regions().stream()
            .anyMatch(region ->
                versions
                    .latestIn(region)
                    .filter(offer -> offer.version().number() > id.number())
                    .isEmpty())) {
      changes().put(record.afterDecision(now(), id.number()));
    }
  }

  private boolean isGone(VersionId id) {
    return state().names().images(id).stream().noneMatch(Image::isFinished);
  }
}
