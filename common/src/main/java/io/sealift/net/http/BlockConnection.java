package io.sealift.net.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.net.dial.DialedConnection;
import io.sealift.net.dial.Dialer;
import io.sealift.protocol.message.Endpoint;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A full-duplex HTTP/1.1 connection to an agent's block port. It replaces the JDK's HTTP client,
 * which needs several times as much CPU time per byte.
 *
 * <p>The stop signal, an interrupt or a timeout ends any wait. All connection errors are reported
 * as {@code SOURCE_UNREACHABLE}. Confined to one thread at a time.
 */
public final class BlockConnection implements PullConnection {
  private static final Logger LOGGER = LoggerFactory.getLogger(BlockConnection.class);
  private static final String LINE_END = "\r\n";
  private static final Pattern CHUNK_SIZE = Pattern.compile("\\p{XDigit}{1,8}");
  private static final int MAX_LINE_CHARS = 10;

  /** The maximum size of one write. The JDK copies the whole buffer, even for a partial write. */
  private static final int MAX_WRITE_BYTES = 256 << 10;

  /** How many keep-alives of the peer may extend one write's timeout: 15 minutes at one per 5 s. */
  private static final int MAX_KEEP_ALIVES = 180;

  /** How long to wait for a connection, and for the next byte in either direction. */
  public record Timeouts(Duration connect, Duration progress) {
    public static final Timeouts DEFAULT =
        new Timeouts(Duration.ofSeconds(5), Duration.ofSeconds(15));
  }

  private final Endpoint endpoint;
  private final boolean isTunnel;
  private final SocketChannel channel;
  private final Selector selector;
  private final Duration progress;
  private final ByteBuffer receiveBuffer = ByteBuffer.allocate(ResponseHead.MAX_BYTES).limit(0);
  private final long roundTripNanos;
  private boolean hasResponse;
  private boolean broken;

  /** The number of unread bytes of the response's body, or of its current chunk. */
  private long remainingBodyBytes;

  private boolean chunked;
  private boolean inChunk;

  private BlockConnection(DialedConnection connection, Duration progress) throws IOException {
    this.endpoint = connection.route().endpoint();
    this.isTunnel = connection.route().tunnel().isPresent();
    this.progress = progress;
    this.channel = connection.channel();
    this.roundTripNanos = connection.roundTripNanos();
    try {
      channel.configureBlocking(false);
      this.selector = Selector.open();
    } catch (IOException e) {
      connection.close();
      throw e;
    }
  }

  /**
   * Connects to a block port.
   *
   * @throws FailureException with {@code SOURCE_UNREACHABLE} if connecting fails
   */
  public static BlockConnection open(Endpoint endpoint, Timeouts timeouts, StopSignal stop)
      throws FailureException {
    return open(Dialer.of(endpoint), timeouts, stop);
  }

  /**
   * Connects to a block port.
   *
   * @throws FailureException with {@code SOURCE_UNREACHABLE}, or with the stop signal's code
   */
  public static BlockConnection open(Dialer dialer, Timeouts timeouts, StopSignal stop)
      throws FailureException {
    try {
      return new BlockConnection(dialer.open(timeouts.connect(), stop::check), timeouts.progress());
    } catch (IOException e) {
      throw failure(dialer.endpoint(), e);
    }
  }

  @Override
  public Endpoint endpoint() {
    return endpoint;
  }

  @Override
  public boolean isTunnel() {
    return isTunnel;
  }

  @Override
  public long roundTripNanos() {
    return roundTripNanos;
  }

  @Override
  public boolean wasStale() {
    return broken && !hasResponse;
  }

  /**
   * Formats the head of a request. Omits fields with an empty value.
   *
   * @param headers a name, its value, the next name, and so on
   * @throws IllegalArgumentException if a text has a control character
   */
  public static String formatHead(String method, String path, Endpoint host, String... headers) {
    List<String> lines =
        new ArrayList<>(List.of(method + " " + path + " HTTP/1.1", "Host: " + host));
    for (int i = 0; i < headers.length; i += 2) {
      if (!headers[i + 1].isEmpty()) {
        lines.add(headers[i] + ": " + headers[i + 1]);
      }
    }
    if (lines.stream().flatMapToInt(String::chars).anyMatch(Character::isISOControl)) {
      throw new IllegalArgumentException("the head of a request has a control character");
    }
    return String.join(LINE_END, lines) + LINE_END + LINE_END;
  }

  @Override
  public void send(String heads, StopSignal stop) throws FailureException {
    hasResponse = false;
    // A tunnel relays bytes without reading them, so the client declares it (RFC 9110, 7.6.3).
    String endOfHead = LINE_END + LINE_END;
    write(
        stop,
        ascii(
            isTunnel ? heads.replace(endOfHead, LINE_END + "Via: 1.1 tunnel" + endOfHead) : heads));
  }

  /**
   * Sends all remaining bytes as one chunk of the request's body. An empty buffer ends the body.
   *
   * @throws FailureException with {@code SOURCE_UNREACHABLE} on a disconnect or a timeout
   */
  public void sendChunk(ByteBuffer bytes, StopSignal stop) throws FailureException {
    ByteBuffer sizeLine = ascii(Integer.toHexString(bytes.remaining()) + LINE_END);
    while (bytes.remaining() > MAX_WRITE_BYTES) {
      write(stop, sizeLine, bytes.slice(bytes.position(), MAX_WRITE_BYTES));
      bytes.position(bytes.position() + MAX_WRITE_BYTES);
    }
    write(stop, sizeLine, bytes, ascii(LINE_END));
  }

  private static ByteBuffer ascii(String text) {
    return ByteBuffer.wrap(text.getBytes(US_ASCII));
  }

  private void write(StopSignal stop, ByteBuffer... parts) throws FailureException {
    stop.check();
    long sinceNanos = System.nanoTime();
    int unreadBytes = 0;
    int keepAlives = 0;
    try {
      while (parts[parts.length - 1].hasRemaining()) {
        if (channel.write(parts) > 0) {
          sinceNanos = System.nanoTime();
          continue;
        }
        // Incoming bytes extend the timeout: a rate-limited peer may read nothing for minutes, but
        // still sends keep-alives.
        int availableBytes = channel.socket().getInputStream().available();
        if (availableBytes > unreadBytes && keepAlives++ < MAX_KEEP_ALIVES) {
          unreadBytes = availableBytes;
          sinceNanos = System.nanoTime();
        }
        await(SelectionKey.OP_WRITE, sinceNanos, progress, stop);
      }
    } catch (IOException e) {
      broken = true;
      throw failure(endpoint, e);
    }
  }

  @Override
  public ResponseHead readHead(StopSignal stop) throws FailureException {
    // Use one deadline for all headers, so that a slow sender cannot block the caller forever.
    long sinceNanos = System.nanoTime();
    receiveBuffer.compact();
    Optional<ResponseHead> head = ResponseHead.parse(receiveBuffer, this::failure);
    while (head.isEmpty()) {
      read(receiveBuffer, sinceNanos, stop);
      head = ResponseHead.parse(receiveBuffer, this::failure);
    }
    chunked = head.get().contentLength() == ResponseHead.CHUNKED;
    inChunk = false;
    remainingBodyBytes = chunked ? 0 : head.get().contentLength();
    return head.get();
  }

  @Override
  public void readFully(ByteBuffer target, StopSignal stop) throws FailureException {
    int limit = target.limit();
    try {
      while (target.position() < limit) {
        if (remainingBodyBytes == 0) {
          startChunk(stop);
        }
        int start = target.position();
        target.limit(start + (int) Math.min(limit - start, remainingBodyBytes));
        readSome(target, stop);
        remainingBodyBytes -= target.position() - start;
      }
    } finally {
      target.limit(limit);
    }
  }

  private void readSome(ByteBuffer target, StopSignal stop) throws FailureException {
    if (!receiveBuffer.hasRemaining() && target.remaining() >= receiveBuffer.capacity()) {
      read(target, System.nanoTime(), stop);
      return;
    }
    fill(stop);
    int count = Math.min(receiveBuffer.remaining(), target.remaining());
    target.put(receiveBuffer.array(), receiveBuffer.position(), count);
    receiveBuffer.position(receiveBuffer.position() + count);
  }

  /**
   * Reads the end of a chunked body, so that the connection can carry another request.
   *
   * @throws FailureException with {@code SOURCE_UNREACHABLE} if the body does not end here
   */
  public void endChunks(StopSignal stop) throws FailureException {
    if (remainingBodyBytes > 0
        || !inChunk
        || !readLine(stop).isEmpty()
        || !readLine(stop).equals("0")
        || !readLine(stop).isEmpty()) {
      throw failure("its answer is malformed");
    }
  }

  private void startChunk(StopSignal stop) throws FailureException {
    if (chunked) {
      String sizeLine = inChunk && !readLine(stop).isEmpty() ? "" : readLine(stop);
      if (!CHUNK_SIZE.matcher(sizeLine).matches()) {
        throw failure("its answer is malformed");
      }
      remainingBodyBytes = HexFormat.fromHexDigitsToLong(sizeLine);
      chunked = remainingBodyBytes > 0;
      inChunk = chunked;
    }
    if (remainingBodyBytes == 0) {
      throw failure("its answer ended early");
    }
  }

  private String readLine(StopSignal stop) throws FailureException {
    StringBuilder line = new StringBuilder();
    while (line.indexOf(LINE_END) < 0) {
      if (line.length() == MAX_LINE_CHARS) {
        throw failure("its answer is malformed");
      }
      fill(stop);
      line.append((char) receiveBuffer.get());
    }
    return line.substring(0, line.length() - LINE_END.length());
  }

  private void fill(StopSignal stop) throws FailureException {
    if (!receiveBuffer.hasRemaining()) {
      try {
        read(receiveBuffer.clear(), System.nanoTime(), stop);
      } finally {
        receiveBuffer.flip();
      }
    }
  }

  @Override
  public boolean hasUnreadBytes() {
    return receiveBuffer.hasRemaining();
  }

  /**
   * Whether unread bytes have arrived, or the connection has ended. Never waits.
   *
   * @throws FailureException with {@code SOURCE_UNREACHABLE} if the connection is broken
   */
  public boolean hasInput() throws FailureException {
    // Do not count the CRLF that ends the previous chunk as new input.
    int framingBytes = inChunk && remainingBodyBytes == 0 ? LINE_END.length() : 0;
    if (receiveBuffer.remaining() > framingBytes) {
      return true;
    }
    try {
      return channel.read(receiveBuffer.compact()) < 0 || receiveBuffer.position() > framingBytes;
    } catch (IOException e) {
      throw failure(endpoint, e);
    } finally {
      receiveBuffer.flip();
    }
  }

  /** Reads at least one byte. The timeout counts from {@code sinceNanos}, a {@code nanoTime}. */
  private void read(ByteBuffer target, long sinceNanos, StopSignal stop) throws FailureException {
    try {
      int count = channel.read(target);
      while (count == 0) {
        await(SelectionKey.OP_READ, sinceNanos, progress, stop);
        count = channel.read(target);
      }
      if (count < 0) {
        throw new IOException("it was closed");
      }
      hasResponse = true;
    } catch (IOException e) {
      broken = true;
      throw failure(endpoint, e);
    }
  }

  private void await(int operation, long sinceNanos, Duration timeout, StopSignal stop)
      throws IOException, FailureException {
    stop.check();
    if (Thread.currentThread().isInterrupted()) {
      throw failure("the wait was interrupted");
    }
    if (System.nanoTime() - sinceNanos > timeout.toNanos()) {
      throw failure(
          switch (operation) {
            case SelectionKey.OP_WRITE -> "it took no byte for %d s".formatted(timeout.toSeconds());
            default ->
                hasResponse
                    ? "no byte came for %d s".formatted(timeout.toSeconds())
                    : "it does not answer";
          });
    }
    channel.register(selector, operation);
    selector.select(StopSignal.CHECK_INTERVAL_MILLIS);
    selector.selectedKeys().clear();
    stop.check();
  }

  @Override
  public FailureException failure(String reason) {
    return new FailureException(FailureCode.SOURCE_UNREACHABLE, message(endpoint, reason));
  }

  /** Wraps a connection error in a failure with the code {@code SOURCE_UNREACHABLE}. */
  public static FailureException failure(Endpoint endpoint, IOException cause) {
    String reason = Objects.toString(cause.getMessage(), cause.getClass().getSimpleName());
    if (cause instanceof UnknownHostException) {
      reason = "its name does not resolve";
    } else if (cause instanceof SocketTimeoutException) {
      reason = "it does not accept a connection";
    }
    return new FailureException(FailureCode.SOURCE_UNREACHABLE, message(endpoint, reason), cause);
  }

  private static String message(Endpoint endpoint, String reason) {
    return "the connection to %s failed: %s".formatted(endpoint, reason);
  }

  @Override
  public void close() {
    try (selector) {
      channel.close();
    } catch (IOException e) {
      LOGGER.atDebug().setCause(e).log("closing a connection failed");
    }
  }
}
