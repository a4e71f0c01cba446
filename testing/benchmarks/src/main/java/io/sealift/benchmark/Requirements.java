package io.sealift.benchmark;

import io.sealift.benchmark.measure.Requirement;
import io.sealift.benchmark.version.DebianVersion;
import java.util.List;

/** What Sealift must reach. */
final class Requirements {
  /** Processor time of a job with at least {@link #JOB_BYTES}, divided by its lower bound. */
  static final double JOB_TO_FLOOR = 1.5;

  static final long JOB_BYTES = 4L << 30;

  /** CPU time of an import or export, less that of one with 1 MiB, divided by its lower bound. */
  static final double COMMAND_TO_FLOOR = 1.8;

  /** The goals for commands and scrubs hold for random images of at least this size. */
  static final long COMMAND_BYTES = 1L << 30;

  /** Time of an import or export of 1 MiB, divided by the time of {@code sealift status}. */
  static final double TINY_TO_STATUS = 3;

  /** Time of an export to qcow2, divided by the time of one to raw. */
  static final double QCOW2_TO_RAW = 1.2;

  /** Speed of a copy while its source is scrubbed, divided by its usual speed. */
  static final double SPEED_BESIDE_SCRUB = 0.8;

  /** The traffic of the first copy of a Debian disk, as a share of its data. */
  static final double FIRST_COPY_SHARE = 0.45;

  /** Speed of {@code nbdcopy} from {@code image serve}, divided by that of an export. */
  static final double SERVED_TO_EXPORT = 0.7;

  /** Calls to the key service for reading a whole disk. */
  static final double UNWRAPS = 2;

  /** Resident memory of {@code image serve} with 20 readers. */
  static final double SERVER_MIB = 400;

  /** How much later a guest is up beside its running copy than from a local file. */
  static final double BOOT_DELAY_SECONDS = 30;

  static final double BOOT_MIB = 100;

  /**
   * The guest must be up before the copy has more progress than this. Progress is a whole number,
   * so this means less than half.
   */
  static final double BOOT_COPY_PERCENT = 49;

  /**
   * Traffic under a new name, divided by that of a new version. Also traffic divided by rsync's,
   * that of a plain import or export divided by a copy's, and a large image's share divided by a
   * small one's.
   */
  static final double MAX_TRAFFIC = 1.1;

  /** Traffic of a compact import, divided by a copy's. An import has no dictionary. */
  static final double COMPACT_IMPORT_TO_COPY = 1.25;

  /** Traffic for updates of installed packages, divided by that of {@code rsync -z}. */
  static final double UPDATES_TO_RSYNC = 0.25;

  /** Time of a copy to the first site over the slow link, divided by that of {@code rsync -z}. */
  static final double FIRST_SITE_TO_RSYNC = 1;

  /** Time of a copy to a further site, divided by that of {@code rsync -z}. */
  static final double FURTHER_SITE_TO_RSYNC = 0.8;

  /** Time of a copy to a further site, divided by that of {@code restic copy}. */
  static final double FURTHER_SITE_TO_RESTIC = 0.5;

  /** Time of a first copy, divided by the time that the link needs for the stored bytes. */
  static final double FIRST_COPY_TO_LINK = 1.15;

  /** Processor time of the source's agent for six sites, divided by that for one. */
  static final double SIX_SITES_TO_ONE = 1.5;

  /** Traffic on a line with outages, divided by the stored bytes. */
  static final double OUTAGES_TO_STORED = 1.15;

  /** Processor time of AES-GCM without AVX, divided by that of the native code. */
  static final double CIPHER_TO_NATIVE = 3;

  /** Traffic of a version, divided by its {@link TrafficBaseline}. */
  static final double TO_EARLIER_TRAFFIC = 1.05;

  /** Time to the release of a large disk's updates, divided by that of restic's backup and copy. */
  static final double WEEK_TO_RESTIC = 0.5;

  /**
   * The same up to the host's disk over the limited link, divided by the time with restic's
   * restore.
   */
  static final double WEEK_AT_HOST_TO_RESTIC = 0.5;

  /**
   * Time to the release of a rebuilt disk over the limited link, divided by that of restic's backup
   * and copy.
   */
  static final double REBUILT_TO_RESTIC = 0.9;

  /** Time of an import until its job starts: a qcow2 file, divided by a raw one. */
  static final double QCOW2_IMPORT_TO_RAW = 1.1;

  /** Bytes written to a Proxmox host's cache, divided by the bytes of the changed blocks. */
  static final double CACHE_WRITES_TO_CHANGE = 1.2;

  /** Time of a copy of 128 almost empty segments, divided by that of one such segment. */
  static final double MANY_SEGMENTS_TO_ONE = 4;

  /** The branch's CPU time for these updates, divided by that for its first copy. */
  static final double BRANCH_WEEK_TO_FIRST_COPY = 0.4;

  /**
   * The client's CPU time for these updates, divided by that of reading and hashing the data once.
   */
  static final double CLIENT_WEEK_TO_FLOOR = 1.3;

  /** Time to the release of the second version, divided by that of the third. */
  static final double SECOND_TO_THIRD = 1.2;

  /** Bytes that a site writes in a week, divided by the bytes of the changed blocks. */
  static final double SITE_WRITES_TO_CHANGE = 1.5;

  /** Space of 3 weekly versions, divided by that of one. */
  static final double THREE_VERSIONS_TO_ONE = 1.25;

  /** Space of 12 weekly versions, divided by that of one. */
  static final double TWELVE_VERSIONS_TO_ONE = 1.6;

  private Requirements() {}

  /**
   * The agents' CPU time for the same change in this many times the data, divided by that for the
   * smaller disk: 2 for 10.
   */
  static double sameChangeInMoreData(double factor) {
    return 1 + (factor - 1) / 9;
  }

  /**
   * Time to the release with this many times the data, divided by the smaller disk's: 4.4 for 4.
   */
  static double largerWeekToSmaller(int factor) {
    return factor * 11 / 10.0;
  }

  /** The requirements for versions of a Debian disk, over a link of 100 Mbit/s. */
  static List<Requirement> versions() {
    return List.of(
        new Requirement.TrafficLimit(
            DebianVersion.OLDER.copiedBy(DeltaTransferBenchmark.PRODUCT), FIRST_COPY_SHARE),
        new Requirement.Limit(DeltaTransferBenchmark.STORED, true, 42),
        TrafficBaseline.SLIGHTLY.goalOf(
            DebianVersion.SLIGHTLY.copiedBy(DeltaTransferBenchmark.PRODUCT)),
        TrafficBaseline.ADDED.goalOf(DebianVersion.ADDED.copiedBy(DeltaTransferBenchmark.PRODUCT)),
        TrafficBaseline.REBUILT.goalOf(
            DebianVersion.REBUILT.copiedBy(DeltaTransferBenchmark.PRODUCT)));
  }
}
