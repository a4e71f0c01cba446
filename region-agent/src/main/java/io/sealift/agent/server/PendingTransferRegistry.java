package io.sealift.agent.server;

import io.sealift.agent.transfer.HttpRefusalException;
import io.sealift.model.AccountId;
import io.sealift.model.StopSignal;
import io.sealift.model.TraceParent;
import io.sealift.net.server.FairShareLimiter;
import io.sealift.protocol.message.SegmentTransferHandshake;
import io.sealift.protocol.message.TransferMode;
import io.sealift.security.ticket.TransferTicket;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The uploads and downloads that users have registered at the control port, but not yet started at
 * the block port. Each can start only once, within a minute. So an eavesdropper at the block port
 * cannot replay a request. Safe for use by many threads.
 */
final class PendingTransferRegistry {
  static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int MAX_WAITING = 1024;

  /**
   * A user's upload, download or read session that the control port has authorized, and whose data
   * will cross the block port.
   *
   * @param request the path of the only request that may start it
   * @param stop ends the transfer when its ticket is withdrawn
   * @param key seals the bytes of this transfer
   * @param transfer whether blocks are sent whole or as a patch
   */
  @SuppressWarnings("ArrayRecordComponent") // equals() is never called.
  record AnnouncedTransfer(
      String request,
      TransferTicket.OfUser ticket,
      StopSignal stop,
      byte[] key,
      TransferMode transfer,
      TraceParent trace) {
    // Omits the key, which must not be logged.
    @Override
    public String toString() {
      return request;
    }
  }

  private record Entry(AnnouncedTransfer transfer, long endNanos) {}

  private final LongSupplier nanoTime;

  // The transfers that have not started yet, by their Authorization header, oldest first.
  private final Map<String, Entry> waiting = new LinkedHashMap<>();
  private final FairShareLimiter<AccountId> places = new FairShareLimiter<>(MAX_WAITING);

  PendingTransferRegistry(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  synchronized void add(String id, AnnouncedTransfer transfer) throws HttpRefusalException {
    dropLate();
    if (!places.tryAcquire(transfer.ticket().account())) {
      throw new HttpRefusalException(503, "too many transfers at once");
    }
    waiting.put(
        SegmentTransferHandshake.SCHEME + id,
        new Entry(transfer, nanoTime.getAsLong() + TIMEOUT.toNanos()));
  }

  /**
   * Removes and returns a registered transfer, so that it can start only once. Empty if it is
   * unknown, has expired, or was registered for a different {@code request}.
   *
   * @param authorization the request's {@code Authorization} header, which identifies the transfer
   */
  synchronized Optional<AnnouncedTransfer> start(String authorization, String request) {
    dropLate();
    Optional<AnnouncedTransfer> found =
        Optional.ofNullable(waiting.remove(authorization)).map(Entry::transfer);
    found.ifPresent(transfer -> places.release(transfer.ticket().account()));
    return found.filter(transfer -> transfer.request().equals(request));
  }

  private void dropLate() {
    Iterator<Entry> oldest = waiting.values().iterator();
    while (oldest.hasNext()) {
      Entry entry = oldest.next();
      if (entry.endNanos() - nanoTime.getAsLong() > 0) {
        return;
      }
      places.release(entry.transfer().ticket().account());
      oldest.remove();
    }
  }
}
