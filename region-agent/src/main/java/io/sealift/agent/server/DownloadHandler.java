package io.sealift.agent.server;

import io.sealift.agent.attempt.AttemptMetrics;
import io.sealift.agent.kms.KeyWork;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.transfer.HttpRefusalException;
import io.sealift.copy.FailureException;
import io.sealift.copy.SnapshotId;
import io.sealift.copy.StopSignal;
import io.sealift.copy.TraceParent;
import io.sealift.delta.BlockMapPage;
import io.sealift.delta.Pages;
import io.sealift.delta.ReadRequest;
import io.sealift.delta.SealedChannel;
import io.sealift.delta.SegmentSender;
import io.sealift.disk.Blocks;
import io.sealift.disk.Disk;
import io.sealift.ticket.TransferTicket;

/** Sends blocks of a committed snapshot to a user. Safe for use by many threads. */
public record DownloadHandler(CommittedSnapshots snapshots, AttemptMetrics metrics) {
  void handle(AnnouncedTransfers.Announced transfer, int segment, SealedChannel channel)
      throws HttpRefusalException, FailureException {
    SnapshotId snapshot = transfer.ticket().snapshotId();
    try (Disk disk = open(transfer.ticket(), transfer.trace())) {
      var unused =
          new SegmentSender(disk, dataBlocks(disk, segment), Pages.of(snapshot))
              .serve(channel, meter());
    }
  }

  void read(AnnouncedTransfers.Announced session, ReadRequest request, SealedChannel channel)
      throws FailureException {
    session.stop().check();
    metrics.readRequests().increment();
    try (Disk disk = open(session.ticket(), session.trace())) {
      request.answer(disk, channel, meter());
    }
  }

  private SegmentSender.Meter meter() {
    return (settled, sent) -> metrics.bytes("downloaded").increment((double) sent);
  }

  /** Computes the digest of a segment. Digests of plain bytes are never stored. */
  String digest(TransferTicket.OfUser ticket, int segment, TraceParent trace, StopSignal stop)
      throws HttpRefusalException, FailureException {
    try (Disk disk = open(ticket, trace)) {
      return disk.digest(dataBlocks(disk, segment), stop);
    }
  }

  BlockMapPage blockMap(TransferTicket.OfUser ticket, int first, TraceParent trace, StopSignal stop)
      throws FailureException {
    try (Disk disk = open(ticket, trace)) {
      return BlockMapPage.of(disk, first, stop);
    }
  }

  private Disk open(TransferTicket.OfUser ticket, TraceParent trace) throws FailureException {
    return snapshots.on(KeyWork.of(ticket).in(trace)).disk(ticket.snapshotId());
  }

  private static Blocks dataBlocks(Disk disk, int segment)
      throws HttpRefusalException, FailureException {
    if (segment < disk.geometry().segmentCount()) {
      Blocks blocks = disk.dataBlocks(segment);
      if (!blocks.isEmpty()) {
        return blocks;
      }
    }
    throw new HttpRefusalException(404, "no such segment with data");
  }
}
