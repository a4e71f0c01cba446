package io.sealift.agent.transfer;

import io.micrometer.core.instrument.Counter;
import io.sealift.agent.transfer.BlockClient.PackedPull;
import io.sealift.agent.transfer.BlockClient.Pull;
import io.sealift.agent.transfer.BlockClient.Timeouts;
import io.sealift.copy.FailureCode;
import io.sealift.copy.FailureException;
import io.sealift.copy.StopSignal;
import io.sealift.protocol.BlockBitmap;
import io.sealift.protocol.Endpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection to a block port. The socket is non-blocking, so that every wait can be stopped.
 * Bytes that have arrived go directly into the caller's buffer, and only an empty socket causes a
 * wait. Confined to one thread at a time.
 */
final class BlockConnection implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(BlockConnection.class);
  private static final int MAX_ERROR_BYTES = 256;
  private final Endpoint endpoint;
  private final SocketChannel channel;
  private final Selector selector;
  private final Duration progressTimeout;
  private final Counter userCopyBytes;
  private final ByteBuffer head = ByteBuffer.allocate(ResponseHead.MAX_BYTES).limit(0);
  private long roundTripNanos;

  private BlockConnection(
      Endpoint endpoint,
      SocketChannel channel,
      Selector selector,
      Duration progressTimeout,
      Counter userCopyBytes) {
    this.endpoint = endpoint;
    this.channel = channel;
    this.selector = selector;
    this.progressTimeout = progressTimeout;
    this.userCopyBytes = userCopyBytes;
  }

  static BlockConnection open(
      Endpoint endpoint, Timeouts timeouts, Counter userCopyBytes, StopSignal stop)
      throws FailureException {
    Optional<BlockConnection> opened = Optional.empty();
    boolean connected = false;
    try {
      SocketChannel channel = SocketChannel.open();
      opened =
          Optional.of(
              new BlockConnection(
                  endpoint, channel, Selector.open(), timeouts.progress(), userCopyBytes));
      opened.get().connect(timeouts.connect(), stop);
      connected = true;
      return opened.get();
    } catch (IOException e) {
      throw unreachable(endpoint, reason(e), e);
    } finally {
      if (!connected) {
        opened.ifPresent(BlockConnection::close);
      }
    }
  }

  private void connect(Duration timeout, StopSignal stop) throws IOException, FailureException {
    InetSocketAddress address =
        new InetSocketAddress(endpoint.host().replaceAll("[\\[\\]]", ""), endpoint.port());
    if (address.isUnresolved()) {
      throw new IOException("its name does not resolve");
    }
    channel.configureBlocking(false);
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    channel.register(selector, SelectionKey.OP_CONNECT);
    long begin = System.nanoTime();
    long deadline = begin + timeout.toNanos();
    if (!channel.connect(address)) {
      while (!channel.finishConnect()) {
        await(deadline, "it does not accept a connection", stop);
      }
    }
    roundTripNanos = System.nanoTime() - begin;
    channel.register(selector, SelectionKey.OP_READ);
  }

  /** How long it took to connect, which is one round trip. */
  long roundTripNanos() {
    return roundTripNanos;
  }

  Endpoint endpoint() {
    return endpoint;
  }

  /** Whether unexpected bytes have arrived. Such a connection must not be reused. */
  boolean hasStrayBytes() {
    return head.hasRemaining();
  }

  SegmentBody request(
      Pull pull, String signature, StopSignal stop, Consumer<BlockConnection> giveBack)
      throws FailureException, StaleConnectionException {
    send(
        pull.ranges().stream()
            .map(range -> request(pull.path(), pull.ticket(), signature, "Range: " + range))
            .collect(Collectors.joining()),
        stop);
    long fileLength = readAnswer(pull.ranges().get(0), stop);
    return new SegmentBody(this, pull.ranges(), fileLength, stop, giveBack);
  }

  /** Requests packed blocks. The body is the sealed message, like a file of this length. */
  SegmentBody request(
      PackedPull pull, String signature, StopSignal stop, Consumer<BlockConnection> giveBack)
      throws FailureException, StaleConnectionException {
    String blocks = BlockBitmap.HEADER + ": " + pull.blocks();
    String pages =
        pull.pages().isEmpty() ? "" : "\r\n" + BlockServer.PAGES_HEADER + ": " + pull.pages();
    send(request(pull.path(), pull.ticket(), signature, blocks + pages), stop);
    ResponseHead response = readHead(stop);
    if (response.status() != 200 || response.contentLength() == 0) {
      throw refused(response, stop);
    }
    long length = response.contentLength();
    return new SegmentBody(this, List.of(new ByteRange(0, length)), length, stop, giveBack);
  }

  private String request(String path, String ticket, String signature, String headers) {
    return "GET %s HTTP/1.1\r\nHost: %s\r\nAuthorization: %s%s\r\n%s: %s\r\n%s\r\n\r\n"
        .formatted(
            path,
            endpoint,
            SignedCall.TICKET_SCHEME,
            ticket,
            SignedCall.HEADER,
            signature,
            headers);
  }

  /**
   * Reads the head of the answer to the request for this range. Returns the length of the whole
   * file.
   */
  private long readAnswer(ByteRange range, StopSignal stop)
      throws FailureException, StaleConnectionException {
    ResponseHead response = readHead(stop);
    if (response.status() != 206) {
      throw refused(response, stop);
    }
    String total = response.contentRange().replaceFirst(".*/", "");
    long fileLength = total.matches("\\d{1,18}") ? Long.parseLong(total) : 0;
    if (response.contentLength() != range.length()
        || !response.contentRange().equals(range.contentRange(fileLength))) {
      throw unreachable("it answered with another range");
    }
    return fileLength;
  }

  /** Reads the head of the answer for the next range, after all bytes of the one before. */
  void next(ByteRange range, StopSignal stop) throws FailureException {
    try {
      readAnswer(range, stop);
    } catch (StaleConnectionException e) {
      throw unreachable("the connection was closed between two answers", e);
    }
  }

  private void send(String request, StopSignal stop)
      throws FailureException, StaleConnectionException {
    // A request has a few KiB. It fits into the socket's buffer, which is empty between two
    // requests.
    ByteBuffer bytes = ByteBuffer.wrap(request.getBytes(StandardCharsets.US_ASCII));
    try {
      stop.check();
      if (channel.write(bytes) < request.length()) {
        throw unreachable("it does not take the request");
      }
    } catch (IOException e) {
      throw new StaleConnectionException(e);
    }
  }

  private ResponseHead readHead(StopSignal stop) throws FailureException, StaleConnectionException {
    // The answer may have arrived together with the end of the one before.
    head.compact();
    long deadline = System.nanoTime() + progressTimeout.toNanos();
    while (true) {
      Optional<ResponseHead> response = ResponseHead.parse(head, this::unreachable);
      if (response.isPresent()) {
        return response.get();
      }
      try {
        int count = channel.read(head);
        if (count < 0) {
          if (head.position() == 0) {
            throw new StaleConnectionException("closed before an answer");
          }
          throw unreachable("the connection was closed within an answer's head");
        }
        if (count == 0) {
          await(deadline, "it does not answer", stop);
        }
      } catch (IOException e) {
        if (head.position() == 0) {
          throw new StaleConnectionException(e);
        }
        throw unreachable(endpoint, reason(e), e);
      }
    }
  }

  private FailureException refused(ResponseHead response, StopSignal stop) throws FailureException {
    ByteBuffer body =
        ByteBuffer.allocate((int) Math.min(MAX_ERROR_BYTES, response.contentLength()));
    while (body.hasRemaining()) {
      readSome(body, stop);
    }
    String reason =
        new String(body.array(), StandardCharsets.US_ASCII)
            .strip()
            .replaceAll("[^\\x20-\\x7e]", "?");
    return switch (response.status()) {
      case 401 ->
          new FailureException(
              FailureCode.TICKET_REFUSED, "cannot pull from %s: %s".formatted(endpoint, reason));
      case 404 ->
          new FailureException(
              FailureCode.SOURCE_GONE, "cannot pull from %s: %s".formatted(endpoint, reason));
      case 422 ->
          new FailureException(
              FailureCode.SOURCE_CORRUPT, "cannot pull from %s: %s".formatted(endpoint, reason));
      case 409 ->
          new FailureException(
              FailureCode.UNSUPPORTED, "cannot pull from %s: %s".formatted(endpoint, reason));
      default -> unreachable("it answered %d: %s".formatted(response.status(), reason));
    };
  }

  /** Reads the bytes that have arrived, at least one, and returns their number. */
  int readSome(ByteBuffer target, StopSignal stop) throws FailureException {
    if (head.hasRemaining()) {
      int count = Math.min(head.remaining(), target.remaining());
      target
          .put(target.position(), head, head.position(), count)
          .position(target.position() + count);
      head.position(head.position() + count);
      userCopyBytes.increment(count);
      return count;
    }
    long deadline = System.nanoTime() + progressTimeout.toNanos();
    try {
      while (true) {
        int count = channel.read(target);
        if (count > 0) {
          userCopyBytes.increment(count);
          return count;
        }
        if (count < 0) {
          throw unreachable("the connection was closed before the segment's end");
        }
        await(deadline, "no byte came for %d s".formatted(progressTimeout.toSeconds()), stop);
      }
    } catch (IOException e) {
      throw unreachable(endpoint, reason(e), e);
    }
  }

  private void await(long deadline, String complaint, StopSignal stop)
      throws IOException, FailureException {
    stop.check();
    if (System.nanoTime() - deadline > 0) {
      throw unreachable(complaint);
    }
    selector.select(StopSignal.CHECK_MILLIS);
    selector.selectedKeys().clear();
    stop.check();
  }

  FailureException unreachable(String complaint) {
    return new FailureException(
        FailureCode.SOURCE_UNREACHABLE, "cannot pull from %s: %s".formatted(endpoint, complaint));
  }

  FailureException unreachable(String complaint, Exception cause) {
    return unreachable(endpoint, complaint, cause);
  }

  private static FailureException unreachable(
      Endpoint endpoint, String complaint, Exception cause) {
    return new FailureException(
        FailureCode.SOURCE_UNREACHABLE,
        "cannot pull from %s: %s".formatted(endpoint, complaint),
        cause);
  }

  private static String reason(IOException e) {
    return e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
  }

  @Override
  public void close() {
    try {
      channel.close();
      selector.close();
    } catch (IOException e) {
      LOGGER.atDebug().setCause(e).log("closing a connection failed");
    }
  }
}
