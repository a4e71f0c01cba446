package io.sealift.client.transfer;

import io.sealift.blocks.transfer.SealedChannel;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.net.http.BlockConnection;
import io.sealift.protocol.message.SegmentTransfer;
import java.nio.ByteBuffer;

/** The bodies of one request to an agent's block port and of its answer. Confined to one thread. */
final class BlockPortStream implements SealedChannel.ByteTransport, AutoCloseable {
  private static final int OK = 200;

  private final BlockConnection connection;
  private boolean isAnswered;

  /** Reads the answer to a request that the caller sends on this connection. */
  BlockPortStream(BlockConnection connection) {
    this.connection = connection;
  }

  /** Starts the request of an announced transfer. */
  static BlockPortStream open(
      AgentClient.AnnouncedTransfer ready, String path, BlockConnection.Timeouts timeouts)
      throws FailureException {
    BlockConnection connection = BlockConnection.open(ready.port(), timeouts, StopSignal.NONE);
    try {
      connection.send(
          BlockConnection.head(
              "POST",
              path,
              ready.endpoint(),
              "Authorization",
              SegmentTransfer.SCHEME + ready.transferId(),
              "Transfer-Encoding",
              "chunked"),
          StopSignal.NONE);
      return new BlockPortStream(connection);
    } catch (FailureException e) {
      connection.close();
      throw e;
    }
  }

  @Override
  public void write(ByteBuffer frame) throws FailureException {
    connection.sendChunk(frame.flip(), StopSignal.NONE);
  }

  @Override
  public void read(byte[] into, int length, StopSignal waiting) throws FailureException {
    // The head of the answer is not authenticated, so its text is not shown as the reason.
    if (!isAnswered && connection.readHead(StopSignal.NONE).status() != OK) {
      throw connection.failure("it did not start the transfer");
    }
    isAnswered = true;
    connection.readFully(ByteBuffer.wrap(into, 0, length), waiting);
  }

  @Override
  public boolean hasInput() throws FailureException {
    return connection.hasInput();
  }

  @Override
  public void close() {
    connection.close();
  }
}
