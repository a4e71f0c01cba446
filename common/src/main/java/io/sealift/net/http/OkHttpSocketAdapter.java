package io.sealift.net.http;

import io.sealift.net.dial.DialedConnection;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketImpl;
import org.jspecify.annotations.Nullable;

/**
 * Presents an open connection to OkHttp as a new socket, and tracks its reads to detect stale
 * connections and to limit the size of headers and chunk framing. One request uses it at a time,
 * but any thread may close it.
 */
final class OkHttpSocketAdapter extends Socket {
  /**
   * The most bytes that OkHttp may read without delivering body data. It buffers a chunk's size
   * line without a limit, so a server could otherwise exhaust the memory.
   */
  private static final int MAX_FRAMING_BYTES = 256 << 10;

  /** How long the end of a download waits for surplus bytes, if the server keeps the connection. */
  private static final int END_TIMEOUT_MILLIS = 200;

  final DialedConnection connection;
  private @Nullable ResponseFraming framing;
  private int requestCount;
  private long framingBytes;
  private boolean hasResponse;
  private boolean reachedEof;

  OkHttpSocketAdapter(DialedConnection connection) throws SocketException {
    super((SocketImpl) null);
    this.connection = connection;
  }

  /**
   * Must be called before each request.
   *
   * @param isLast whether the request asks the server to close the connection
   * @throws ProtocolException if bytes have arrived since the previous response
   */
  void startRequest(boolean isLast) throws IOException {
    framing = new ResponseFraming(isLast);
    requestCount++;
    hasResponse = false;
    resetFramingLimit();
    if (mayBeStale() && hasInput()) {
      throw new ProtocolException();
    }
  }

  /**
   * Must be called after OkHttp has parsed the head of a response.
   *
   * @throws ProtocolException if it came from surplus bytes that OkHttp had buffered with the
   *     previous response
   */
  void requireNewResponse() throws ProtocolException {
    if (!hasResponse) {
      hasResponse = true; // The server has got the request, so it must not be sent again.
      throw new ProtocolException();
    }
  }

  /**
   * Resets the count of bytes received since the last read of body data. The count is limited, so
   * that a server cannot send endless headers or chunk framing. Call it for each read of the body.
   */
  void resetFramingLimit() {
    framingBytes = 0;
  }

  /**
   * Takes delivered bytes off that count. Unlike a reset, this also limits what arrives between
   * them.
   */
  void recordDelivered(int bytes) {
    framingBytes -= bytes;
  }

  /**
   * Whether the server may have closed this connection as idle: it was reused, and no byte of the
   * response has arrived.
   */
  boolean mayBeStale() {
    return requestCount > 1 && !hasResponse;
  }

  boolean hasInput() throws IOException {
    return !isClosed() && connection.socket().getInputStream().available() > 0;
  }

  /**
   * Returns the exception to report for a failed read. Network errors are kept. Errors of OkHttp's
   * parser get a fixed message, because theirs quote the server's untrusted text.
   */
  IOException translateFailure(Exception failure) {
    if (reachedEof) {
      return hasResponse ? new EOFException("its answer ended early") : new NoResponseException();
    }
    // The socket has not reached EOF, so OkHttp's EOFException means that a line was too long.
    return failure instanceof IOException ioException
            && !(ioException instanceof ProtocolException
                || ioException instanceof EOFException
                || ioException.getCause() instanceof EOFException)
        ? ioException
        : new IOException("the answer is malformed");
  }

  @Override
  public InputStream getInputStream() throws IOException {
    return new FilterInputStream(connection.socket().getInputStream()) {
      @Override
      public int read(byte[] buffer, int offset, int length) throws IOException {
        if (framingBytes > MAX_FRAMING_BYTES) {
          throw new ProtocolException();
        }
        int count = in.read(buffer, offset, length);
        reachedEof = count < 0;
        hasResponse |= count > 0;
        framingBytes += count;
        if (framing != null && count > 0) {
          framing.accept(buffer, offset, count);
          if (framing.expectsEnd()) {
            byte[] surplus = readAfterEnd();
            framing.accept(surplus, 0, surplus.length);
          }
        }
        return count;
      }
    };
  }

  /** Returns the byte that follows a complete response, if one arrives. */
  private byte[] readAfterEnd() {
    try {
      setSoTimeout(END_TIMEOUT_MILLIS);
      return connection.socket().getInputStream().readNBytes(1);
    } catch (IOException e) {
      return new byte[0]; // The response is complete, so a timeout or a reset does no harm.
    }
  }

  @Override
  public OutputStream getOutputStream() throws IOException {
    return connection.socket().getOutputStream();
  }

  @Override
  public void connect(SocketAddress ignored, int timeoutMillis) {}

  @Override
  public synchronized int getSoTimeout() throws SocketException {
    return connection.socket().getSoTimeout();
  }

  @Override
  public synchronized void setSoTimeout(int millis) throws SocketException {
    connection.socket().setSoTimeout(millis);
  }

  @Override
  public boolean isClosed() {
    return !connection.channel().isOpen();
  }

  @Override
  public synchronized void close() {
    connection.close();
  }
}
