package io.sealift.coordinator.alibaba.ecs;

import static io.sealift.coordinator.alibaba.ecs.SearchConditions.notFound;

import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.coordinator.alibaba.rpc.RpcParameters;
import io.sealift.coordinator.policy.copy.DiskIds;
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

  private final SearchConditions<Snapshot> conditions = new SearchConditions<>();
  private final AccountId viewer;
  private final RegionId region;
  private final List<String> ids;

  private SnapshotFilter(AccountId viewer, RegionId region, List<String> ids) {
    this.viewer = viewer;
    this.region = region;
    this.ids = List.copyOf(ids);
  }

  static SnapshotFilter of(RpcParameters parameters, RegionId region, AccountId viewer) {
    SnapshotFilter filter = new SnapshotFilter(viewer, region, parseIds(parameters));
    filter.parseNameFilters(parameters);
    filter.parseTypeFilters(parameters);
    filter.parseTimeFilters(parameters);
    filter.conditions.addTags(
        parameters, (state, snapshot) -> attributesOf(state, snapshot).tags());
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
                .filter(snapshot ->
                    snapshot.account().equals(viewer) && snapshot.region().equals(region))
                .sorted(SnapshotIndex.NEWEST_FIRST)
                .toList();
    return conditions.select(state, candidates);
  }

  private static List<String> parseIds(RpcParameters parameters) {
    List<String> ids =
        parameters.jsonList(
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

  private void parseNameFilters(RpcParameters parameters) {
    conditions.add(
        parameters.text("SnapshotName"), (state, snapshot, name) -> snapshot.name().equals(name));
    conditions.add(
        parameters.text("KMSKeyId"),
        (state, snapshot, key) -> snapshot.keyReference().value().equals(key));
    conditions.add(
        parameters.text("ResourceGroupId"),
        (state, snapshot, id) ->
            attributesOf(state, snapshot).resourceGroup().equals(Optional.of(id)));
    conditions.add(
        parameters.text("DiskId"),
        (state, snapshot, disk) -> DiskIds.of(state, snapshot).equals(Optional.of(disk)));
    conditions.matchNothingIf(parameters.text("InstanceId").isPresent());
  }

  private static SnapshotAttributes attributesOf(ClusterState state, Snapshot snapshot) {
    return SnapshotAttributes.of(state, snapshot.snapshotId());
  }

  private void parseTypeFilters(RpcParameters parameters) {
    Optional<String> status =
        parameters.oneOf(
            "Status",
            notFound("InvalidStatus.NotFound"),
            "progressing",
            "accomplished",
            "failed",
            "all");
    conditions.add(
        status.filter(value -> !value.equals("all")),
        (state, snapshot, value) -> SnapshotResponseMapper.status(state, snapshot).equals(value));
    Optional<String> type =
        parameters.oneOf(
            "SnapshotType", notFound("InvalidSnapshotType.NotFound"), "auto", "user", "all");
    conditions.matchNothingIf(type.equals(Optional.of("auto")));
    conditions.add(
        parameters.oneOf("SourceDiskType", notFound("InvalidSourceDiskType"), "system", "data"),
        (state, snapshot, value) -> SnapshotResponseMapper.diskType(state, snapshot).equals(value));
    conditions.add(
        parameters.oneOf("Usage", notFound("InvalidUsage"), "image", "disk", "image_disk", "none"),
        (state, snapshot, value) -> SnapshotResponseMapper.usage(state, snapshot).equals(value));
    conditions.add(
        parameters.flag("Encrypted").filter(encrypted -> encrypted),
        (state, snapshot, encrypted) -> SnapshotActions.isEncrypted(snapshot));
    RpcException malformed =
        new RpcException(
            403, "InvalidSnapshotCategory.Malformed", "The specified Category is invalid.");
    Optional<String> category =
        parameters.oneOf(
            "Category", malformed, "Standard", "standard", "Flash", "flash", "archive");
    conditions.matchNothingIf(!category.orElse("standard").equalsIgnoreCase("standard"));
  }

  private void parseTimeFilters(RpcParameters parameters) {
    for (RpcParameters filter : parameters.objects("Filter")) {
      if (!conditions.addTimeFilter(filter, Snapshot::createdAt)) {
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
