package io.sealift.coordinator.query;

import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.NameJson;
import io.sealift.protocol.message.CommittedSnapshot;
import io.sealift.protocol.message.TransferMode;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How an image name grows under a replication rule that deletes nothing in some regions.
 *
 * @param addedBytes what the newest finished version added, for the regions that get each version
 *     and keep all
 * @param versions how many versions the name has
 */
public record VersionGrowth(ImageNameId name, Map<RegionId, Long> addedBytes, long versions) {
  /** The heap that a coordinator needs for an image of one disk, without its job. */
  public static final int HEAP_BYTES_PER_IMAGE = 5 << 10;

  /** The compressed size of such an image's records in the head office's backup. */
  private static final int BACKUP_BYTES_PER_IMAGE = 260;

  /** Returns empty if all regions delete old versions, or if no version is finished yet. */
  public static Optional<VersionGrowth> of(ImageVersions versions, ReplicationRule rule) {
    if (rule.keep().isPresent()) {
      return Optional.empty();
    }
    return versions
        .newestFirst()
        .filter(versions::isFinished)
        .findFirst()
        .map(newest -> of(versions, rule, newest.id()))
        .filter(growth -> !growth.regions().isEmpty());
  }

  private static VersionGrowth of(ImageVersions versions, ReplicationRule rule, VersionId newest) {
    ClusterState state = versions.state();
    // The region of the imports keeps them too, even if the rule does not name it.
    List<RegionId> regions =
        Stream.concat(
                rule.regions(state.regions()).stream(), versions.images(newest).map(Image::region))
            .distinct()
            .filter(region -> rule.keep(region).isEmpty())
            .toList();
    return new VersionGrowth(
        versions.id(),
        addedBy(versions, newest, regions),
        state.names().numbers(versions.id()).count());
  }

  /**
   * Returns what a finished version added to each of these regions. A region's first copy says
   * nothing about the next one. So there, and where the version is missing, the least that it added
   * in any region counts.
   */
  public static Map<RegionId, Long> addedBy(
      ImageVersions versions, VersionId version, Collection<RegionId> regions) {
    boolean isFullTransfer =
        versions.rule().flatMap(ReplicationRule::transfer).equals(Optional.of(TransferMode.FULL));
    Map<RegionId, Long> measured = new HashMap<>();
    long least = Long.MAX_VALUE;
    for (Image image : versions.images(version).filter(Image::isFinished).toList()) {
      List<Snapshot> disks = image.disks(versions.state()).toList();
      long bytes =
          disks.stream()
              .flatMap(disk -> disk.committed().stream())
              .mapToLong(CommittedSnapshot::writtenBytes)
              .sum();
      least = Math.min(least, bytes);
      if (isFullTransfer
          || disks.stream().anyMatch(disk -> disk.base().isPresent() || disk.usesOlderFiles())) {
        measured.put(image.region(), bytes);
      }
    }
    long estimate = least == Long.MAX_VALUE ? 0 : least;
    return regions.stream()
        .collect(
            Collectors.toMap(region -> region, region -> measured.getOrDefault(region, estimate)));
  }

  public Set<RegionId> regions() {
    return addedBytes.keySet();
  }

  public long addedBytesIn(RegionId region) {
    return addedBytes.getOrDefault(region, 0L);
  }

  NameJson.VersionCost cost() {
    long images = addedBytes.size();
    return new NameJson.VersionCost(
        addedBytes.size(),
        addedBytes.values().stream().mapToLong(Long::longValue).sum() / images,
        images * BACKUP_BYTES_PER_IMAGE,
        images * HEAP_BYTES_PER_IMAGE,
        versions == 1);
  }
}
