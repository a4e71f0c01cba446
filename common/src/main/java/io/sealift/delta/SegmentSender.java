package io.sealift.delta;

import io.sealift.cipher.TransferCipher;
import io.sealift.copy.FailureCode;
import io.sealift.copy.FailureException;
import io.sealift.copy.StopSignal;
import io.sealift.delta.SealedChannel.Kind;
import io.sealift.delta.SealedChannel.Message;
import io.sealift.disk.Blocks;
import io.sealift.disk.Disk;
import io.sealift.protocol.MessageFormatException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Answers the requests of a {@link SegmentReceiver} from a disk. Confined to one thread.
 *
 * @param data the blocks of the segment that hold data. There is at least one
 */
public record SegmentSender(Disk disk, Blocks data, Pages pages) {
  /**
   * The most reads of one block that a receiver may cause: for its proof, fingerprints, pages and
   * itself.
   */
  private static final int MAX_READS = 4;

  /** Counts what a sender has sent. */
  @FunctionalInterface
  public interface Meter {
    /**
     * Counts one message.
     *
     * @param settledBytes the size of the blocks that the receiver now has in addition
     * @param sentBytes how many bytes crossed the link for them
     */
    void sent(long settledBytes, long sentBytes);
  }

  /**
   * Answers an encoded {@link PartRequest}.
   *
   * @param maxBytes the most plain bytes that the request may name, unless it is for one block
   */
  public byte[] answer(byte[] request, int maxBytes, StopSignal stop)
      throws FailureException, MessageFormatException {
    return answer(PartRequest.decode(request, data, maxBytes), stop);
  }

  private byte[] answer(PartRequest request, StopSignal stop) throws FailureException {
    byte[] plain = new byte[Math.toIntExact(request.blocks().bytes())];
    ByteBuffer all = ByteBuffer.wrap(plain);
    try {
      disk.copy(request.blocks(), (block, bytes, length) -> all.put(bytes, 0, length), stop);
      return request.answer(plain, pages);
    } finally {
      Arrays.fill(plain, (byte) 0);
    }
  }

  /**
   * Sends the segment to a {@link ChannelSource}: names its blocks, and answers until the receiver
   * has all of them. Returns the receiver's last message.
   */
  public byte[] serve(SealedChannel channel, Meter meter) throws FailureException {
    channel.send(Kind.BLOCK_LIST, data.bitmap().getBytes(StandardCharsets.US_ASCII));
    try {
      for (long read = 0; read <= (long) MAX_READS * data.count(); ) {
        Message next = channel.receive();
        if (next.kind() == Kind.DONE) {
          return next.bytes();
        }
        read +=
            switch (next.kind()) {
              case WANT_PROOFS -> sendProofs(channel);
              case WANT_BLOCKS -> sendBlocks(PartRequest.among(data, next.bytes()), channel, meter);
              case WANT_PART -> sendPart(next.bytes(), channel, meter);
              default -> throw SealedChannel.unexpected(next.kind());
            };
      }
      throw new MessageFormatException("the receiver asks for the same blocks again and again");
    } catch (MessageFormatException e) {
      throw new FailureException(FailureCode.UNSUPPORTED, String.valueOf(e.getMessage()), e);
    }
  }

  // Each of these returns how many blocks it has read.
  private int sendProofs(SealedChannel channel) throws FailureException {
    ByteBuffer proofs = ByteBuffer.allocate(data.count() * TransferCipher.TAG_LENGTH);
    disk.copy(
        data,
        (block, plain, length) -> proofs.put(channel.proof(block, plain, length)),
        channel.whileWorking());
    channel.send(Kind.PROOFS, proofs.array());
    return data.count();
  }

  private int sendBlocks(Blocks blocks, SealedChannel channel, Meter meter)
      throws FailureException {
    disk.copy(
        blocks,
        (block, plain, length) -> {
          channel.sendBlock(block, plain, length);
          meter.sent(length, length);
        },
        channel::requireNoRefusal);
    return blocks.count();
  }

  private int sendPart(byte[] encoded, SealedChannel channel, Meter meter)
      throws FailureException, MessageFormatException {
    PartRequest request = PartRequest.decode(encoded, data, ChannelSource.PART_BYTES);
    byte[] answer = answer(request, channel.whileWorking());
    channel.send(Kind.PART, answer);
    meter.sent(request.pages().isEmpty() ? 0 : request.blocks().bytes(), answer.length);
    return request.blocks().count();
  }
}
