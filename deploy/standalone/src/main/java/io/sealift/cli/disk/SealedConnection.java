package io.sealift.cli.disk;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.sealift.cipher.TransferCipher;
import io.sealift.protocol.Endpoint;
import io.sealift.protocol.SegmentTransfer;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One request to an agent's block port. Seals the messages of its body, or opens those of the
 * answer. The channel is blocking: an interrupted thread closes it. Confined to one thread.
 *
 * <p>The JDK's HTTP client needs several times as much processor time for each byte.
 */
final class SealedConnection implements AutoCloseable {
  private static final int MAX_HEAD_BYTES = 8 << 10;
  private static final byte[] LINE_END = {'\r', '\n'};
  private static final int MAX_CHUNK_HEAD_BYTES = 12;
  private static final Pattern CHUNK_HEAD = Pattern.compile("(\r\n)?\\p{XDigit}{1,8}\r\n");
  private static final Pattern HEAD =
      Pattern.compile(
          "HTTP/1\\.1 (\\d{3}).*?\\r"
              + "\\n"
              + "(?:content-length: (\\d{1,18})|transfer-encoding: chunked)\\r"
              + "\\n"
              + ".*",
          Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

  private final SocketChannel channel;
  private final StallGuard guard;
  private final TransferCipher cipher;
  private final String host;
  private byte[] sealed = {};

  /** Bytes that arrived with the head of the answer. */
  private ByteBuffer early = ByteBuffer.allocate(0);

  /** The rest of the body, or of its current chunk. */
  private long bodyBytes;

  private boolean chunked;

  private SealedConnection(
      SocketChannel channel, Duration stallLimit, TransferCipher cipher, String host) {
    this.channel = channel;
    this.guard = new StallGuard(channel, stallLimit);
    this.cipher = cipher;
    this.host = host;
  }

  static SealedConnection open(
      Endpoint endpoint, byte[] key, BitSet equal, Duration connectTimeout, Duration stallLimit)
      throws IOException {
    SocketChannel channel = SocketChannel.open();
    try {
      String name = endpoint.host().replaceAll("[\\[\\]]", "");
      channel
          .socket()
          .connect(
              new InetSocketAddress(name, endpoint.port()),
              Math.toIntExact(connectTimeout.toMillis()));
      channel.socket().setTcpNoDelay(true);
      return new SealedConnection(
          channel, stallLimit, new TransferCipher(key, equal), endpoint.toString());
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  /** Starts a request. The body of a {@code PUT} follows in messages. */
  void request(String method, String path, String transferId) throws IOException {
    String head =
        "%s %s HTTP/1.1\r\nHost: %s\r\nAuthorization: %s%s\r\n%s\r\n\r\n"
            .formatted(
                method,
                path,
                host,
                SegmentTransfer.SCHEME,
                transferId,
                method.equals("PUT") ? "Transfer-Encoding: chunked" : "Content-Length: 0");
    write(ByteBuffer.wrap(head.getBytes(US_ASCII)));
  }

  /** Seals and sends the next message. */
  void send(byte[] plain, int length) throws IOException {
    send(ByteBuffer.allocate(0), plain, length);
  }

  /**
   * Seals and sends the next message, after its length. Returns how many nanoseconds the connection
   * took to accept it.
   */
  long sendWithLength(byte[] plain, int length) throws IOException {
    return send(ByteBuffer.allocate(Integer.BYTES).putInt(length).flip(), plain, length);
  }

  private long send(ByteBuffer prefix, byte[] plain, int length) throws IOException {
    reserve(length);
    cipher.seal(plain, length, sealed);
    int sealedLength = length + TransferCipher.OVERHEAD;
    byte[] size = "%x\r\n".formatted(prefix.remaining() + sealedLength).getBytes(US_ASCII);
    long began = System.nanoTime();
    write(
        ByteBuffer.wrap(size),
        prefix,
        ByteBuffer.wrap(sealed, 0, sealedLength),
        ByteBuffer.wrap(LINE_END));
    return System.nanoTime() - began;
  }

  /** Ends the body of a {@code PUT}. */
  void end() throws IOException {
    write(ByteBuffer.wrap("0\r\n\r\n".getBytes(US_ASCII)));
  }

  private void reserve(int length) {
    if (sealed.length < length + TransferCipher.OVERHEAD) {
      sealed = new byte[length + TransferCipher.OVERHEAD];
    }
  }

  private void write(ByteBuffer... bytes) throws IOException {
    try {
      while (bytes[bytes.length - 1].hasRemaining()) {
        long count = channel.write(bytes);
        guard.moved();
        if (count < 0) {
          throw new EOFException("the agent closed the connection");
        }
      }
    } catch (IOException e) {
      throw guard.reason(e);
    }
  }

  /** Whether the agent has answered already, which it does early only to refuse the request. */
  boolean hasAnswer() throws IOException {
    return channel.socket().getInputStream().available() > 0;
  }

  /** Reads the head of the answer, and returns its status. */
  int status() throws IOException {
    ByteBuffer head = ByteBuffer.allocate(MAX_HEAD_BYTES);
    int end = -1;
    while (end < 0) {
      if (read(head) < 0) {
        throw new EOFException("the agent closed the connection without an answer");
      }
      end = new String(head.array(), 0, head.position(), US_ASCII).indexOf("\r\n\r\n");
      if (end < 0 && !head.hasRemaining()) {
        throw new IOException("the agent's answer is malformed");
      }
    }
    Matcher matcher = HEAD.matcher(new String(head.array(), 0, end + 2, US_ASCII));
    if (!matcher.matches()) {
      throw new IOException("the agent's answer is malformed");
    }
    early = head.flip().position(end + 4);
    chunked = matcher.group(2) == null;
    bodyBytes = chunked ? 0 : Long.parseLong(matcher.group(2));
    return Integer.parseInt(matcher.group(1));
  }

  private int read(ByteBuffer target) throws IOException {
    if (early.hasRemaining()) {
      int count = Math.min(early.remaining(), target.remaining());
      target.put(target.position(), early, early.position(), count);
      target.position(target.position() + count);
      early.position(early.position() + count);
      return count;
    }
    try {
      int count = channel.read(target);
      guard.moved();
      return count;
    } catch (IOException e) {
      throw guard.reason(e);
    }
  }

  /** Receives and opens the next message of the answer. */
  void receive(byte[] plain, int length) throws IOException {
    reserve(length);
    readFully(sealed, length + TransferCipher.OVERHEAD);
    if (!cipher.open(sealed, length, plain)) {
      throw new IOException("the agent's answer was altered on its way");
    }
  }

  /** Receives a message that follows its length, and returns this length. */
  int receiveWithLength(byte[] plain) throws IOException {
    byte[] prefix = new byte[Integer.BYTES];
    readFully(prefix, prefix.length);
    int length = ByteBuffer.wrap(prefix).getInt();
    if (length <= 0 || length > plain.length) {
      throw new IOException("the agent's answer is malformed");
    }
    receive(plain, length);
    return length;
  }

  /** Waits for the first byte of the next message. */
  void awaitMessage() throws IOException {
    if (!early.hasRemaining()) {
      early = ByteBuffer.wrap(new byte[] {readByte()});
    }
  }

  /** Reads an answer that is not sealed. */
  byte[] text(int maxBytes) throws IOException {
    byte[] text = new byte[(int) Math.min(maxBytes, bodyBytes)];
    readFully(text, text.length);
    return text;
  }

  private void readFully(byte[] target, int length) throws IOException {
    int at = 0;
    while (at < length) {
      startChunk();
      int wanted = (int) Math.min(length - at, bodyBytes);
      int count = wanted == 0 ? -1 : read(ByteBuffer.wrap(target, at, wanted));
      if (count < 0) {
        throw new EOFException("the agent ended its answer early");
      }
      at += count;
      bodyBytes -= count;
    }
  }

  /** Reads the size of the next chunk, if the current one has ended. */
  private void startChunk() throws IOException {
    if (!chunked || bodyBytes > 0) {
      return;
    }
    StringBuilder line = new StringBuilder();
    while (!CHUNK_HEAD.matcher(line).matches()) {
      if (line.length() == MAX_CHUNK_HEAD_BYTES) {
        throw new IOException("the agent's answer is malformed");
      }
      line.append((char) readByte());
    }
    bodyBytes = HexFormat.fromHexDigitsToLong(line.toString().strip());
    chunked = bodyBytes > 0;
  }

  private byte readByte() throws IOException {
    ByteBuffer one = ByteBuffer.allocate(1);
    if (read(one) < 0) {
      throw new EOFException("the agent ended its answer early");
    }
    return one.get(0);
  }

  /** Whether a block matches the tag that the agent computed under the key of this transfer. */
  boolean proves(byte[] tag, int block, byte[] plain, int length) {
    reserve(length);
    ByteBuffer own = ByteBuffer.allocate(TransferCipher.OVERHEAD);
    cipher.fingerprint(block, plain, length, sealed, own);
    return Arrays.equals(own.array(), tag);
  }

  void requireEnd() throws IOException {
    startChunk();
    if (bodyBytes > 0) {
      throw new IOException("the agent sent more than the segment holds");
    }
  }

  @Override
  public void close() throws IOException {
    guard.close();
    cipher.close();
    channel.close();
  }
}
