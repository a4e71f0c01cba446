package io.sealift.coordinator.query;

import io.sealift.coordinator.state.FollowingHost;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.protocol.api.HostReportApi.FollowerState;
import java.util.Optional;

/**
 * Compares the version that a host last reported with the versions of the image that it follows.
 */
public final class HostVersionStatusResolver {

  private HostVersionStatusResolver() {}

  /**
   * Returns whether the host is up to date with the image that it follows. While its site is
   * offline, the state is {@code UNKNOWN}, except that a withdrawn version is still reported, so
   * that going offline cannot hide it.
   */
  public static FollowerState of(ClusterState state, FollowingHost host) {
    if (RegionAbsence.of(state, host.report().region()).isPresent()) {
      return hasWithdrawn(state, host) ? FollowerState.WITHDRAWN : FollowerState.UNKNOWN;
    }
    return lastKnownState(state, host);
  }

  /** Returns the state from the host's last report, even if its site is absent now. */
  public static FollowerState lastKnownState(ClusterState state, FollowingHost host) {
    if (host.isSilent(state)) {
      return FollowerState.SILENT;
    }
    if (hasWithdrawn(state, host)) {
      return FollowerState.WITHDRAWN;
    }
    ImageVersions versions = new ImageVersions(state, host.nameId(), host.account());
    Optional<Integer> hostVersion = host.report().version();
    if (hostVersion.isPresent()
        && versions.offeredIn(host.report().region()).map(Version::number).equals(hostVersion)) {
      return FollowerState.CURRENT;
    }
    if (hostVersion.isEmpty()
        && host.report().error().isEmpty()
        && versions.latestIn(host.report().region()).isEmpty()) {
      return FollowerState.WAITING;
    }
    // WAITING means that the host's region has nothing newer to offer. Hence "<=": the region's
    // latest version can be older than the host's, and hosts do not downgrade to it.
    boolean hasNewestAvailable =
        hostVersion
                .flatMap(versions::find)
                .filter(version ->
                    versions.isOfferedIn(version, host.report().region())
                        || version.number() > takenBackUpTo(state, host))
                .isPresent()
            && versions
                    .latestIn(host.report().region())
                    .map(latest -> latest.version().number())
                    .orElse(0)
                <= hostVersion.get();
    return hasNewestAvailable ? FollowerState.WAITING : FollowerState.BEHIND;
  }

  /**
   * Whether the version that the host last reported has been withdrawn, even if that version has
   * since been deleted.
   */
  public static boolean hasWithdrawn(ClusterState state, FollowingHost host) {
    return host.report()
        .version()
        .filter(number ->
            ImageNameRecord.of(state, host.nameId()).hasWithdrawn(number)
                || new ImageVersions(state, host.nameId())
                    .find(number)
                    .filter(version -> version.has(Version.Status.WITHDRAWN))
                    .isPresent())
        .isPresent();
  }

  private static int takenBackUpTo(ClusterState state, FollowingHost host) {
    return ImageNameRecord.of(state, host.nameId())
        .decided()
        .map(ImageNameRecord.DecisionCounter::takenBackUpTo)
        .orElse(0);
  }
}
