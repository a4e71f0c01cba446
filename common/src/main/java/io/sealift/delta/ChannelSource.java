package io.sealift.delta;

import io.sealift.cipher.TransferCipher;
import io.sealift.copy.FailureCode;
import io.sealift.copy.FailureException;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.delta.SealedChannel.Kind;
import io.sealift.disk.Blocks;
import io.sealift.disk.SegmentWriter;
import io.sealift.protocol.MessageFormatException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The sender at the other end of a {@link SealedChannel}: a user for an import, an agent for an
 * export. It learns which blocks and pages the receiver lacks, and nothing else about the older
 * version. Confined to one thread.
 */
public final class ChannelSource implements SegmentSource, Original {
  /** The most plain bytes in a compressed part, unless a single block has more. */
  public static final int PART_BYTES = 1 << 20;

  /** The most parts that are asked for at once. Their requests fit into any socket's buffer. */
  private static final int MAX_WINDOW = 64;

  /** If a full window takes longer than this, round trips hardly matter, so the window shrinks. */
  private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(4);

  private final SealedChannel channel;
  private final Blocks blocks;
  private final Pages pages;
  private final Meter meter;
  private final Map<Integer, byte[]> proofs = new HashMap<>();

  /** Counts the bytes of blocks and parts that have arrived. May wait, to keep a rate. */
  @FunctionalInterface
  public interface Meter {
    void received(int bytes) throws FailureException;
  }

  /** Reads which blocks the sender has. */
  public ChannelSource(
      SealedChannel channel, SnapshotGeometry geometry, int segment, Pages pages, Meter meter)
      throws FailureException {
    this.channel = channel;
    this.pages = pages;
    this.meter = meter;
    String bitmap = new String(channel.receive(Kind.BLOCK_LIST, 0), StandardCharsets.US_ASCII);
    try {
      this.blocks = Blocks.parse(geometry, segment, bitmap);
    } catch (MessageFormatException e) {
      throw new FailureException(FailureCode.UNSUPPORTED, String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * Receives the whole segment. The caller must then call {@link #done}.
   *
   * @param way as far as it is known; the link is measured if it is not
   */
  public void receive(OlderVersion older, SegmentWriter writer, LinkSpeed link, LinkSpeed.Way way)
      throws FailureException {
    byte[] plain = new byte[blocks.geometry().blockSizeBytes()];
    try {
      SegmentReceiver receiver =
          new SegmentReceiver(this, older, writer, plain, channel.whileWorking());
      receiver.begin(this, link, way);
      int window = 1;
      for (Blocks left = receiver.missing(); !left.isEmpty(); left = receiver.missing()) {
        long began = System.nanoTime();
        receiver.receive(receiver.isCompressed() ? parts(left, window) : List.of(left), this);
        boolean wasQuick = System.nanoTime() - began < WINDOW_NANOS;
        window = wasQuick ? Math.min(MAX_WINDOW, 4 * window) : Math.max(1, window / 2);
      }
    } finally {
      Arrays.fill(plain, (byte) 0);
    }
  }

  private static List<Blocks> parts(Blocks blocks, int most) {
    List<Blocks> parts = new ArrayList<>();
    for (Blocks left = blocks; !left.isEmpty() && parts.size() < most; ) {
      Blocks part = left.first(PART_BYTES);
      parts.add(part);
      left = left.without(part.toBitSet());
    }
    return parts;
  }

  /** Tells the sender that the transfer has succeeded, with a short message. */
  public void done(byte[] message) throws FailureException {
    channel.send(Kind.DONE, message);
  }

  @Override
  public Blocks blocks() {
    return blocks;
  }

  @Override
  public Pages pages() {
    return pages;
  }

  /** Asks for the proofs of all blocks, unless they are here. */
  public void askForProofs() throws FailureException {
    if (!proofs.isEmpty()) {
      return;
    }
    channel.send(Kind.WANT_PROOFS, new byte[0]);
    ByteBuffer all = ByteBuffer.wrap(channel.receive(Kind.PROOFS, 0));
    if (all.remaining() != blocks.count() * TransferCipher.TAG_LENGTH) {
      throw new FailureException(FailureCode.UNSUPPORTED, "each block must have one proof");
    }
    for (int block : blocks.numbers()) {
      byte[] proof = new byte[TransferCipher.TAG_LENGTH];
      all.get(proof);
      proofs.put(block, proof);
    }
  }

  @Override
  public boolean matches(int block, byte[] plain, int length) throws FailureException {
    askForProofs();
    return MessageDigest.isEqual(proofs.get(block), channel.proof(block, plain, length));
  }

  @Override
  public Answer ask(PartRequest request) throws FailureException {
    channel.send(Kind.WANT_PART, request.encode());
    return () -> {
      byte[] answer = channel.receive(Kind.PART, request.maxAnswerBytes());
      meter.received(answer.length);
      return Optional.of(answer);
    };
  }

  @Override
  public long fetch(Blocks wanted, Arrivals arrivals) throws FailureException {
    channel.send(Kind.WANT_BLOCKS, wanted.bitmap().getBytes(StandardCharsets.US_ASCII));
    long nanos = 0;
    for (int block : wanted.numbers()) {
      nanos = channel.receiveBlock(block, wanted.length(block), arrivals);
      meter.received(wanted.length(block));
    }
    return nanos;
  }
}
