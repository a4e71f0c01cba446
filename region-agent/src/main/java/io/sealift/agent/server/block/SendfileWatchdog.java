package io.sealift.agent.server.block;

import io.sealift.model.SnapshotId;
import io.vertx.core.Context;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ObjIntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a disk that hangs inside {@code sendfile}. Such reads bypass the store's own hang
 * detection, but they block the event loop, which a slow client never does. Thread-safe.
 */
final class SendfileWatchdog {

  private static final Logger LOGGER = LoggerFactory.getLogger(SendfileWatchdog.class);

  /**
   * How long an event loop may be blocked before the segment that it is sending is reported as
   * suspect. A false alarm costs only a check of that segment.
   */
  static final int MAX_BLOCKED_SECONDS = 20;

  /**
   * A running {@code sendfile} transfer. Only the watchdog thread accesses {@code blockedSeconds}.
   */
  private static final class ActiveSend {
    final SnapshotId snapshot;
    final int segment;
    final Context eventLoop;
    final AtomicBoolean hasResponded = new AtomicBoolean(true);
    int blockedSeconds;

    ActiveSend(SnapshotId snapshot, int segment, Context eventLoop) {
      this.snapshot = snapshot;
      this.segment = segment;
      this.eventLoop = eventLoop;
    }
  }

  private final Set<ActiveSend> sends = ConcurrentHashMap.newKeySet();

  /**
   * Starts monitoring a segment file that is being sent on {@code eventLoop}. Returns an action
   * that stops the monitoring.
   */
  Runnable begin(SnapshotId snapshot, int segment, Context eventLoop) {
    ActiveSend send = new ActiveSend(snapshot, segment, eventLoop);
    sends.add(send);
    return () -> sends.remove(send);
  }

  /**
   * Detects event loops that are blocked while sending segment files. Must be called every second.
   *
   * @param onHang called once for each hung transfer, with its snapshot and segment number
   */
  void checkForHangs(ObjIntConsumer<SnapshotId> onHang) {
    for (ActiveSend send : sends) {
      if (send.hasResponded.getAndSet(false)) {
        send.blockedSeconds = 0;
        send.eventLoop.runOnContext(_ -> send.hasResponded.set(true));
      } else if (++send.blockedSeconds == MAX_BLOCKED_SECONDS) {
        LOGGER
            .atError()
            .addKeyValue("snapshotId", send.snapshot)
            .log("sending a segment hangs; restart the agent if this lasts");
        onHang.accept(send.snapshot, send.segment);
      }
    }
  }
}
