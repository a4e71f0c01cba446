package io.sealift.system.simulation.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.message.SegmentReceipt;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * One flipped bit, and the versions that it damages. No scrub runs, and the user verifies only
 * until one of these versions is reported. So the product has to find the others.
 */
final class SharedDamage {
  static final String REPORTED = "damage is reported for several versions";
  static final String MENDED = "a version without another copy is mended";
  static final String SHARED_AGAIN = "mended versions share again";

  private final CheckedCluster cluster;
  private final SeriesUser user;
  private final RegionId region;

  /** The images that have the damage, or had it, with their segments at that time. */
  private final Map<ImageId, List<SegmentReceipt>> hit = new HashMap<>();

  private final Set<ImageId> reported = new HashSet<>();
  private final int hitAtFirst;
  private boolean isDisturbed;

  private SharedDamage(CheckedCluster cluster, SeriesUser user, RegionId region) {
    this.cluster = cluster;
    this.user = user;
    this.region = region;
    observe();
    this.hitAtFirst = hit.size();
  }

  /** Damages a head or a frame of an available version, if there is one. No work may be open. */
  static Optional<SharedDamage> cause(CheckedCluster cluster, SeriesUser user) {
    List<Image> available =
        user.images().filter(image -> image.status() == ImageStatus.AVAILABLE).toList();
    if (available.isEmpty()) {
      return Optional.empty();
    }
    Snapshot victim =
        cluster.model.snapshot(cluster.simulation.pick(available).snapshots().getFirst());
    SiteFiles files = cluster.files(victim.region());
    SegmentReceipt segment = cluster.simulation.pick(cluster.model.audit.receipts(victim));
    cluster.model.audit.flipped(
        victim.region(),
        cluster.simulation.chance(20)
            ? files.damageHead(victim, segment)
            : files.damageFrame(victim, segment));
    return Optional.of(new SharedDamage(cluster, user, victim.region()));
  }

  /** Notes the versions that have inherited the damage, and those that are reported. */
  void observe() {
    for (Image image : user.images().filter(image -> image.region().equals(region)).toList()) {
      if (image.status() == ImageStatus.AVAILABLE
          && isRotten(image)
          && !hit.containsKey(image.imageId())) {
        cluster.simulation.note("has the damage: " + SeriesUser.describe(image));
        hit.put(image.imageId(), segments(image));
      } else if (image.status() == ImageStatus.DAMAGED && hit.containsKey(image.imageId())) {
        reported.add(image.imageId());
      }
    }
  }

  /** Notes a deletion or a key change, which may remove a healthy copy or prevent sharing. */
  void disturb() {
    isDisturbed = true;
  }

  /** Verifies one of the damaged versions, unless one is reported. */
  void verify() {
    if (reported.isEmpty() && !remaining().isEmpty()) {
      user.verify(cluster.simulation.pick(remaining()));
    }
  }

  /** Call this when no work is open. Returns what the product has yet to do. */
  List<String> advance() {
    verify();
    boolean canBeMended = remaining().stream().anyMatch(image -> healthyCopies(image) > 0);
    return remaining().stream()
        .filter(
            image -> isRotten(image) && (canBeMended || image.status() == ImageStatus.AVAILABLE))
        .map(image -> "%s is damaged, and %s".formatted(SeriesUser.describe(image), image.status()))
        .toList();
  }

  /** Checks the end state, and returns the situations that have occurred. */
  Set<String> requireOutcome() {
    Set<String> seen = new HashSet<>();
    List<Image> mended = remaining().stream().filter(image -> !isRotten(image)).toList();
    if (reported.size() > 1) {
      seen.add(REPORTED);
    }
    if (mended.stream().anyMatch(image -> healthyCopies(image) == 1)) {
      seen.add(MENDED);
    }
    if (hit.size() > hitAtFirst && !isDisturbed) {
      seen.add("a new version inherits damage");
      assertThat(mended).as("damage is inherited only if it can be repaired").isNotEmpty();
    }
    if (mended.size() > 1 && !isDisturbed && sharesAgain(mended)) {
      seen.add(SHARED_AGAIN);
    }
    return seen;
  }

  /**
   * Requires that the versions share each segment that they all shared before. Returns false if
   * there is none.
   */
  private boolean sharesAgain(List<Image> mended) {
    Set<Integer> before = commonSegments(hit.values());
    assertThat(commonSegments(mended.stream().map(this::segments).toList()))
        .as("the segments that %s share", mended.stream().map(SeriesUser::describe).toList())
        .containsAll(before);
    return !before.isEmpty();
  }

  private static Set<Integer> commonSegments(Collection<List<SegmentReceipt>> versions) {
    return versions.stream()
        .flatMap(List::stream)
        .collect(Collectors.groupingBy(SegmentReceipt::file, Collectors.counting()))
        .entrySet()
        .stream()
        .filter(users -> users.getValue() == versions.size())
        .map(users -> users.getKey().name().segment())
        .collect(Collectors.toSet());
  }

  private List<Image> remaining() {
    return user.images().filter(image -> hit.containsKey(image.imageId())).toList();
  }

  /** Counts the image itself, too. */
  private long healthyCopies(Image image) {
    return user.images()
        .filter(copy -> copy.version().equals(image.version()) && !isRotten(copy))
        .count();
  }

  private boolean isRotten(Image image) {
    return cluster.model.audit.rotten.contains(image.snapshots().getFirst());
  }

  private List<SegmentReceipt> segments(Image image) {
    return cluster.model.audit.receipts(cluster.model.snapshot(image.snapshots().getFirst()));
  }
}
