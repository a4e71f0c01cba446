package io.sealift.agent.server;

import io.sealift.agent.attempt.AttemptTools;
import io.sealift.agent.attempt.BaseDisk;
import io.sealift.agent.attempt.PageIndexes;
import io.sealift.agent.kms.KeyWork;
import io.sealift.agent.transfer.RefusedException;
import io.sealift.agent.transfer.TicketGate;
import io.sealift.copy.FailureException;
import io.sealift.copy.SnapshotId;
import io.sealift.copy.StopSignal;
import io.sealift.copy.TraceParent;
import io.sealift.delta.Pages;
import io.sealift.protocol.SegmentTransfer;
import io.sealift.ticket.TransferTicket;
import io.vertx.core.http.HttpServerRequest;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.Base64;
import java.util.Optional;

/**
 * Finds pages of a disk that a user uploads in the older version that the ticket names. So the
 * pages need not be uploaded.
 */
record PageSearch(AttemptTools tools, PageIndexes indexes) {
  /** A search with a valid ticket. */
  @SuppressWarnings("ArrayRecordComponent") // Used once and never compared.
  record Wanted(
      TransferTicket.Upload ticket, long[] fingerprints, StopSignal standing, TraceParent trace) {}

  /** Checks the ticket of a search. */
  Wanted read(
      TicketGate gate,
      HttpServerRequest request,
      SnapshotId snapshot,
      byte[] body,
      TraceParent trace)
      throws RefusedException {
    if (!(UserTransfers.ticket(gate, request, true, snapshot)
        instanceof TransferTicket.Upload ticket)) {
      throw new RefusedException(401, "ticket is for something else");
    }
    LongBuffer given =
        ByteBuffer.wrap(
                AnnouncementHandler.decode(
                    AnnouncementHandler.read(body, SegmentTransfer.PageSearch.class)
                        .fingerprints()))
            .asLongBuffer();
    long[] fingerprints = new long[given.remaining()];
    given.get(fingerprints);
    return new Wanted(ticket, fingerprints, gate.standing(request, ticket), trace);
  }

  /** Finds the pages. The first search of an import reads the whole older version. */
  SegmentTransfer.FoundPages find(Wanted wanted) throws FailureException {
    TransferTicket.Upload ticket = wanted.ticket();
    ByteBuffer found = ByteBuffer.allocate(wanted.fingerprints().length * Integer.BYTES);
    try (BaseDisk base =
        BaseDisk.open(
            tools.snapshots().on(KeyWork.of("compare", Optional.empty()).in(wanted.trace())),
            ticket.base(),
            ticket.geometry())) {
      long[] places =
          base.find(
              wanted.fingerprints(),
              indexes,
              new PageIndexes.Use(
                  ticket.base().orElse(ticket.snapshotId()),
                  ticket.prepared().sealId(),
                  ticket.head().jobId()),
              new Pages(ticket.snapshotId()),
              wanted.standing());
      for (long place : places) {
        found.putInt((int) place);
      }
    }
    return new SegmentTransfer.FoundPages(Base64.getEncoder().encodeToString(found.array()));
  }
}
