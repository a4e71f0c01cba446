package io.sealift.agent.server;

import io.sealift.model.SnapshotId;
import io.vertx.core.Context;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ObjIntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices a disk that hangs inside {@code sendfile}. The store does not see these reads, and they
 * block their event loop. A slow client does not block it. Thread-safe.
 */
final class SendfileWatchdog {

  private static final Logger LOGGER = LoggerFactory.getLogger(SendfileWatchdog.class);

  /**
   * How long an event loop may be blocked before its file is reported. A false alarm costs only the
   * check of one segment.
   */
  static final int BLOCKED_SECONDS = 20;

  /** One file that is being sent. Only the watching thread counts its seconds. */
  private static final class ActiveSend {
    final SnapshotId snapshot;
    final int segment;
    final Context loop;
    final AtomicBoolean hasAnswered = new AtomicBoolean(true);
    int blockedSeconds;

    ActiveSend(SnapshotId snapshot, int segment, Context loop) {
      this.snapshot = snapshot;
      this.segment = segment;
      this.loop = loop;
    }
  }

  private final Set<ActiveSend> sends = ConcurrentHashMap.newKeySet();

  /** Watches a file until the returned action runs. */
  Runnable begin(SnapshotId snapshot, int segment, Context loop) {
    ActiveSend send = new ActiveSend(snapshot, segment, loop);
    sends.add(send);
    return () -> sends.remove(send);
  }

  /** Reports each file that is being sent on a blocked event loop, once. Call it every second. */
  void watch(ObjIntConsumer<SnapshotId> suspect) {
    for (ActiveSend send : sends) {
      if (send.hasAnswered.getAndSet(false)) {
        send.blockedSeconds = 0;
        send.loop.runOnContext(unused -> send.hasAnswered.set(true));
      } else if (++send.blockedSeconds == BLOCKED_SECONDS) {
        LOGGER
            .atError()
            .addKeyValue("snapshotId", send.snapshot)
            .log("sending a segment hangs; restart the agent if this lasts");
        suspect.accept(send.snapshot, send.segment);
      }
    }
  }
}
