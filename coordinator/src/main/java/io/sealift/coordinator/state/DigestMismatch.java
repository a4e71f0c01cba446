package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import java.time.Instant;
import java.util.List;

/**
 * A report that data from a snapshot did not match its digest. Either the sender or the reporter
 * may be lying, so the report only makes this reporter prefer other sources. It never changes the
 * snapshot's status.
 */
@JsonTypeName("mismatch")
public record DigestMismatch(SnapshotId snapshotId, Reporter reporter, Instant since)
    implements Entity {
  public static final String KIND = "mismatch/";

  /**
   * The party that reported a digest mismatch: a region that was copying for the account, or a
   * client with one of the account's access keys.
   *
   * @param name the display name for messages, such as {@code region south}
   */
  public record Reporter(AccountId account, String name) {
    public static Reporter ofRegion(AccountId account, RegionId region) {
      return new Reporter(account, "region " + region);
    }

    public static Reporter ofKey(AccountId account, String accessKeyId) {
      return new Reporter(account, "access key " + accessKeyId);
    }

    public boolean isRegion(RegionId region) {
      return equals(ofRegion(account, region));
    }

    public String key(SnapshotId snapshotId) {
      return KIND + snapshotId + "/" + account + "/" + name;
    }

    public boolean distrusts(EntityLookup state, SnapshotId snapshotId) {
      return state.find(key(snapshotId)).isPresent();
    }

    public boolean distrusts(EntityLookup state, Image image) {
      return image.snapshots().stream().anyMatch(disk -> distrusts(state, disk));
    }
  }

  @Override
  public String key() {
    return reporter.key(snapshotId);
  }

  /**
   * Whether the image's owner has reported a digest mismatch for any of its disks, through a client
   * or a copy job.
   */
  public static boolean isReportedByOwner(EntityLookup state, Image image) {
    return image.snapshots().stream()
        .flatMap(disk -> of(state, disk).stream())
        .anyMatch(report -> report.reporter.account().equals(image.account()));
  }

  public static List<DigestMismatch> of(EntityLookup state, SnapshotId snapshotId) {
    return List.copyOf(state.all(DigestMismatch.class, KIND + snapshotId + "/"));
  }
}
