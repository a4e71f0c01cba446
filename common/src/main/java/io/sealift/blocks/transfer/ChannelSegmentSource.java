package io.sealift.blocks.transfer;

import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.VerifiedBlockBuffer;
import io.sealift.blocks.patch.DeltaBase;
import io.sealift.blocks.patch.FingerprintResponder;
import io.sealift.blocks.patch.PageHasher;
import io.sealift.blocks.patch.PatchApplier;
import io.sealift.blocks.patch.PatchBuffers;
import io.sealift.blocks.patch.PatchWindow;
import io.sealift.blocks.patch.ReuseGranularity;
import io.sealift.blocks.transfer.SealedChannel.Kind;
import io.sealift.blocks.transfer.SealedChannel.Message;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.StopSignal;
import io.sealift.protocol.message.MessageFormatException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Receives a segment's blocks from the peer of a {@link SealedChannel}. The peer is a user's client
 * during an import, and an agent during an export. Confined to one thread.
 */
public final class ChannelSegmentSource implements SegmentSource {
  private final SealedChannel channel;
  private final BlockHashes hashes;
  private final Meter meter;

  /**
   * Counts the transferred bytes of blocks, patches and fingerprints. May block, to enforce a rate
   * limit.
   */
  @FunctionalInterface
  public interface Meter {
    void transferred(int bytes) throws FailureException;
  }

  /**
   * Creates the source, and waits for the sender's first message, which lists the segment's
   * non-zero blocks and their hashes.
   *
   * @throws FailureException with {@code DIGEST_MISMATCH} if the block list is malformed, {@code
   *     TRANSFER_CORRUPT} if it was altered, or the connection's code if that fails
   */
  public ChannelSegmentSource(
      SealedChannel channel, SnapshotGeometry geometry, int segment, Meter meter)
      throws FailureException {
    this.channel = channel;
    this.meter = meter;
    this.hashes = channel.receiveHashes(geometry, segment);
  }

  /**
   * Requests the missing blocks as a patch, which may not cover all of them. Use this only if the
   * sender is allowed to read the older version: the sender learns that version's fingerprints, and
   * the patch can refer to any of its bytes.
   *
   * @param applyStop the stop signal to check while a patch window is applied
   * @throws FailureException with {@code UNSUPPORTED} if the sender violates the protocol, or with
   *     {@code TRANSFER_CORRUPT} if a message was altered
   */
  public void receivePatch(
      SegmentReceiver receiver,
      DeltaBase base,
      PageHasher pageHasher,
      PatchBuffers.Lender lender,
      StopSignal applyStop)
      throws FailureException {
    receivePatch(
        receiver,
        base,
        new FingerprintResponder(
            base, pageHasher, ReuseGranularity.ANY_BYTES, channel.keepAliveSignal()),
        lender,
        applyStop);
  }

  /**
   * Like the other method, but with the caller's own responder for the same older version.
   *
   * @throws FailureException as the other method does
   */
  public void receivePatch(
      SegmentReceiver receiver,
      DeltaBase base,
      FingerprintResponder responder,
      PatchBuffers.Lender lender,
      StopSignal applyStop)
      throws FailureException {
    BlockSet pendingBlocks = receiver.missing();
    PatchApplier applier = new PatchApplier(base, ReuseGranularity.ANY_BYTES, applyStop);
    channel.send(Kind.WANT_UNITS, pendingBlocks.bitmap().getBytes(StandardCharsets.US_ASCII));
    try {
      for (Optional<PatchWindow> window = nextWindow(responder);
          window.isPresent();
          window = nextWindow(responder)) {
        if (!window.get().blocks().without(pendingBlocks.toBitSet()).isEmpty()) {
          throw new MessageFormatException("a patch window has blocks that are not wanted");
        }
        pendingBlocks = pendingBlocks.without(window.get().blocks().toBitSet());
        meter.transferred(window.get().bytes().length);
        var _ = receiver.apply(window.get(), applier, lender);
      }
    } catch (MessageFormatException e) {
      throw SealedChannel.malformed(e);
    }
  }

  /**
   * Returns the next patch window, or empty at the end of the patch. Answers the sender's
   * fingerprint requests while waiting.
   */
  private Optional<PatchWindow> nextWindow(FingerprintResponder responder)
      throws FailureException, MessageFormatException {
    SnapshotGeometry geometry = hashes.blocks().geometry();
    int maxBytes = PatchWindow.maxBytes(geometry) + hashes.blocks().encode().length;
    Message message = channel.receive(maxBytes);
    for (; message.kind() == Kind.QUESTION; message = channel.receive(maxBytes)) {
      byte[] response = responder.respond(message.bytes());
      channel.send(Kind.ANSWER, response);
      meter.transferred(response.length);
    }
    if (message.kind() != Kind.WINDOW) {
      throw SealedChannel.unexpected(message.kind());
    }
    return message.bytes().length == 0
        ? Optional.empty()
        : Optional.of(PatchWindow.decode(geometry, hashes.blocks().segment(), message.bytes()));
  }

  /**
   * Sends {@code DONE}, which tells the sender that all blocks have arrived.
   *
   * @param message the short payload of that message
   * @throws FailureException if the connection breaks or times out
   */
  public void sendDone(byte[] message) throws FailureException {
    channel.send(Kind.DONE, message);
  }

  /**
   * Returns the block hashes that the sender has announced. Received blocks are checked against
   * these hashes. The hashes themselves are untrusted until the caller has verified them against
   * the disk's digest.
   */
  public BlockHashes hashes() {
    return hashes;
  }

  @Override
  public LinkSpeedEstimator.Sample fetch(BlockSet blocks, BlockConsumer consumer)
      throws FailureException {
    channel.send(Kind.WANT_BLOCKS, blocks.bitmap().getBytes(StandardCharsets.US_ASCII));
    LinkSpeedEstimator.Sample total = LinkSpeedEstimator.Sample.NONE;
    for (int block : blocks.numbers()) {
      total =
          total.plus(
              channel.receiveBlock(
                  block,
                  blocks.length(block),
                  (number, frame) -> consumer.accept(number, metered(frame))));
    }
    return total;
  }

  /**
   * Wraps the reader so that it counts a block's transferred bytes before the block is written. The
   * writer saves this count with the block, so that an interrupted transfer can resume with the
   * right total.
   */
  private VerifiedBlockBuffer.FrameReader metered(VerifiedBlockBuffer.FrameReader frame) {
    return buffer -> {
      int length = frame.readInto(buffer);
      meter.transferred(length);
      return length;
    };
  }
}
