package io.sealift.coordinator.policy.copy;

import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageStatusResolver;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.index.ImageIndex.Relation;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImageStatus;
import java.util.Map;
import java.util.Optional;

/**
 * An image that an account may copy: its own, or one that is shared with it. All APIs use its
 * methods to decide whether a copy is allowed.
 *
 * @param relation whether the account owns the image or has it through a share
 */
public record CopySource(Image image, Relation relation, ImageStatus status) {
  public static Optional<CopySource> find(
      ClusterState state, AccountId account, RegionId region, String imageId) {
    return state
        .image(imageId)
        .filter(image -> image.region().equals(region))
        .flatMap(image ->
            state
                .images()
                .relation(account, image)
                .map(relation ->
                    new CopySource(image, relation, ImageStatusResolver.of(state, image))));
  }

  /** Whether the image can be copied: it is available, and not deprecated. */
  public boolean isReady() {
    return status == ImageStatus.AVAILABLE;
  }

  /** Whether the image may be copied to the region. A shared image must stay in its region. */
  public boolean mayCopyTo(RegionId target) {
    return relation == Relation.OWN || image.region().equals(target);
  }

  /**
   * Whether a copy to this region must set {@code encrypt}. This applies to copying one's own image
   * within its region, which would otherwise only duplicate the image.
   */
  public boolean needsEncryption(RegionId target) {
    return relation == Relation.OWN && image.region().equals(target);
  }

  /** Returns the tags that a copy inherits. Tags of other accounts are not inherited. */
  public Map<String, String> tags() {
    return relation == Relation.OWN ? image.attributes().tags() : Map.of();
  }
}
