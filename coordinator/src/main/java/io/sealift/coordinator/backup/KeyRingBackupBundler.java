package io.sealift.coordinator.backup;

import io.sealift.coordinator.account.CoordinatorDataDirectory;
import io.sealift.model.ClusterId;
import io.sealift.model.RegionId;
import io.sealift.operations.backup.BackupContents;
import io.sealift.operations.backup.BackupDirectory;
import io.sealift.operations.backup.BackupDirectory.StoredBackup;
import io.sealift.operations.backup.HeadOfficeBackupParts;
import io.sealift.operations.backup.SealedBackup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Packs the regions' key ring backups into the head office's backup, and unpacks them in a restore.
 * Each region gets a section with the newest backup of each of its rings. The active ring's file is
 * named {@code current}; files of abandoned rings are named by the ring's id.
 */
public final class KeyRingBackupBundler {
  /** The name of a region's backup part is this prefix plus the region. */
  public static final String PREFIX = "key-ring-";

  /** The name of the file that holds the backup of a region's active key ring. */
  public static final String CURRENT = "current";

  /** The name of the file that holds the cluster's id, as recorded in the regions' stores. */
  public static final String CLUSTER = "cluster";

  /**
   * The total size limit for remote sites' key rings inside the head office's backup. The smallest
   * rings are included first, so a hostile site can neither displace other rings nor make the
   * backup too large to send. After a restore, sites resend the omitted rings.
   */
  private static final int MAX_BYTES = 256 << 10;

  private KeyRingBackupBundler() {}

  static Map<String, BackupContents> of(
      List<RegionBackupStatus> regions, Optional<ClusterId> cluster) {
    Map<String, BackupContents> parts = new HashMap<>();
    long remainingBytes = MAX_BYTES;
    for (RegionBackupStatus region :
        regions.stream().sorted(Comparator.comparingLong(KeyRingBackupBundler::size)).toList()) {
      remainingBytes -= region.isLocal() ? 0 : size(region);
      Map<String, byte[]> files = new HashMap<>();
      cluster.ifPresent(id -> files.put(CLUSTER, id.value().getBytes(StandardCharsets.UTF_8)));
      for (StoredBackup latest :
          region.isLocal() || remainingBytes >= 0
              ? region.lastOfEachRing()
              : List.<StoredBackup>of()) {
        // Skip a damaged key ring backup rather than fail the head office's backup. The next backup
        // check reports it for its region.
        String ringId = latest.backup().label().series();
        region
            .readIntact(ringId)
            .ifPresent(file -> files.put(region.uses(latest) ? CURRENT : ringId, file));
      }
      parts.put(PREFIX + region.id(), new BackupContents(files));
    }
    return parts;
  }

  private static long size(RegionBackupStatus region) {
    return region.lastOfEachRing().stream().mapToLong(latest -> latest.backup().size()).sum();
  }

  /**
   * Extracts the key ring backups from a head office backup into the coordinator's data directory,
   * except for rings that already have a backup there.
   */
  public static void restore(
      HeadOfficeBackupParts parts, CoordinatorDataDirectory dataDirectory, Instant now)
      throws IOException {
    for (Map.Entry<String, BackupContents> part : parts.parts().entrySet()) {
      if (part.getKey().startsWith(PREFIX)) {
        RegionId region = new RegionId(part.getKey().substring(PREFIX.length()));
        restore(part.getValue(), new BackupDirectory(dataDirectory.backupsOf(region)), now);
      }
    }
  }

  private static void restore(BackupContents rings, BackupDirectory directory, Instant now)
      throws IOException {
    List<SealedBackup> backups = new ArrayList<>();
    for (String name : rings.files().keySet()) {
      if (!name.equals(CLUSTER)) {
        backups.add(SealedBackup.read(name, rings.bytes(name)));
      }
    }
    backups.sort(Comparator.comparing(backup -> backup.label().at()));
    for (SealedBackup backup : backups) {
      SealedBackup.Label label = backup.label();
      if (directory.list().stream()
          .noneMatch(stored -> stored.backup().label().series().equals(label.series()))) {
        directory.add(
            backup,
            label.at().isAfter(Instant.EPOCH) && label.at().isBefore(now) ? label.at() : now);
      }
    }
  }
}
