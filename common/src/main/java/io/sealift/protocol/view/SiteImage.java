package io.sealift.protocol.view;

import io.sealift.model.ImageId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.VersionJson;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A finished image of a site, as an account sees it. There is one such entry for each version at
 * the site.
 *
 * @param image the image's description, without its holds
 * @param geometries each disk's size and division into segments
 * @param latest whether the name without a version, such as {@code web}, resolves to this image in
 *     this region
 * @param notice a message for users who request the latest version, saying that the region is
 *     behind or that a newer version is on its way
 * @param releasedLater for the latest image: the released versions that the region still lacks
 * @param history the name's withdrawals and rollbacks; present only for the latest image
 * @param replaces the failed or lost copies that linked disks may still name
 * @param refusal why the image must not be read now
 */
public record SiteImage(
    ImageJson image,
    List<SnapshotGeometry> geometries,
    VersionJson.VersionState state,
    boolean latest,
    Optional<String> notice,
    List<Integer> releasedLater,
    Optional<VersionWithdrawalHistory> history,
    List<ImageId> replaces,
    Optional<Refusal> refusal) {
  /** Whether the id is this image's, or that of a failed or lost copy which this image replaces. */
  public boolean hasId(ImageId id) {
    return image.imageId().equals(id) || replaces.contains(id);
  }

  /**
   * Returns the highest of these version numbers: this image's, those of later releases that the
   * region still lacks, and those that were withdrawn, rolled back or deleted.
   */
  public int highestNumber() {
    return Stream.concat(
            releasedLater.stream(),
            history.map(VersionWithdrawalHistory::highestTakenBack).stream())
        .reduce(image.version(), Math::max);
  }

  /** Reads the text of a {@link SignedImage}. Empty if this release cannot read it. */
  public static Optional<SiteImage> parse(String text) {
    try {
      return Optional.of(StrictJson.readLenient(text, SiteImage.class));
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
