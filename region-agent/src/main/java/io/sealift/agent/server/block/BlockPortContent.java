package io.sealift.agent.server.block;

import io.sealift.agent.kms.KeyAuditContext;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.patch.PatchService;
import io.sealift.agent.rate.SendRateLimiter;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.snapshot.PatchKind;
import io.sealift.agent.snapshot.SegmentPart;
import io.sealift.agent.store.StoreException;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotId;
import io.sealift.net.http.ByteRange;
import io.sealift.protocol.ticket.TransferTicket;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Supplies the segment files and patches that the block port serves, and checks stored blocks.
 *
 * @param relayBytes the heap budget for sending files that are in a bucket
 */
public record BlockPortContent(
    CommittedSegments segments,
    PatchFiles patches,
    BlockChecker checker,
    long relayBytes,
    SendRateLimiter sendLimit) {

  /**
   * Finds the segment files that other agents may pull: those that a committed snapshot's manifest
   * names.
   */
  @FunctionalInterface
  public interface CommittedSegments {
    /**
     * Opens the segment's file, to send this range. Empty if there is no such committed snapshot,
     * or if the segment holds no data. Fails with {@code SOURCE_CORRUPT} if the file is missing or
     * cannot be read.
     */
    Optional<SegmentPart> find(SnapshotId snapshot, int segment, ByteRange range)
        throws StoreException, KmsException;
  }

  /** Supplies the patch file of a segment, and computes it first if it is not cached. */
  @FunctionalInterface
  public interface PatchFiles {
    CompletableFuture<Path> get(TransferTicket.Pull ticket, PatchKind kind, int segment)
        throws FailureException;
  }

  /** Checks a stored block for damage, after another agent has received it corrupted. */
  @FunctionalInterface
  public interface BlockChecker {
    void check(TransferTicket.Pull ticket, int segment, int block) throws FailureException;
  }

  /** Returns the content of an agent's store. */
  public static BlockPortContent of(
      CommittedSnapshots snapshots,
      PatchService patches,
      long relayBytes,
      SendRateLimiter sendLimit) {
    BlockChecker checker =
        (ticket, segment, block) ->
            snapshots
                .on(KeyAuditContext.of("check", Optional.of(ticket.jobId())))
                .check(ticket.snapshotId(), segment, block);
    return new BlockPortContent(snapshots::find, patches::get, checker, relayBytes, sendLimit);
  }
}
