package io.sealift.coordinator.policy.routing;

import io.sealift.coordinator.state.DigestMismatch;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageStatusResolver;
import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImageStatus;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Selects the images from which a replication rule may copy a version to one region.
 *
 * @param links predicts how the target reaches a source
 */
public record RuleSourceSelector(
    ImageVersions versions,
    VersionId version,
    RegionId target,
    Function<RegionId, Reachability> links) {
  /**
   * Longer than a restart or an upgrade, which must not move a release to the remote sites'
   * uplinks.
   */
  private static final Duration OPEN_SOURCE_WAIT = Duration.ofHours(1);

  /**
   * Returns the best of these images that need no hub in between. Images that the target cannot
   * connect to, that have sent it data with a wrong digest, or that need a relay, are returned only
   * if there are no others. Returns none while the target waits for an open region.
   */
  public List<Image> bestOf(List<Image> candidates) {
    Map<RegionId, Reachability> reachabilityByRegion = new HashMap<>();
    Function<Image, Reachability> reachabilityOf =
        image -> reachabilityByRegion.computeIfAbsent(image.region(), links);
    List<Image> allowed =
        candidates.stream()
            .filter(this::isAllowed)
            .sorted(Comparator.comparing(reachabilityOf))
            .toList();
    List<Image> trusted =
        preferred(
            preferred(allowed, image -> reachabilityOf.apply(image) != Reachability.CLOSED),
            this::isTrusted);
    Reachability best =
        trusted.isEmpty() ? Reachability.CLOSED : reachabilityOf.apply(trusted.get(0));
    return best == Reachability.RELAYED && awaitedRegion().isPresent()
        ? List.of()
        : trusted.stream()
            .takeWhile(image -> reachabilityOf.apply(image).rank() == best.rank())
            .toList();
  }

  /**
   * Returns a region that has the version, needs no relay, and will probably serve it again soon.
   */
  public Optional<RegionId> awaitedRegion() {
    return versions
        .images(version)
        .filter(image -> reachability(image).isBetterThan(Reachability.RELAYED))
        .filter(image -> isAllowed(image) && isTrusted(image) && mayServeSoon(image))
        .map(Image::region)
        .findFirst();
  }

  private boolean mayServeSoon(Image image) {
    ClusterState state = versions.state();
    ImageStatus status = ImageStatusResolver.of(state, image);
    // After a restore, a site that is still silent is probably behind NAT, and must not delay the
    // refill.
    boolean isExpected =
        reachability(image) != Reachability.UNKNOWN
            || !Restore.awaitsComparison(state, image.region());
    return isExpected
        && image.status() == ImageStatus.AVAILABLE
        && (status == ImageStatus.AVAILABLE || status == ImageStatus.UNREACHABLE)
        && RegionAbsence.of(state, image.region())
            .filter(absence -> absence.seconds(state) >= OPEN_SOURCE_WAIT.toSeconds())
            .isEmpty();
  }

  private Reachability reachability(Image image) {
    return links.apply(image.region());
  }

  private boolean isAllowed(Image image) {
    return HubRouting.isDirect(versions.state(), image.region(), target);
  }

  private boolean isTrusted(Image image) {
    return !DigestMismatch.Reporter.ofRegion(versions.id().account(), target)
        .distrusts(versions.state(), image);
  }

  private static List<Image> preferred(List<Image> images, Predicate<Image> isPreferred) {
    List<Image> preferred = images.stream().filter(isPreferred).toList();
    return preferred.isEmpty() ? images : preferred;
  }
}
