package io.sealift.client.transfer;

import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.blocks.disk.SegmentWriter;
import io.sealift.blocks.transfer.BlockReadRequest;
import io.sealift.blocks.transfer.RefusedByPeerException;
import io.sealift.blocks.transfer.SealedChannel;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.net.http.BlockConnection;
import io.sealift.protocol.message.BlockBitmap;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.security.cipher.TransferCipher;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Reads any blocks of one disk from an agent. Connections stay open, so a request takes one round
 * trip. Safe for use by many threads.
 */
public final class BlockReadSession implements AutoCloseable {
  /**
   * How long an idle connection is reused. Agents close one after a minute, and firewalls may drop
   * it.
   */
  private static final long MAX_IDLE_NANOS = TimeUnit.SECONDS.toNanos(45);

  private record IdleConnection(BlockConnection connection, long sinceNanos) {}

  private final AgentClient.AnnouncedTransfer transfer;
  private final byte[] key;
  private final AtomicLong requestCounter = new AtomicLong();

  // The newest connection is reused first, because its TCP window is the widest.
  private final Deque<IdleConnection> idleConnections = new ArrayDeque<>();
  private boolean closed;

  BlockReadSession(AgentClient.AnnouncedTransfer transfer, byte[] key) {
    this.transfer = transfer;
    this.key = key;
  }

  /**
   * Fetches the blocks from the agent, verifies them, and passes them to {@code writer} in
   * ascending order. They may total at most {@link BlockReadRequest#MAX_BYTES}.
   *
   * @throws TransferRefusedException if the agent cannot decrypt the next block, or sends a wrong
   *     one
   * @throws AgentBusyException if the agent is busy; retry with this session. After any other
   *     failure, open a new session
   */
  public void read(DiskHashes disk, BlockSet blocks, SegmentWriter writer) throws IOException {
    BlockReadRequest request =
        new BlockReadRequest(
            transfer.transferId(),
            requestCounter.incrementAndGet(),
            blocks.segment(),
            blocks.bitmap());
    try {
      BlockConnection connection = acquireConnection();
      boolean isReusable = false;
      try (SealedChannel channel =
          new SealedChannel(
              SystemRuntime.INSTANCE,
              new AgentDataStream(connection),
              TransferCipher.ofClient(request.responseKey(key)),
              AgentClient::requireNoInterrupt)) {
        connection.send(
            BlockConnection.formatHead(
                "GET",
                request.path(),
                transfer.endpoint(),
                "Authorization",
                request.authorization(key),
                BlockBitmap.HEADER,
                request.bitmap()),
            StopSignal.NONE);
        request.receive(disk, channel, writer);
        connection.endChunks(StopSignal.NONE);
        isReusable = !connection.hasUnreadBytes();
      } finally {
        release(connection, isReusable);
      }
    } catch (RefusedByPeerException e) {
      throw AgentClient.refusal(e);
    } catch (FailureException e) {
      throw AgentClient.failure(e);
    }
  }

  private BlockConnection acquireConnection() throws FailureException {
    synchronized (this) {
      while (!idleConnections.isEmpty()
          && System.nanoTime() - idleConnections.getLast().sinceNanos() > MAX_IDLE_NANOS) {
        idleConnections.removeLast().connection().close();
      }
      if (!idleConnections.isEmpty()) {
        return idleConnections.removeFirst().connection();
      }
    }
    return BlockConnection.open(
        transfer.dialer(), BlockConnection.Timeouts.DEFAULT, StopSignal.NONE);
  }

  private synchronized void release(BlockConnection connection, boolean isReusable) {
    if (isReusable && !closed) {
      idleConnections.addFirst(new IdleConnection(connection, System.nanoTime()));
    } else {
      connection.close();
    }
  }

  /** Closes the idle connections. Requests in progress are not aborted. */
  @Override
  public synchronized void close() {
    closed = true;
    idleConnections.forEach(entry -> entry.connection().close());
    idleConnections.clear();
  }
}
