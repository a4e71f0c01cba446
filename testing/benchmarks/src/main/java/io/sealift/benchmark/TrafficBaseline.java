package io.sealift.benchmark;

import io.sealift.benchmark.measure.Requirement;
import java.util.List;

/**
 * The shares of a new version's data that commit 160f9dbdb sent, when the receiver still searched
 * for its pages. A patch must not be much larger. The values are from that commit's {@code
 * docs/performance.md}, so they are rounded.
 */
enum TrafficBaseline {
  SLIGHTLY(1.7),
  ADDED(4.4),
  /** The rebuilt Debian disk. The same value applies under a new name, and over the slow link. */
  REBUILT(4.7),
  /**
   * The source lacks the older version. The document had no value for this case, so it is from a
   * run with the same algorithm.
   */
  PAGES_ONLY(4.73),
  EXT4(1.1),
  XFS(1.2),
  NTFS(1.1),
  BTRFS(3.5),
  SQUASHFS(3.3);

  private final double percent;

  TrafficBaseline(double percent) {
    this.percent = percent;
  }

  static List<TrafficBaseline> fileSystems() {
    return List.of(EXT4, XFS, NTFS, BTRFS, SQUASHFS);
  }

  /** The limit for the case with this name. */
  Requirement goalOf(String name) {
    return new Requirement.TrafficLimit(name, Requirements.TO_EARLIER_TRAFFIC * percent / 100);
  }
}
