package io.sealift.blocks.transfer;

import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.patch.FingerprintExchange;
import io.sealift.blocks.patch.PatchWindow;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.StopSignal;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.message.TextSanitizer;
import io.sealift.runtime.schedule.Time;
import io.sealift.security.cipher.TransferCipher;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Carries the messages of one upload or one download, in both directions. Every message is
 * encrypted and authenticated, including refusals.
 *
 * <p>On the wire, a message consists of its kind (1 byte), its length (4 bytes), its ciphertext and
 * its tag. The associated data is the first 5 bytes, and then the block's number (4 bytes, 0 for
 * other kinds). Confined to one thread.
 */
public final class SealedChannel implements AutoCloseable {
  private static final int HEADER_BYTES = 1 + Integer.BYTES;

  /**
   * The default size limit of a received message. It fits the block hashes of the largest segment;
   * requests and refusals are shorter. Blocks and patch windows have their own limits.
   */
  private static final int MAX_MESSAGE_BYTES = BlockHashes.MAX_BYTES;

  /**
   * The keep-alive interval. It is far below the minute after which a silent connection counts as
   * broken.
   */
  private static final long KEEP_ALIVE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** The longest wait for the peer's next message. Keep-alives do not extend it. */
  private static final Duration DEFAULT_MESSAGE_TIMEOUT = Duration.ofMinutes(15);

  /**
   * Reads and writes the raw bytes of the underlying connection. Each call fails if the connection
   * is broken or silent.
   */
  public interface ByteTransport {
    /**
     * Sends the bytes from index 0 to the buffer's position; do not flip it first. Sending can
     * continue in the background, so the buffer must stay unchanged until the next {@code write}
     * has returned.
     *
     * @throws FailureException if the connection breaks or times out
     */
    void write(ByteBuffer frame) throws FailureException;

    /**
     * Reads exactly {@code length} bytes. While blocked, it polls {@code stop}, which may send
     * keep-alives on this connection.
     *
     * @throws FailureException if the connection ends or times out, or {@code stop} throws it
     */
    void read(byte[] buffer, int length, StopSignal stop) throws FailureException;

    /**
     * Whether the peer has sent bytes that are not read yet, such as a refusal of the transfer.
     * Never blocks.
     *
     * @throws FailureException if the connection is broken
     */
    boolean hasInput() throws FailureException;
  }

  /** The kinds of messages. */
  enum Kind {
    /** The sender's first message: the {@link BlockHashes} of the segment. */
    BLOCK_LIST(1),
    /** The receiver sends a bitmap of wanted blocks, and gets one {@link #BLOCK} for each. */
    WANT_BLOCKS(2),
    /** Carries one block: zstd data if shorter than the block, and otherwise the plain bytes. */
    BLOCK(3),
    /** The receiver sends a bitmap of blocks that it wants as a patch, which may omit some. */
    WANT_UNITS(4),
    /** Carries one {@link PatchWindow}. An empty message of this kind ends the patch. */
    WINDOW(5),
    /** The receiver's last message: it has all blocks. */
    DONE(6),
    /** The agent aborts the transfer, with an HTTP status (2 bytes) and the reason as text. */
    REFUSAL(7),
    /** A keep-alive: its sender is still working, so the peer must keep waiting. */
    WAIT(8),
    /**
     * A request of the {@link FingerprintExchange}, which the sender completes before it sends a
     * patch.
     */
    QUESTION(9),
    ANSWER(10),
    /** How many plain bytes of the segment the agent has written so far (8 bytes). */
    STORED(11),

    /**
     * The {@link DiskHashes} of an import. The agent answers with the segments that it has linked.
     */
    SEGMENT_LIST(12);

    private final int code;

    Kind(int code) {
      this.code = code;
    }
  }

  @SuppressWarnings("ArrayRecordComponent") // Safe: equals and hashCode are never called.
  record Message(Kind kind, byte[] bytes) {}

  /**
   * Describes a received message that is still encrypted, in the buffer {@link #receiveBuffer}.
   *
   * @param nanos how long its body took to arrive, for measuring the link's speed
   */
  private record Frame(Kind kind, int length, long nanos) {}

  final Time time;
  private final ByteTransport transport;
  private final TransferCipher cipher;
  private final StopSignal stop;
  private final Duration messageTimeout;
  private byte[] receiveBuffer = {};
  private LongConsumer storedListener = bytes -> {};
  private long waitStartNanos;
  private long lastSentNanos;

  // Double buffering: one array is filled while the connection sends the other.
  private byte[] idleSendBuffer = {};
  private byte[] activeSendBuffer = {};

  /** Creates a channel. Closing it closes the cipher, but not the underlying connection. */
  public SealedChannel(Time time, ByteTransport transport, TransferCipher cipher, StopSignal stop) {
    this(time, transport, cipher, stop, DEFAULT_MESSAGE_TIMEOUT);
  }

  SealedChannel(
      Time time,
      ByteTransport transport,
      TransferCipher cipher,
      StopSignal stop,
      Duration messageTimeout) {
    this.time = time;
    this.lastSentNanos = time.nanoTime();
    this.messageTimeout = messageTimeout;
    this.transport = transport;
    this.cipher = cipher;
    this.stop = stop;
  }

  void send(Kind kind, byte[] message) throws FailureException {
    send(kind, 0, message, message.length, new byte[frameLength(message.length)]);
  }

  void sendBlock(int block, byte[] plain, int length) throws FailureException {
    byte[] frame =
        idleSendBuffer.length < frameLength(length)
            ? new byte[frameLength(length)]
            : idleSendBuffer;
    idleSendBuffer = activeSendBuffer;
    activeSendBuffer = frame;
    send(Kind.BLOCK, block, plain, length, frame);
  }

  private void send(Kind kind, int block, byte[] plain, int length, byte[] frame)
      throws FailureException {
    byte[] associatedData = associatedData(kind, length, block);
    System.arraycopy(associatedData, 0, frame, 0, HEADER_BYTES);
    cipher.seal(associatedData, plain, length, frame, HEADER_BYTES);
    transport.write(ByteBuffer.wrap(frame).position(frameLength(length)));
    lastSentNanos = time.nanoTime();
  }

  private static int frameLength(int length) {
    return HEADER_BYTES + length + TransferCipher.TAG_LENGTH;
  }

  private static byte[] associatedData(Kind kind, int length, int block) {
    return ByteBuffer.allocate(HEADER_BYTES + Integer.BYTES)
        .put((byte) kind.code)
        .putInt(length)
        .putInt(block)
        .array();
  }

  /**
   * Ends the transfer with an HTTP status and a reason of one line.
   *
   * @throws FailureException if the connection breaks or times out
   */
  public void refuse(int status, String reason) throws FailureException {
    byte[] text = reason.getBytes(StandardCharsets.UTF_8);
    send(
        Kind.REFUSAL,
        ByteBuffer.allocate(Short.BYTES + text.length).putShort((short) status).put(text).array());
  }

  /**
   * Tells the sender how many plain bytes of the segment are stored, and need not be sent again
   * after an interruption.
   *
   * @throws FailureException if the connection breaks or times out
   */
  public void sendStoredBytes(long bytes) throws FailureException {
    send(Kind.STORED, ByteBuffer.allocate(Long.BYTES).putLong(bytes).array());
  }

  /**
   * Sets the listener for the progress that the peer reports with {@link #sendStoredBytes}. It is
   * called while this side reads.
   */
  public void onStored(LongConsumer listener) {
    storedListener = listener;
  }

  /** Receives the next message, of any kind and up to {@link #MAX_MESSAGE_BYTES}. */
  Message receive() throws FailureException {
    return receive(MAX_MESSAGE_BYTES);
  }

  /**
   * Receives and decrypts the next message, skipping keep-alives and progress reports. Its size
   * limit is the larger of {@code maxBytes} and {@link #MAX_MESSAGE_BYTES}.
   */
  Message receive(int maxBytes) throws FailureException {
    Frame frame = nextFrame(maxBytes);
    return new Message(frame.kind(), open(frame));
  }

  /** Receives a message that must be of this kind. */
  byte[] receive(Kind kind, int maxBytes) throws FailureException {
    Frame frame = nextFrame(maxBytes);
    byte[] message = open(frame);
    if (frame.kind() != kind) {
      throw unexpected(frame.kind());
    }
    return message;
  }

  /** Receives the segment's block hashes, which are the first message of each transfer. */
  BlockHashes receiveHashes(SnapshotGeometry geometry, int segment) throws FailureException {
    try {
      return BlockHashes.decode(geometry, segment, receive(Kind.BLOCK_LIST, 0));
    } catch (MessageFormatException e) {
      throw new FailureException(FailureCode.DIGEST_MISMATCH, String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * Receives the next message as block number {@code block}, and passes it to {@code consumer}.
   *
   * @param length the block's uncompressed size, which the message must not exceed
   * @return the message's size and transfer time, for measuring the link's speed
   */
  LinkSpeedEstimator.Sample receiveBlock(
      int block, int length, SegmentSource.BlockConsumer consumer) throws FailureException {
    Frame frame = nextFrame(length);
    if (frame.kind() != Kind.BLOCK || frame.length() > length) {
      throw corruptMessage();
    }
    consumer.accept(
        block,
        buffer -> {
          open(frame, block, buffer);
          return frame.length();
        });
    return new LinkSpeedEstimator.Sample(frame.length(), frame.nanos());
  }

  /** Throws if the receiver has refused the transfer. A sender calls this between two blocks. */
  void requireNoRefusal() throws FailureException {
    stop.check();
    waitStartNanos = time.nanoTime();
    while (transport.hasInput()) {
      requireProgress();
      Frame frame = read(MAX_MESSAGE_BYTES);
      if (!consumeControlFrame(frame)) {
        throw corruptMessage();
      }
    }
  }

  private Frame nextFrame(int maxBytes) throws FailureException {
    waitStartNanos = time.nanoTime();
    Frame frame = read(maxBytes);
    while (consumeControlFrame(frame)) {
      requireProgress();
      frame = read(maxBytes);
    }
    return frame;
  }

  /**
   * Throws if this side has waited longer than {@code maxWork}. Otherwise the peer could keep it
   * waiting forever, by sending keep-alives or a trickle of bytes.
   */
  private void requireProgress() throws FailureException {
    if (time.nanoTime() - waitStartNanos >= messageTimeout.toNanos()) {
      throw new FailureException(
          FailureCode.SOURCE_UNREACHABLE,
          "the other side has made no progress for %d minutes"
              .formatted(messageTimeout.toMinutes()));
    }
  }

  /**
   * Consumes a keep-alive or progress message, and returns true. Throws if the message is a
   * refusal, and returns false for all other kinds.
   */
  private boolean consumeControlFrame(Frame frame) throws FailureException {
    if (frame.kind() != Kind.WAIT && frame.kind() != Kind.STORED && frame.kind() != Kind.REFUSAL) {
      return false;
    }
    ByteBuffer message = ByteBuffer.wrap(open(frame));
    if (frame.kind() == Kind.REFUSAL) {
      throw message.remaining() < Short.BYTES
          ? unexpected(frame.kind())
          : new RefusedByPeerException(
              message.getShort(),
              TextSanitizer.of(StandardCharsets.UTF_8.decode(message).toString().strip()));
    }
    if (frame.kind() == Kind.STORED && message.remaining() == Long.BYTES) {
      storedListener.accept(message.getLong());
    }
    return true;
  }

  private Frame read(int maxBytes) throws FailureException {
    stop.check();
    byte[] header = new byte[HEADER_BYTES];
    transport.read(header, HEADER_BYTES, stop);
    long startNanos = time.nanoTime();
    Kind kind =
        Arrays.stream(Kind.values())
            .filter(candidate -> candidate.code == header[0])
            .findFirst()
            .orElseThrow(SealedChannel::corruptMessage);
    int length = ByteBuffer.wrap(header).getInt(1);
    if (length < 0 || length > Math.max(maxBytes, MAX_MESSAGE_BYTES)) {
      throw corruptMessage();
    }
    if (receiveBuffer.length < length + TransferCipher.TAG_LENGTH) {
      receiveBuffer = new byte[length + TransferCipher.TAG_LENGTH];
    }
    // Send keep-alives while receiving a large message. On a slow link that can take minutes,
    // and the peer, which has finished writing, would time out waiting for our response.
    StopSignal stopSignal =
        kind == Kind.BLOCK || kind == Kind.WINDOW || kind == Kind.ANSWER ? keepAliveSignal() : stop;
    transport.read(
        receiveBuffer,
        length + TransferCipher.TAG_LENGTH,
        () -> {
          stopSignal.check();
          requireProgress();
        });
    return new Frame(kind, length, time.nanoTime() - startNanos);
  }

  private byte[] open(Frame frame) throws FailureException {
    byte[] message = new byte[frame.length()];
    open(frame, 0, message);
    return message;
  }

  private void open(Frame frame, int block, byte[] plain) throws FailureException {
    if (!cipher.open(
        associatedData(frame.kind(), frame.length(), block),
        receiveBuffer,
        frame.length(),
        plain)) {
      throw corruptMessage();
    }
  }

  /**
   * Returns a stop signal for long work between two messages. Checking it also sends keep-alives,
   * so that the peer does not time out.
   */
  public StopSignal keepAliveSignal() {
    return () -> {
      stop.check();
      if (time.nanoTime() - lastSentNanos > KEEP_ALIVE_INTERVAL_NANOS) {
        send(Kind.WAIT, new byte[0]);
      }
    };
  }

  private static FailureException corruptMessage() {
    return new FailureException(FailureCode.TRANSFER_CORRUPT, "a message was altered on its way");
  }

  static FailureException malformed(MessageFormatException cause) {
    return new FailureException(FailureCode.UNSUPPORTED, String.valueOf(cause.getMessage()), cause);
  }

  static FailureException unexpected(Kind kind) {
    return new FailureException(FailureCode.UNSUPPORTED, "did not expect this message: " + kind);
  }

  @Override
  public void close() {
    cipher.close();
  }
}
