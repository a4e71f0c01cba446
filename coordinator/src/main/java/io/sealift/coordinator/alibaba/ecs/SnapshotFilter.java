package io.sealift.coordinator.alibaba.ecs;

import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.coordinator.alibaba.rpc.RpcParameters;
import io.sealift.coordinator.rules.DiskIds;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.SnapshotIndex;
import io.sealift.coordinator.state.SnapshotProfile;
import io.sealift.copy.AccountId;
import io.sealift.copy.RegionId;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;

/** Selects snapshots for {@code DescribeSnapshots}. */
final class SnapshotFilter {
  private static final int MAX_IDS = 100;

  private final List<BiPredicate<ClusterState, Snapshot>> tests = new ArrayList<>();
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
    Map<String, String> tags = EcsServices.wantedTags(given);
    if (!tags.isEmpty()) {
      filter.tests.add(
          (state, snapshot) ->
              EcsServices.hasTags(SnapshotProfile.of(state, snapshot.snapshotId()).tags(), tags));
    }
    return filter;
  }

  /**
   * Returns the matching snapshots, newest first. The result may be a live view of the index, so it
   * must not leave the read.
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
    return tests.isEmpty()
        ? candidates
        : candidates.stream()
            .filter(snapshot -> tests.stream().allMatch(test -> test.test(state, snapshot)))
            .toList();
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
    given
        .text("SnapshotName")
        .ifPresent(name -> tests.add((state, snapshot) -> snapshot.name().equals(name)));
    given
        .text("KMSKeyId")
        .ifPresent(
            key -> tests.add((state, snapshot) -> snapshot.keyReference().value().equals(key)));
    given
        .text("ResourceGroupId")
        .ifPresent(
            group ->
                tests.add(
                    (state, snapshot) ->
                        SnapshotProfile.of(state, snapshot.snapshotId())
                            .resourceGroup()
                            .equals(Optional.of(group))));
    given
        .text("DiskId")
        .ifPresent(
            disk ->
                tests.add(
                    (state, snapshot) -> DiskIds.of(state, snapshot).equals(Optional.of(disk))));
    given.text("InstanceId").ifPresent(id -> tests.add((state, snapshot) -> false));
  }

  private void kinds(RpcParameters given) {
    given
        .oneOf(
            "Status",
            notFound("InvalidStatus.NotFound"),
            "progressing",
            "accomplished",
            "failed",
            "all")
        .filter(status -> !status.equals("all"))
        .ifPresent(
            status ->
                tests.add(
                    (state, snapshot) -> SnapshotFields.status(state, snapshot).equals(status)));
    given
        .oneOf("SnapshotType", notFound("InvalidSnapshotType.NotFound"), "auto", "user", "all")
        .filter(type -> type.equals("auto"))
        .ifPresent(auto -> tests.add((state, snapshot) -> false));
    given
        .oneOf("SourceDiskType", notFound("InvalidSourceDiskType"), "system", "data")
        .ifPresent(
            type ->
                tests.add(
                    (state, snapshot) -> SnapshotFields.diskType(state, snapshot).equals(type)));
    given
        .oneOf("Usage", notFound("InvalidUsage"), "image", "disk", "image_disk", "none")
        .ifPresent(
            usage ->
                tests.add(
                    (state, snapshot) -> SnapshotFields.usage(state, snapshot).equals(usage)));
    given
        .flag("Encrypted")
        .filter(wanted -> wanted)
        .ifPresent(wanted -> tests.add((state, snapshot) -> SnapshotActions.isEncrypted(snapshot)));
    given
        .oneOf(
            "Category",
            new RpcException(
                403, "InvalidSnapshotCategory.Malformed", "The specified Category is invalid."),
            "Standard",
            "standard",
            "Flash",
            "flash",
            "archive")
        .filter(category -> !category.equalsIgnoreCase("standard"))
        .ifPresent(category -> tests.add((state, snapshot) -> false));
  }

  private void times(RpcParameters given) {
    for (RpcParameters filter : given.objects("Filter")) {
      String value = filter.text("Value").orElse("");
      switch (filter.text("Key").orElse("")) {
        case "CreationStartTime" -> {
          Instant from = time(value);
          tests.add((state, snapshot) -> !snapshot.createdAt().isBefore(from));
        }
        case "CreationEndTime" -> {
          Instant to = time(value);
          tests.add((state, snapshot) -> !snapshot.createdAt().isAfter(to));
        }
        default -> throw notFound("InvalidFilterKey.NotFound");
      }
    }
  }

  static Instant time(String text) {
    try {
      return Instant.parse(text.replaceFirst("^(.{16})Z$", "$1:00Z"));
    } catch (DateTimeParseException e) {
      throw notFound("InvalidFilterValue");
    }
  }

  static RpcException notFound(String code) {
    return new RpcException(404, code, "The specified value is not valid.");
  }

  static Optional<Image> imageOf(ClusterState state, Snapshot snapshot) {
    return state.images().madeOf(snapshot.snapshotId()).stream().findFirst().flatMap(state::image);
  }
}
