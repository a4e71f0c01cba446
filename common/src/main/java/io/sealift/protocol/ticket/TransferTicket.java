package io.sealift.protocol.ticket;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.sealift.model.AccessRight;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.protocol.message.FileSharing;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.runtime.json.JsonFlag;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * A coordinator's short-lived permission to transfer a snapshot's data or data key, or to test a
 * key. A {@link Pull} or {@link Grant} ticket works only for the agents of one region, which must
 * also prove their identity. Anyone who holds a ticket for an upload or a download can use it, so
 * tickets must not be logged.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
public sealed interface TransferTicket {
  /**
   * The region of the agents to which the ticket is presented. Agents of other regions refuse it.
   */
  RegionId region();

  Instant expires();

  /**
   * What the ticket depends on, such as the user's access key, the image and its encryption key.
   * Agents refuse the ticket once one of them is revoked, even before it expires.
   */
  default Set<AccessRight> rights() {
    return Set.of();
  }

  /**
   * Allows the agents of the region {@code target} to fetch the sealed segments {@code
   * [firstSegment, endSegment)}, the manifest that names their files, and their patches against
   * {@code older}.
   *
   * @param background whether the transfer gets only the part of a send limit that others leave
   *     unused
   */
  record Pull(
      CopyJobId jobId,
      RegionId region,
      RegionId target,
      SnapshotId snapshotId,
      int firstSegment,
      int endSegment,
      Optional<PatchBase> older,
      Instant expires,
      @JsonFlag boolean background)
      implements TransferTicket {

    public boolean leavesRegion() {
      return !region.equals(target);
    }
  }

  /**
   * The older version for the patches of a {@link Pull}.
   *
   * @param atTarget the target's snapshot
   * @param atSource the source region's snapshot of the same version, present only if both the
   *     source and the importer are allowed to read it. If empty, a patch may reuse only whole
   *     pages of that version
   */
  record PatchBase(SnapshotId atTarget, Optional<SnapshotId> atSource) {}

  /**
   * Allows the agents of the region {@code target} to receive the snapshot's data key. The source
   * encrypts the data key to the requesting agent's public key.
   */
  record Grant(
      CopyJobId jobId, RegionId region, RegionId target, SnapshotId snapshotId, Instant expires)
      implements TransferTicket {}

  /** Allows a user to transfer the blocks of one disk. */
  sealed interface OfUser extends TransferTicket {
    /** The account that requested the ticket. An agent limits concurrent transfers per account. */
    AccountId account();

    SnapshotId snapshotId();
  }

  /**
   * Allows the upload of an import's blocks. The agent seals them with the data key in {@code
   * prepared}, and reports them for the task in {@code head}.
   *
   * @param compressed whether the store may compress the blocks
   * @param base an older version in the region. Its blocks need not be uploaded again
   * @param sharing present if the import may use the files of the base
   * @param roomBytes the rest of the account's quota in the region; empty without a quota
   */
  record Upload(
      AccountId account,
      TaskHeader head,
      SnapshotGeometry geometry,
      boolean compressed,
      PreparedSnapshot prepared,
      Optional<SnapshotId> base,
      Optional<FileSharing> sharing,
      Optional<Long> roomBytes,
      Set<AccessRight> rights,
      Instant expires)
      implements OfUser {
    public Upload {
      rights = Set.copyOf(rights);
    }

    @Override
    public RegionId region() {
      return head.region();
    }

    @Override
    public SnapshotId snapshotId() {
      return prepared.snapshotId();
    }
  }

  /** Allows the download of the snapshot's decrypted blocks, if it has this digest. */
  record Download(
      AccountId account,
      RegionId region,
      SnapshotId snapshotId,
      DiskDigest digest,
      Set<AccessRight> rights,
      Instant expires)
      implements OfUser {
    public Download {
      rights = Set.copyOf(rights);
    }
  }

  /**
   * Allows a request that tests whether a key of the key service is usable. The request body
   * identifies the key, and must hash to {@code bodySha256}.
   */
  record TryKey(RegionId region, String bodySha256, Instant expires) implements TransferTicket {}
}
