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

  final DialedConnection dialed;
  private int requests;
  private long framingBytes;
  private boolean hasResponse;
  private boolean hasEnded;

  OkHttpSocketAdapter(DialedConnection dialed) throws SocketException {
    super((SocketImpl) null);
    this.dialed = dialed;
  }

  /**
   * Must be called before each request.
   *
   * @throws ProtocolException if bytes have arrived since the previous response
   */
  void startRequest() throws IOException {
    requests++;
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
  void delivered(int bytes) {
    framingBytes -= bytes;
  }

  /**
   * Whether the server may have closed this connection as idle: it was reused, and no byte of the
   * response has arrived.
   */
  boolean mayBeStale() {
    return requests > 1 && !hasResponse;
  }

  boolean hasInput() throws IOException {
    return !isClosed() && dialed.socket().getInputStream().available() > 0;
  }

  /**
   * Returns the exception to report for a failed read. Network errors are kept. Errors of OkHttp's
   * parser get a fixed message, because theirs quote the server's untrusted text.
   */
  IOException explain(Exception failure) {
    if (hasEnded) {
      return hasResponse ? new EOFException("its answer ended early") : new NoResponseException();
    }
    // The socket has not reached EOF, so OkHttp's EOFException means that a line was too long.
    return failure instanceof IOException other
            && !(other instanceof ProtocolException
                || other instanceof EOFException
                || other.getCause() instanceof EOFException)
        ? other
        : new IOException("the answer is malformed");
  }

  @Override
  public InputStream getInputStream() throws IOException {
    return new FilterInputStream(dialed.socket().getInputStream()) {
      @Override
      public int read(byte[] into, int offset, int length) throws IOException {
        if (framingBytes > MAX_FRAMING_BYTES) {
          throw new ProtocolException();
        }
        int count = in.read(into, offset, length);
        hasEnded = count < 0;
        hasResponse |= count > 0;
        framingBytes += count;
        return count;
      }
    };
  }

  @Override
  public OutputStream getOutputStream() throws IOException {
    return dialed.socket().getOutputStream();
  }

  @Override
  public void connect(SocketAddress ignored, int timeoutMillis) {}

  @Override
  public synchronized int getSoTimeout() throws SocketException {
    return dialed.socket().getSoTimeout();
  }

  @Override
  public synchronized void setSoTimeout(int millis) throws SocketException {
    dialed.socket().setSoTimeout(millis);
  }

  @Override
  public boolean isClosed() {
    return !dialed.channel().isOpen();
  }

  @Override
  public synchronized void close() {
    dialed.close();
  }
}
