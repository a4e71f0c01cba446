package io.sealift.coordinator.query;

import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.NameJson;
import io.sealift.protocol.message.CommittedSnapshot;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How an image name grows under a replication rule that deletes nothing in some regions.
 *
 * @param regions the regions that get each version, and keep all
 * @param storedBytes the size of the newest finished version in one store
 * @param versions how many versions the name has
 */
public record VersionGrowth(
    ImageNameId name, List<RegionId> regions, long storedBytes, long versions) {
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
        .map(newest -> of(versions, rule, versions.images(newest.id()).toList()))
        .filter(growth -> !growth.regions.isEmpty());
  }

  private static VersionGrowth of(
      ImageVersions versions, ReplicationRule rule, List<Image> newestImages) {
    ClusterState state = versions.state();
    // The region of the imports keeps them too, even if the rule does not name it.
    List<RegionId> regions =
        Stream.concat(
                rule.regions(state.regions()).stream(), newestImages.stream().map(Image::region))
            .distinct()
            .filter(region -> rule.keep(region).isEmpty())
            .toList();
    long bytes =
        newestImages.stream()
            .filter(Image::isFinished)
            .limit(1)
            .flatMap(image -> image.disks(state))
            .flatMap(disk -> disk.committed().stream())
            .mapToLong(CommittedSnapshot::storedBytes)
            .sum();
    return new VersionGrowth(
        versions.id(), regions, bytes, state.names().numbers(versions.id()).count());
  }

  NameJson.VersionCost cost() {
    long images = regions.size();
    return new NameJson.VersionCost(
        regions.size(),
        storedBytes,
        images * BACKUP_BYTES_PER_IMAGE,
        images * HEAP_BYTES_PER_IMAGE);
  }
}
