package io.sealift.agent.server;

import io.sealift.agent.attempt.AttemptMetrics;
import io.sealift.agent.kms.KeyAuditContext;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.snapshot.UnlockedSnapshot;
import io.sealift.agent.transfer.HttpRefusalException;
import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.Disk;
import io.sealift.blocks.transfer.BlockReadRequest;
import io.sealift.blocks.transfer.SealedChannel;
import io.sealift.blocks.transfer.SegmentSender;
import io.sealift.model.FailureException;
import io.sealift.model.TraceParent;
import io.sealift.model.digest.DiskDigest;
import io.sealift.protocol.message.SegmentTransferHandshake;
import io.sealift.protocol.ticket.TransferTicket;
import java.util.Base64;
import java.util.Optional;

/** Sends blocks of a committed snapshot to a user. Safe for use by many threads. */
public record DownloadHandler(CommittedSnapshots snapshots, AttemptMetrics metrics) {
  void handle(
      PendingTransferRegistry.AnnouncedTransfer transfer, int segment, SealedChannel channel)
      throws HttpRefusalException, FailureException {

    try (Disk disk = openDisk(transfer.ticket(), transfer.trace())) {
      var _ =
          new SegmentSender(disk, hashes(disk, segment), Optional.empty())
              .serve(channel, transfer.mode(), meter());
    }
  }

  void read(
      PendingTransferRegistry.AnnouncedTransfer session,
      BlockReadRequest request,
      SealedChannel channel)
      throws FailureException {
    session.stop().check();
    metrics.readRequests().increment();
    try (Disk disk = openDisk(session.ticket(), session.trace())) {
      request.respond(disk, channel, session.mode(), meter());
    }
  }

  private SegmentSender.Meter meter() {
    return sentBytes -> metrics.bytes("downloaded").increment((double) sentBytes);
  }

  /** Returns the hashes of the disk's segments. The client checks them against the digest. */
  SegmentTransferHandshake.SegmentList segments(TransferTicket.OfUser ticket, TraceParent trace)
      throws FailureException {
    try (UnlockedSnapshot snapshot = openSnapshot(ticket, trace)) {
      return new SegmentTransferHandshake.SegmentList(
          Base64.getEncoder().encodeToString(snapshot.hashes().encode()));
    }
  }

  private Disk openDisk(TransferTicket.OfUser ticket, TraceParent trace) throws FailureException {
    return snapshots.on(KeyAuditContext.of(ticket).in(trace)).disk(openSnapshot(ticket, trace));
  }

  private UnlockedSnapshot openSnapshot(TransferTicket.OfUser ticket, TraceParent trace)
      throws FailureException {
    DiskDigest digest = ((TransferTicket.Download) ticket).digest();
    return snapshots
        .on(KeyAuditContext.of(ticket).in(trace))
        .openToRead(ticket.snapshotId(), Optional.of(digest));
  }

  private static BlockHashes hashes(Disk disk, int segment)
      throws HttpRefusalException, FailureException {
    if (segment < disk.geometry().segmentCount()) {
      BlockHashes hashes = disk.hashes(segment);
      if (!hashes.blocks().isEmpty()) {
        return hashes;
      }
    }
    throw new HttpRefusalException(404, "no such segment with data");
  }
}
