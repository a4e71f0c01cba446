package io.sealift.coordinator.alibaba.ecs;

import static io.sealift.coordinator.alibaba.ecs.SearchConditions.notFound;

import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.coordinator.alibaba.rpc.RpcParameters;
import io.sealift.coordinator.rules.DiskIds;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.SnapshotAttributes;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.index.SnapshotIndex;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import java.util.List;
import java.util.Optional;

/** Selects snapshots for {@code DescribeSnapshots}. */
final class SnapshotFilter {
  private static final int MAX_IDS = 100;

  private final SearchConditions<Snapshot> tests = new SearchConditions<>();
  private final AccountId viewer;
  private final RegionId region;
  private final List<String> ids;

  private SnapshotFilter(AccountId viewer, RegionId region, List<String> ids) {
    this.viewer = viewer;
    this.region = region;
    this.ids = List.copyOf(ids);
  }

  static SnapshotFilter of(RpcParameters given, RegionId region, AccountId viewer) {
    SnapshotFilter filter = new SnapshotFilter(viewer, region, ids(given));
    filter.names(given);
    filter.kinds(given);
    filter.times(given);
    filter.tests.addTags(given, (state, snapshot) -> profile(state, snapshot).tags());
    return filter;
  }

  /**
   * Returns the matching snapshots, newest first. The result may be a live view of the index, so it
   * must not be used outside the cluster state's read lock.
   */
  List<Snapshot> snapshots(ClusterState state) {
    List<Snapshot> candidates =
        ids.isEmpty()
            ? state.snapshots().newest(viewer, region)
            : ids.stream()
                .distinct()
                .flatMap(id -> state.snapshot(id).stream())
                .filter(found -> found.account().equals(viewer) && found.region().equals(region))
                .sorted(SnapshotIndex.NEWEST_FIRST)
                .toList();
    return tests.select(state, candidates);
  }

  private static List<String> ids(RpcParameters given) {
    List<String> ids =
        given.jsonList(
            "SnapshotIds",
            new RpcException(
                403,
                "InvalidSnapshotIds.Malformed",
                "The specified SnapshotIds are wrongly formed."));
    if (ids.size() > MAX_IDS) {
      throw new RpcException(
          403, "InvalidSnapshotIds.Malformed", "The amount of specified SnapshotIds exceeds 100.");
    }
    return ids;
  }

  private void names(RpcParameters given) {
    tests.add(given.text("SnapshotName"), (state, snapshot, name) -> snapshot.name().equals(name));
    tests.add(
        given.text("KMSKeyId"),
        (state, snapshot, key) -> snapshot.keyReference().value().equals(key));
    tests.add(
        given.text("ResourceGroupId"),
        (state, snapshot, id) -> profile(state, snapshot).resourceGroup().equals(Optional.of(id)));
    tests.add(
        given.text("DiskId"),
        (state, snapshot, disk) -> DiskIds.of(state, snapshot).equals(Optional.of(disk)));
    tests.noneIf(given.text("InstanceId").isPresent());
  }

  private static SnapshotAttributes profile(ClusterState state, Snapshot snapshot) {
    return SnapshotAttributes.of(state, snapshot.snapshotId());
  }

  private void kinds(RpcParameters given) {
    Optional<String> status =
        given.oneOf(
            "Status",
            notFound("InvalidStatus.NotFound"),
            "progressing",
            "accomplished",
            "failed",
            "all");
    tests.add(
        status.filter(word -> !word.equals("all")),
        (state, snapshot, word) -> SnapshotResponseMapper.status(state, snapshot).equals(word));
    Optional<String> type =
        given.oneOf(
            "SnapshotType", notFound("InvalidSnapshotType.NotFound"), "auto", "user", "all");
    tests.noneIf(type.equals(Optional.of("auto")));
    tests.add(
        given.oneOf("SourceDiskType", notFound("InvalidSourceDiskType"), "system", "data"),
        (state, snapshot, word) -> SnapshotResponseMapper.diskType(state, snapshot).equals(word));
    tests.add(
        given.oneOf("Usage", notFound("InvalidUsage"), "image", "disk", "image_disk", "none"),
        (state, snapshot, word) -> SnapshotResponseMapper.usage(state, snapshot).equals(word));
    tests.add(
        given.flag("Encrypted").filter(wanted -> wanted),
        (state, snapshot, wanted) -> SnapshotActions.isEncrypted(snapshot));
    RpcException malformed =
        new RpcException(
            403, "InvalidSnapshotCategory.Malformed", "The specified Category is invalid.");
    Optional<String> category =
        given.oneOf("Category", malformed, "Standard", "standard", "Flash", "flash", "archive");
    tests.noneIf(!category.orElse("standard").equalsIgnoreCase("standard"));
  }

  private void times(RpcParameters given) {
    for (RpcParameters filter : given.objects("Filter")) {
      if (!tests.addTime(filter, Snapshot::createdAt)) {
        throw notFound("InvalidFilterKey.NotFound");
      }
    }
  }

  static Optional<Image> imageOf(ClusterState state, Snapshot snapshot) {
    return state.images().usingSnapshot(snapshot.snapshotId()).stream()
        .findFirst()
        .flatMap(state::image);
  }
}
