package io.sealift.coordinator.policy.copy;

import io.sealift.coordinator.policy.ImageUsabilityValidator;
import io.sealift.coordinator.policy.routing.HubRouting;
import io.sealift.coordinator.state.DigestMismatch;
import io.sealift.coordinator.state.Hold;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.UnusableReason;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.RefusedException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Selects the image that serves the reads of a VM or a download: the requested image itself or,
 * while that is an unfinished copy, the copy's source.
 */
public final class ReadSourceSelector {
  private static final String FIELD = "imageId";

  private ReadSourceSelector() {}

  /**
   * Returns the image to read from: the given image if it is finished, and otherwise its source. A
   * damaged image is accepted, because its undamaged blocks are still readable.
   *
   * @param mayRead whether the caller has direct access to an image. The source of a failed copy is
   *     returned only with such access, or while linked disks hold the copy
   * @throws RefusedException with {@code UNAVAILABLE} if readers should wait, and with any other
   *     reason if their reads must fail
   */
  public static Image select(ClusterState state, Image image, Predicate<Image> mayRead) {
    requireEnabledKey(state, image);
    Image source =
        image.isFinished()
            ? image
            : image
                .source()
                .flatMap(origin -> imageAtHub(state, image).or(() -> state.image(origin.imageId())))
                .filter(origin -> state.images().relation(image.account(), origin).isPresent())
                .filter(origin ->
                    image.isBeingCreated()
                        || !Hold.on(state, image.imageId()).isEmpty()
                        || mayRead.test(origin))
                .orElse(image);
    requireEnabledKey(state, source);
    Optional<UnusableReason> outage = UnusableReason.ofRegion(state, source.region());
    if (outage.isPresent()) {
      throw RefusedException.unavailable(FIELD, outage.get().reason());
    }
    requireNoWaitForRepair(state, image, source);
    ImageUsabilityValidator.requireReadable(state, source);
    return source;
  }

  /**
   * Returns the error that a site gives to hosts that read this finished image: its key is
   * unusable, or it is lost. Empty if the site may serve it. An outage of the store or key ring
   * causes no error here, because the site knows sooner than the journal when the outage is over.
   */
  public static Optional<Refusal> refusalAtSite(ClusterState state, Image image) {
    try {
      requireEnabledKey(state, image);
      requireNoWaitForRepair(state, image, image);
      if (image.status() == ImageStatus.LOST) {
        ImageUsabilityValidator.require(state, image);
      }
      return Optional.empty();
    } catch (RefusedException e) {
      return Optional.of(e.refusal());
    }
  }

  private static void requireNoWaitForRepair(ClusterState state, Image image, Image source) {
    if (source.status() == ImageStatus.LOST && !Hold.on(state, image.imageId()).isEmpty()) {
      throw RefusedException.unavailable(
          FIELD, "the region has lost the image; repair it, or copy it again");
    }
  }

  /**
   * Returns {@code source}, or another copy of it if the reader has reported a digest mismatch for
   * {@code source}. The other copy must be readable by the reader, and in a region with a running
   * agent. Falls back to {@code source}, which is safe because the reader verifies every block.
   */
  public static Image selectTrustedCopy(
      ClusterState state,
      Image source,
      DigestMismatch.Reporter reader,
      Predicate<Image> mayRead,
      Predicate<RegionId> hasAgent,
      Predicate<RegionId> isOpen) {
    if (!reader.distrusts(state, source)) {
      return source;
    }
    return copies(state, source)
        .filter(copy -> mayRead.test(copy) && !reader.distrusts(state, copy))
        .filter(copy -> copy.isFinished() && UnusableReason.of(state, copy).isEmpty())
        .filter(copy -> hasAgent.test(copy.region()))
        .min(
            Comparator.<Image, Boolean>comparing(copy -> !isOpen.test(copy.region()))
                .thenComparing(copy -> !HubRouting.isDirect(state, copy.region(), source.region()))
                .thenComparing(Image::createdAt))
        .orElse(source);
  }

  /**
   * Returns the owner's other copies of this image: images with the same disk digests, but stored
   * in other snapshots.
   */
  private static Stream<Image> copies(ClusterState state, Image image) {
    List<DiskDigest> digests = image.disks(state).map(Snapshot::digest).toList();
    return image
        .disks(state)
        .limit(1)
        .flatMap(disk -> state.health().copiesOf(disk, Snapshot.Status.AVAILABLE))
        .flatMap(disk -> state.images().usingSnapshot(disk.snapshotId()).stream())
        .flatMap(id -> state.image(id).stream())
        .filter(copy -> copy.disks(state).map(Snapshot::digest).toList().equals(digests));
  }

  /**
   * Returns the image at the hub from which this unfinished image is being copied; empty if no hub
   * is used. Readers need it because the job's original source might be unreachable from their
   * region.
   */
  private static Optional<Image> imageAtHub(ClusterState state, Image image) {
    return state
        .target(new TargetId(image.jobId(), image.region()))
        .flatMap(TargetCopy::hubCopy)
        .flatMap(copy ->
            copy.images().stream()
                .flatMap(id -> state.image(id).stream())
                .filter(other -> other.snapshots().equals(copy.disks()))
                .findFirst());
  }

  /**
   * Refuses the image if its encryption key is disabled or missing. Unlike {@link
   * UnusableReason#of}, this check also applies to unfinished images and during a region's outage.
   */
  private static void requireEnabledKey(ClusterState state, Image image) {
    UnusableReason.ofKey(state, image)
        .ifPresent(cause -> ImageUsabilityValidator.refuse(image, cause));
  }
}
