package io.sealift.client.transfer;

import io.sealift.blocks.transfer.SealedChannel;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.net.http.BlockConnection;
import io.sealift.protocol.message.SegmentTransferHandshake;
import java.nio.ByteBuffer;

/**
 * A two-way byte stream to an agent's data port: writes go to an HTTP request's body, and reads
 * come from its response's body. Confined to one thread.
 */
final class AgentDataStream implements SealedChannel.ByteTransport, AutoCloseable {
  private static final int OK = 200;

  private final BlockConnection connection;
  private boolean hasReadResponseHead;

  /**
   * Wraps an open connection. The caller sends the HTTP request's headers itself, and then reads
   * the response through this stream.
   */
  AgentDataStream(BlockConnection connection) {
    this.connection = connection;
  }

  /**
   * Connects to the agent's data port, and sends the HTTP request headers for a transfer that was
   * registered over TLS.
   */
  static AgentDataStream open(
      AgentClient.AnnouncedTransfer transfer, String path, BlockConnection.Timeouts timeouts)
      throws FailureException {
    BlockConnection connection = BlockConnection.open(transfer.dialer(), timeouts, StopSignal.NONE);
    try {
      connection.send(
          BlockConnection.formatHead(
              "POST",
              path,
              transfer.endpoint(),
              "Authorization",
              SegmentTransferHandshake.SCHEME + transfer.transferId(),
              "Transfer-Encoding",
              "chunked"),
          StopSignal.NONE);
      return new AgentDataStream(connection);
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
  public void read(byte[] target, int length, StopSignal stop) throws FailureException {
    // Report a generic error, because the response headers are not authenticated.
    if (!hasReadResponseHead && connection.readHead(StopSignal.NONE).status() != OK) {
      throw connection.failure("it did not start the transfer");
    }
    hasReadResponseHead = true;
    connection.readFully(ByteBuffer.wrap(target, 0, length), stop);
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
