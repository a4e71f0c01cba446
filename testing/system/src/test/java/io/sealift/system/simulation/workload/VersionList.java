package io.sealift.system.simulation.workload;

import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.UnconfirmedImageName;
import io.sealift.coordinator.state.UnusableReason;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.Version.Status;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImageStatus;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The image's versions at one moment, as {@code image list} shows them. It reads plain records, and
 * none of the product's rules about versions.
 *
 * @param isHeld whether a restore waits for its confirmation
 */
record VersionList(
    Optional<ReplicationRule> rule, NavigableMap<Integer, Row> rows, boolean isHeld) {
  static final VersionList EMPTY = new VersionList(Optional.empty(), new TreeMap<>(), false);

  /**
   * One version.
   *
   * @param isHeld whether a request has left its release to a user
   * @param stored the regions whose copy is complete
   * @param usable the regions in {@code stored} with a working store and key
   */
  record Row(
      int number,
      Status status,
      boolean isFinished,
      boolean isPinned,
      boolean isHeld,
      List<RegionId> stored,
      List<RegionId> usable) {
    boolean isReleased() {
      return isFinished && status == Status.RELEASED;
    }

    @Override
    public String toString() {
      return "%d %s%s %s%s"
          .formatted(
              number,
              isFinished ? status : "unfinished",
              (isPinned ? " pinned" : "") + (isHeld ? " held" : ""),
              stored,
              usable.equals(stored) ? "" : " usable " + usable);
    }
  }

  static VersionList of(ClusterState state) {
    NavigableMap<VersionId, List<Image>> images =
        state.all(Image.class, Image.KIND).stream()
            .filter(image -> image.version().nameId().name().equals(World.IMAGE))
            .collect(Collectors.groupingBy(Image::version, TreeMap::new, Collectors.toList()));
    if (images.isEmpty()) {
      return EMPTY;
    }
    NavigableMap<Integer, Row> rows = new TreeMap<>();
    images.forEach(
        (id, copies) -> rows.put(id.number(), row(state, Version.of(state, id), copies)));
    ImageNameId name = images.firstKey().nameId();
    return new VersionList(
        ImageNameRecord.of(state, name).rule(), rows, UnconfirmedImageName.isHeld(state, name));
  }

  private static Row row(ClusterState state, Version version, List<Image> copies) {
    List<Image> stored =
        copies.stream()
            .filter(image -> image.status() == ImageStatus.AVAILABLE)
            .sorted(Comparator.comparing(Image::region))
            .toList();
    return new Row(
        version.number(),
        version.status(),
        copies.stream().anyMatch(Image::isFinished),
        version.pinned(),
        version.isHeld(),
        stored.stream().map(Image::region).toList(),
        stored.stream()
            .filter(image -> UnusableReason.of(state, image).isEmpty())
            .map(Image::region)
            .filter(region -> !Restore.awaitsComparison(state, region))
            .toList());
  }

  static String name(int number) {
    return World.IMAGE + ":" + number;
  }

  Optional<Row> row(int number) {
    return Optional.ofNullable(rows.get(number));
  }

  Stream<Row> newestFirst() {
    return rows.descendingMap().values().stream();
  }

  Stream<Row> released() {
    return newestFirst().filter(Row::isReleased);
  }

  /** Returns 0 if no version is released. */
  int latest() {
    return released().findFirst().map(Row::number).orElse(0);
  }

  /** Returns the finished versions that wait for their release, newest first. */
  Stream<Row> waiting() {
    int latest = latest();
    return newestFirst()
        .filter(row -> row.number() > latest && row.isFinished() && row.status().isOpen());
  }

  List<RegionId> pilots() {
    return rule.map(ReplicationRule::pilotRegions).orElse(List.of());
  }

  boolean requires(RegionId region) {
    return rule.filter(it -> !it.optional().contains(region)).isPresent();
  }

  boolean isUsable(int number, RegionId region) {
    return row(number).filter(row -> row.usable().contains(region)).isPresent();
  }

  /** Returns the versions that the bare name may mean in a region, newest first. */
  List<Integer> offeredIn(RegionId region) {
    return newestFirst()
        .filter(
            row -> row.isReleased() || (row.status() == Status.READY && pilots().contains(region)))
        .map(Row::number)
        .toList();
  }

  @Override
  public String toString() {
    return rows.values() + (isHeld ? " held" : "");
  }
}
