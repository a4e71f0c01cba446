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
   * The limit for short messages: the size of the largest segment's hashes. Requests and refusals
   * are shorter.
   */
  private static final int MAX_MESSAGE_BYTES = BlockHashes.MAX_BYTES;

  /**
   * The keep-alive interval. It is far below the minute after which a silent connection counts as
   * broken.
   */
  private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** How long the other side may work between two messages. */
  private static final Duration MAX_WORK = Duration.ofMinutes(15);

  /**
   * Reads and writes the raw bytes of the underlying connection. Each call fails if the connection
   * is broken or silent.
   */
  public interface ByteTransport {
    /**
     * Sends the buffer up to its position. The caller must not change the buffer until the next
     * call has returned.
     *
     * @throws FailureException if the connection breaks or times out
     */
    void write(ByteBuffer frame) throws FailureException;

    /**
     * Reads exactly {@code length} bytes. While blocked, it polls {@code waiting}, which may send
     * keep-alives on this connection.
     *
     * @throws FailureException if the connection ends or times out, or {@code waiting} throws it
     */
    void read(byte[] into, int length, StopSignal waiting) throws FailureException;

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
    /** The receiver requests the blocks in a bitmap. Each block follows as one message. */
    WANT_BLOCKS(2),
    /** One block. The message is compressed if it is shorter than the block's plain length. */
    BLOCK(3),
    /** The receiver requests a patch for the blocks in a bitmap. The patch may omit some blocks. */
    WANT_UNITS(4),
    /** A {@link PatchWindow}. An empty message follows the last one. */
    UNIT(5),
    /** The receiver's last message: it has all blocks. */
    DONE(6),
    /** The agent's last message: an HTTP status (2 bytes) and the reason. */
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
    STORED(11);

    private final int code;

    Kind(int code) {
      this.code = code;
    }
  }

  @SuppressWarnings("ArrayRecordComponent") // Safe: equals and hashCode are never called.
  record Message(Kind kind, byte[] bytes) {}

  /** Describes a received message that is still encrypted, in the buffer {@link #arrived}. */
  private record Frame(Kind kind, int length, long nanos) {}

  private final ByteTransport wire;
  private final TransferCipher cipher;
  private final StopSignal stop;
  private final Duration maxWork;
  private byte[] arrived = {};
  private LongConsumer storedListener = bytes -> {};
  private long awaitedNanos;
  private long lastSentNanos = System.nanoTime();

  // Double buffering: one array is filled while the connection sends the other.
  private byte[] filled = {};
  private byte[] sending = {};

  /** Creates a channel. Closing it closes the cipher, but not the underlying connection. */
  public SealedChannel(ByteTransport wire, TransferCipher cipher, StopSignal stop) {
    this(wire, cipher, stop, MAX_WORK);
  }

  SealedChannel(ByteTransport wire, TransferCipher cipher, StopSignal stop, Duration maxWork) {
    this.maxWork = maxWork;
    this.wire = wire;
    this.cipher = cipher;
    this.stop = stop;
  }

  void send(Kind kind, byte[] message) throws FailureException {
    send(kind, 0, message, message.length, new byte[frameLength(message.length)]);
  }

  void sendBlock(int block, byte[] plain, int length) throws FailureException {
    byte[] frame = filled.length < frameLength(length) ? new byte[frameLength(length)] : filled;
    filled = sending;
    sending = frame;
    send(Kind.BLOCK, block, plain, length, frame);
  }

  private void send(Kind kind, int block, byte[] plain, int length, byte[] frame)
      throws FailureException {
    byte[] associated = associated(kind, length, block);
    System.arraycopy(associated, 0, frame, 0, HEADER_BYTES);
    cipher.seal(associated, plain, length, frame, HEADER_BYTES);
    wire.write(ByteBuffer.wrap(frame).position(frameLength(length)));
    lastSentNanos = System.nanoTime();
  }

  private static int frameLength(int length) {
    return HEADER_BYTES + length + TransferCipher.TAG_LENGTH;
  }

  private static byte[] associated(Kind kind, int length, int block) {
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
  public void stored(long bytes) throws FailureException {
    send(Kind.STORED, ByteBuffer.allocate(Long.BYTES).putLong(bytes).array());
  }

  /**
   * Sets the listener for the progress that the peer reports with {@link #stored}. It is called
   * while this side reads.
   */
  public void onStored(LongConsumer listener) {
    storedListener = listener;
  }

  /** Receives a short message of any kind. */
  Message receive() throws FailureException {
    return receive(MAX_MESSAGE_BYTES);
  }

  /** Receives a message of any kind. */
  Message receive(int maxBytes) throws FailureException {
    Frame frame = next(maxBytes);
    return new Message(frame.kind(), open(frame));
  }

  /** Receives a message that must be of this kind. */
  byte[] receive(Kind kind, int maxBytes) throws FailureException {
    Frame frame = next(maxBytes);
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

  /** Receives this block, which has {@code length} plain bytes. */
  LinkSpeedEstimator.Sample receiveBlock(
      int block, int length, SegmentSource.BlockConsumer arrivals) throws FailureException {
    Frame frame = next(length);
    if (frame.kind() != Kind.BLOCK || frame.length() > length) {
      throw altered();
    }
    arrivals.accept(
        block,
        into -> {
          open(frame, block, into);
          return frame.length();
        });
    return new LinkSpeedEstimator.Sample(frame.length(), frame.nanos());
  }

  /** Throws if the receiver has refused the transfer. A sender calls this between two blocks. */
  void requireNoRefusal() throws FailureException {
    stop.check();
    awaitedNanos = System.nanoTime();
    while (wire.hasInput()) {
      requireProgress();
      Frame frame = read(MAX_MESSAGE_BYTES);
      if (!isWait(frame)) {
        throw altered();
      }
    }
  }

  private Frame next(int maxBytes) throws FailureException {
    awaitedNanos = System.nanoTime();
    Frame frame = read(maxBytes);
    while (isWait(frame)) {
      requireProgress();
      frame = read(maxBytes);
    }
    return frame;
  }

  /**
   * Throws after the timeout, so that keep-alives or a trickle of bytes cannot block this side
   * without a limit.
   */
  private void requireProgress() throws FailureException {
    if (System.nanoTime() - awaitedNanos >= maxWork.toNanos()) {
      throw new FailureException(
          FailureCode.SOURCE_UNREACHABLE,
          "the other side has made no progress for %d minutes".formatted(maxWork.toMinutes()));
    }
  }

  /**
   * Consumes a keep-alive or progress message, and returns true. Throws if the message is a
   * refusal, and returns false for all other kinds.
   */
  private boolean isWait(Frame frame) throws FailureException {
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
    wire.read(header, HEADER_BYTES, stop);
    long began = System.nanoTime();
    Kind kind =
        Arrays.stream(Kind.values())
            .filter(each -> each.code == header[0])
            .findFirst()
            .orElseThrow(SealedChannel::altered);
    int length = ByteBuffer.wrap(header).getInt(1);
    if (length < 0 || length > Math.max(maxBytes, MAX_MESSAGE_BYTES)) {
      throw altered();
    }
    if (arrived.length < length + TransferCipher.TAG_LENGTH) {
      arrived = new byte[length + TransferCipher.TAG_LENGTH];
    }
    // Send keep-alives during a long message: on a slow link it may take minutes, while its sender
    // already waits for the response.
    StopSignal waiting =
        kind == Kind.BLOCK || kind == Kind.UNIT || kind == Kind.ANSWER ? whileWorking() : stop;
    wire.read(
        arrived,
        length + TransferCipher.TAG_LENGTH,
        () -> {
          waiting.check();
          requireProgress();
        });
    return new Frame(kind, length, System.nanoTime() - began);
  }

  private byte[] open(Frame frame) throws FailureException {
    byte[] message = new byte[frame.length()];
    open(frame, 0, message);
    return message;
  }

  private void open(Frame frame, int block, byte[] plain) throws FailureException {
    if (!cipher.open(
        associated(frame.kind(), frame.length(), block), arrived, frame.length(), plain)) {
      throw altered();
    }
  }

  /**
   * Returns a stop signal for long work between two messages. Checking it also sends keep-alives,
   * so that the peer does not time out.
   */
  public StopSignal whileWorking() {
    return () -> {
      stop.check();
      if (System.nanoTime() - lastSentNanos > SILENT_NANOS) {
        send(Kind.WAIT, new byte[0]);
      }
    };
  }

  private static FailureException altered() {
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
