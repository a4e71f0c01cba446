package io.sealift.net.http;

import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.net.dial.Dialer;
import io.sealift.protocol.message.Endpoint;
import java.nio.ByteBuffer;

/** The part of a {@link BlockConnection} that an agent needs to pull blocks. */
public interface PullConnection extends AutoCloseable {
  /** Opens connections to block ports. */
  @FunctionalInterface
  interface Connector {
    PullConnection open(Dialer dialer, BlockConnection.Timeouts timeouts, StopSignal stop)
        throws FailureException;
  }

  Endpoint endpoint();

  /** Whether the connection leads through the head office's port. */
  default boolean isTunnel() {
    return false;
  }

  /** How long it took to connect, which is one round trip. */
  long roundTripNanos();

  /** Whether the connection broke before the response began, as if the server closed it as idle. */
  boolean wasStale();

  /**
   * Sends the {@linkplain BlockConnection#formatHead request line and headers} of one or more
   * requests.
   *
   * @throws FailureException with {@code SOURCE_UNREACHABLE} on a disconnect or a timeout
   */
  void send(String requestHeads, StopSignal stop) throws FailureException;

  /**
   * Reads the status line and headers of the next response. Read the previous body first.
   *
   * @throws FailureException with {@code SOURCE_UNREACHABLE} if no valid head arrives in time
   */
  ResponseHead readHead(StopSignal stop) throws FailureException;

  /**
   * Fills the buffer from the response's body.
   *
   * @throws FailureException with {@code SOURCE_UNREACHABLE} if the body ends early or stalls
   */
  void readFully(ByteBuffer target, StopSignal stop) throws FailureException;

  /** Whether received bytes are still buffered. The connection must then not be reused. */
  boolean hasUnreadBytes();

  /** Creates a {@code SOURCE_UNREACHABLE} failure that names the endpoint and this reason. */
  FailureException failure(String reason);

  @Override
  void close();
}
