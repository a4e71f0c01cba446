package io.sealift.coordinator.policy.routing;

import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Says which regions deal with each other, so that probes and addresses grow with the sites, and
 * not with their pairs. A region probes its hub or else the head office, and the sources of its
 * recent copies. The head office probes every region, which shows the sites with open ports.
 *
 * @param probed for each region of the cluster, the regions that it probes
 * @param recentSources for each region with recent copies, their sources
 * @param wellKnown the regions whose addresses all sites get
 * @param failingLinks the two regions of each copy that cannot reach its source, or is refused
 *     there
 */
public record PeerPlan(
    Map<RegionId, Set<RegionId>> probed,
    Map<RegionId, Set<RegionId>> recentSources,
    Set<RegionId> wellKnown,
    Set<Set<RegionId>> failingLinks) {
  /** Up to this many regions all know and probe each other, because that costs little. */
  private static final int MAX_FULL_MESH_REGIONS = 4;

  /** Plans the cluster's links. {@code recentSources} must name only regions of the cluster. */
  public static PeerPlan of(ClusterState state, Map<RegionId, Set<RegionId>> recentSources) {
    Set<RegionId> regions = Set.copyOf(state.regions());
    Set<RegionId> wellKnown =
        regions.size() <= MAX_FULL_MESH_REGIONS
            ? regions
            : Set.of(headOffice(state, recentSources));
    Map<RegionId, Set<RegionId>> probed = new TreeMap<>();
    for (RegionId region : regions) {
      Set<RegionId> sources = new TreeSet<>(recentSources.getOrDefault(region, Set.of()));
      sources.addAll(
          RegionSettings.of(state, region)
              .via()
              .map(Set::of)
              .orElse(wellKnown.contains(region) ? regions : wellKnown));
      sources.remove(region);
      probed.put(region, sources);
    }
    return new PeerPlan(probed, recentSources, wellKnown, Set.of());
  }

  public PeerPlan withFailingLinks(Set<Set<RegionId>> links) {
    return new PeerPlan(probed, recentSources, wellKnown, links);
  }

  // The settings name the head office's region, whereas remote sites join later. If the settings
  // name several regions or none, the source of the most regions takes this role.
  private static RegionId headOffice(
      ClusterState state, Map<RegionId, Set<RegionId>> recentSources) {
    Map<RegionId, Integer> targetCounts = new HashMap<>();
    recentSources
        .values()
        .forEach(sources -> sources.forEach(id -> targetCounts.merge(id, 1, Integer::sum)));
    return Collections.min(
        state.regions(),
        Comparator.<RegionId, Boolean>comparing(id ->
                Region.of(state, id)
                    .filter(region -> region.status() == Region.Status.ADDED)
                    .isPresent())
            .thenComparingInt(id -> -targetCounts.getOrDefault(id, 0))
            .thenComparing(Comparator.naturalOrder()));
  }

  /**
   * Returns the regions whose addresses each region needs: its sources to call them, its targets to
   * authenticate them, and itself.
   */
  public Map<RegionId, Set<RegionId>> peers() {
    Map<RegionId, Set<RegionId>> peers = new TreeMap<>();
    Function<RegionId, Set<RegionId>> newPeerSet = region -> new TreeSet<>(Set.of(region));
    probed.forEach((target, sources) -> {
      peers.computeIfAbsent(target, newPeerSet).addAll(sources);
      sources.forEach(source -> peers.computeIfAbsent(source, newPeerSet).add(target));
    });
    return peers;
  }
}
