package io.sealift.agent.server;

import io.sealift.agent.transfer.HttpRefusalException;
import io.sealift.model.AccountId;
import io.sealift.model.StopSignal;
import io.sealift.model.TraceParent;
import io.sealift.net.server.FairShareLimiter;
import io.sealift.protocol.message.SegmentTransferHandshake;
import io.sealift.protocol.message.TransferMode;
import io.sealift.protocol.ticket.TransferTicket;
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
  static final Duration START_TIMEOUT = Duration.ofMinutes(1);
  private static final int MAX_PENDING = 1024;

  /**
   * A user's upload, download or read session that the control port has authorized, and whose data
   * will cross the block port.
   *
   * @param requestPath the path of the only request that may start it
   * @param stop ends the transfer when its ticket is withdrawn
   * @param key seals the bytes of this transfer
   * @param mode whether blocks are sent whole or as a patch
   */
  @SuppressWarnings("ArrayRecordComponent") // equals() is never called.
  record AnnouncedTransfer(
      String requestPath,
      TransferTicket.OfUser ticket,
      StopSignal stop,
      byte[] key,
      TransferMode mode,
      TraceParent trace) {
    // Omits the key, which must not be logged.
    @Override
    public String toString() {
      return requestPath;
    }
  }

  private record Entry(AnnouncedTransfer transfer, long deadlineNanos) {}

  private final LongSupplier nanoTime;

  // The transfers that have not started yet, by their Authorization header, oldest first.
  private final Map<String, Entry> pending = new LinkedHashMap<>();
  private final FairShareLimiter<AccountId> accountLimiter = new FairShareLimiter<>(MAX_PENDING);

  PendingTransferRegistry(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  synchronized void add(String id, AnnouncedTransfer transfer) throws HttpRefusalException {
    removeExpired();
    if (!accountLimiter.tryAcquire(transfer.ticket().account())) {
      throw new HttpRefusalException(503, "too many transfers at once");
    }
    pending.put(
        SegmentTransferHandshake.SCHEME + id,
        new Entry(transfer, nanoTime.getAsLong() + START_TIMEOUT.toNanos()));
  }

  /**
   * Removes and returns a registered transfer, so that it can start only once. Empty if it is
   * unknown, has expired, or was registered for a different {@code requestPath}.
   *
   * @param authorization the request's {@code Authorization} header, which identifies the transfer
   */
  synchronized Optional<AnnouncedTransfer> claim(String authorization, String requestPath) {
    removeExpired();
    Optional<AnnouncedTransfer> removed =
        Optional.ofNullable(pending.remove(authorization)).map(Entry::transfer);
    removed.ifPresent(transfer -> accountLimiter.release(transfer.ticket().account()));
    return removed.filter(transfer -> transfer.requestPath().equals(requestPath));
  }

  private void removeExpired() {
    Iterator<Entry> iterator = pending.values().iterator();
    while (iterator.hasNext()) {
      Entry entry = iterator.next();
      if (entry.deadlineNanos() - nanoTime.getAsLong() > 0) {
        return;
      }
      accountLimiter.release(entry.transfer().ticket().account());
      iterator.remove();
    }
  }
}
