package io.sealift.benchmark;

import io.sealift.benchmark.measure.Requirement;
import io.sealift.benchmark.version.DebianVersion;
import java.util.List;

/** What Sealift must reach. */
final class Requirements {

  /**
   * Traffic under a new name, divided by that of a new version. Also traffic divided by rsync's.
   */
  static final double MOST_TRAFFIC = 1.1;

  /** Processor time with the search at any offset, divided by the time without it. */
  static final double ANY_OFFSET_TO_PAGES = 1.1;

  /** Time of a copy over the slow link, divided by that of {@code restic copy}. */
  static final double SLOW_LINK_TO_RESTIC = 0.5;

  private Requirements() {}

  /** For versions of a Debian disk, over a link of 100 Mbit/s. */
  static List<Requirement> versions() {
    String first = DebianVersion.OLDER.copiedBy(VersionRun.PRODUCT);
    return List.of(
        new Requirement.Sent(first, 0.45),
        new Requirement.Limit(VersionRun.STORED, true, 42),
        new Requirement.Sent(DebianVersion.ADDED.copiedBy(VersionRun.PRODUCT), 0.07),
        new Requirement.Sent(DebianVersion.REBUILT.copiedBy(VersionRun.PRODUCT), 0.1),
        new Requirement.Speed(DebianVersion.SLIGHTLY.copiedBy(VersionRun.PRODUCT), first, 5));
  }
}
