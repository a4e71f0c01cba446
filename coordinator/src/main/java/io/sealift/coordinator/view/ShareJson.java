package io.sealift.coordinator.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.FamilyShare;
import io.sealift.coordinator.state.FamilyVersions;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageProfile;
import io.sealift.copy.AccountId;
import io.sealift.copy.ImageId;
import io.sealift.copy.RegionId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A share with another account.
 *
 * @param version absent if all versions are shared
 * @param imageId present if only this image is shared
 * @param region the region of that image
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record ShareJson(
    AccountId account,
    Optional<Integer> version,
    Optional<ImageId> imageId,
    Optional<RegionId> region,
    Instant since) {
  /** Returns all shares within a family. Only its owner sees them. */
  static List<ShareJson> of(FamilyVersions family) {
    if (!family.viewer().equals(family.id().account())) {
      return List.of();
    }
    return Stream.concat(
            FamilyShare.of(family.state(), family.id()).stream()
                .map(
                    share ->
                        new ShareJson(
                            share.account(),
                            share.number(),
                            Optional.empty(),
                            Optional.empty(),
                            share.since())),
            family
                .newestFirst()
                .flatMap(version -> family.images(version.id()))
                .flatMap(image -> ofImage(family.state(), image)))
        .toList();
  }

  private static Stream<ShareJson> ofImage(ClusterState state, Image image) {
    return ImageProfile.of(state, image.imageId()).shares().stream()
        .map(
            share ->
                new ShareJson(
                    share.account(),
                    Optional.of(image.version().number()),
                    Optional.of(image.imageId()),
                    Optional.of(image.region()),
                    share.since()));
  }
}
