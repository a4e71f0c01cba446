package io.sealift.benchmark;

import io.sealift.benchmark.measure.Requirement;
import io.sealift.benchmark.product.ApiCopy;
import io.sealift.benchmark.version.DebianVersion;
import java.util.List;

/** What Sealift must reach. */
final class Requirements {
  /** Processor time of a job with at least {@link #JOB_BYTES}, divided by its floor. */
  static final double JOB_TO_FLOOR = 1.5;

  static final long JOB_BYTES = 4L << 30;

  /** The same for an import or export, less the processor time of one with 1 MB. */
  static final double USER_TO_FLOOR = 1.8;

  /** Time of an import or export of 1 MB, divided by the time of {@code sealift status}. */
  static final double TINY_TO_STATUS = 3;

  /** Time of an export to qcow2, divided by the time of one to raw. */
  static final double QCOW2_TO_RAW = 1.2;

  /** The share by which the bytes that an import or export sends may differ from a copy's. */
  static final double SENT_DIFFERENCE = 0.1;

  /** Stored bytes of the Debian disk, in percent of the bytes in its blocks with data. */
  static final double STORED_PERCENT = 42;

  /** The same for random bytes. */
  static final double STORED_RANDOM_PERCENT = 101;

  /** The traffic of the Debian disk's first copy on a fast link, in percent of its data. */
  static final double FAST_COPY_PERCENT = 45;

  private Requirements() {}

  /** For an image of random bytes in a memory file system. */
  static List<Requirement> speeds() {

    return List.of(
        new Requirement.Speed(ApiCopy.nameWithScrub(true), ApiCopy.nameWithScrub(false), 0.8));
  }

  /** For versions of a Debian disk, over a link of 100 Mbit/s. */
  static List<Requirement> versions() {
    String first = DebianVersion.OLDER.copiedBy(VersionRun.PRODUCT);
    return List.of(
        new Requirement.Sent(first, 0.45),
        new Requirement.Sent(DebianVersion.ADDED.copiedBy(VersionRun.PRODUCT), 0.07),
        new Requirement.Sent(DebianVersion.REBUILT.copiedBy(VersionRun.PRODUCT), 0.1),
        new Requirement.Speed(DebianVersion.SLIGHTLY.copiedBy(VersionRun.PRODUCT), first, 5));
  }
}
