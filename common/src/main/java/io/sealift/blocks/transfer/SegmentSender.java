package io.sealift.blocks.transfer;

import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.Disk;
import io.sealift.blocks.transfer.SealedChannel.Kind;
import io.sealift.blocks.transfer.SealedChannel.Message;
import io.sealift.model.FailureException;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.message.TransferMode;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * Sends one segment of a disk, by answering the requests of the receiver's {@link
 * ChannelSegmentSource}. Confined to one thread.
 *
 * @param hashes the hashes of the segment's non-zero blocks; never empty
 * @param patchSender encodes patches; empty if this sender sends only whole blocks
 */
public record SegmentSender(
    Disk disk, BlockHashes hashes, Optional<UploadPatchSender> patchSender) {
  /**
   * How often a receiver may request each block: once in a patch, and once more as a whole block.
   */
  private static final int MAX_REQUESTS_PER_BLOCK = 2;

  /**
   * Counts the bytes of the blocks and patches that a sender sends, and of the fingerprints that it
   * receives.
   */
  @FunctionalInterface
  public interface Meter {
    void transferred(long bytes);
  }

  /**
   * Sends the segment's block hashes, and then serves the receiver's requests until it has all
   * blocks. Returns the receiver's last message.
   *
   * @param transferMode the transfer mode; if it forbids compression, no patch is sent, and all
   *     blocks are sent uncompressed
   * @throws RefusedByPeerException if the receiver refuses the transfer
   * @throws FailureException with {@code UNSUPPORTED} if the receiver violates the protocol, or
   *     with {@code TRANSFER_CORRUPT} if a message was altered
   */
  public byte[] serve(SealedChannel channel, TransferMode transferMode, Meter meter)
      throws FailureException {
    channel.send(Kind.BLOCK_LIST, hashes.encode());
    try {
      for (long requestedBlockCount = 0; ; ) {
        Message request = channel.receive();
        if (request.kind() == Kind.DONE) {
          return request.bytes();
        }
        boolean wantsPatch =
            request.kind() == Kind.WANT_UNITS
                && patchSender.isPresent()
                && transferMode.allowsCompression();
        if (!wantsPatch && request.kind() != Kind.WANT_BLOCKS) {
          throw SealedChannel.unexpected(request.kind());
        }
        BlockSet requestedBlocks = parseRequestedBlocks(request.bytes());
        requestedBlockCount += requestedBlocks.count();
        if (requestedBlockCount > (long) MAX_REQUESTS_PER_BLOCK * hashes.blocks().count()) {
          throw new MessageFormatException("the receiver asks for the same blocks again and again");
        }
        if (wantsPatch) {
          patchSender.get().send(disk, requestedBlocks, channel, meter);
        } else {
          sendBlocks(disk, requestedBlocks, channel, transferMode, meter);
        }
      }
    } catch (MessageFormatException e) {
      throw SealedChannel.malformed(e);
    }
  }

  private BlockSet parseRequestedBlocks(byte[] bitmap) throws MessageFormatException {
    BlockSet dataBlocks = hashes.blocks();
    BlockSet blocks =
        BlockSet.parse(
            dataBlocks.geometry(),
            dataBlocks.segment(),
            new String(bitmap, StandardCharsets.US_ASCII));
    if (!blocks.without(dataBlocks.toBitSet()).isEmpty()) {
      throw new MessageFormatException("the request names blocks without data");
    }
    return blocks;
  }

  static void sendBlocks(
      Disk disk, BlockSet blocks, SealedChannel channel, TransferMode transferMode, Meter meter)
      throws FailureException {
    byte[] frame = new byte[disk.geometry().blockSizeBytes()];
    try {
      for (int block : blocks.numbers()) {
        channel.requireNoRefusal();
        int length =
            transferMode.allowsCompression()
                ? disk.readFrame(blocks.segment(), block, frame)
                : disk.read(blocks.segment(), block, frame);
        channel.sendBlock(block, frame, length);
        meter.transferred(length);
      }
    } finally {
      Arrays.fill(frame, (byte) 0);
    }
  }
}
