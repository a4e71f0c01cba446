package io.sealift.blocks.transfer;

import io.sealift.blocks.disk.DiskHashes;
import io.sealift.blocks.transfer.SealedChannel.Kind;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.message.MessageFormatException;
import java.util.BitSet;

/**
 * The exchange before an import's uploads: the client lists its disk's segments, and the agent
 * names those that it has linked from the older version.
 */
public record SegmentOffer(SealedChannel channel) {
  /**
   * Sends the list, and returns the segments that need no upload.
   *
   * @throws FailureException if the agent refuses, or the connection breaks
   */
  public BitSet send(DiskHashes hashes) throws FailureException {
    channel.send(Kind.SEGMENT_LIST, hashes.encode());
    return BitSet.valueOf(channel.receive(Kind.DONE, 0));
  }

  /**
   * Waits for the list. It is only a claim, until the commit compares the disk with its digest.
   *
   * @throws FailureException with {@code UNSUPPORTED} if the list is malformed
   */
  public DiskHashes receive(SnapshotGeometry geometry) throws FailureException {
    try {
      return DiskHashes.decode(geometry, channel.receive(Kind.SEGMENT_LIST, DiskHashes.MAX_BYTES));
    } catch (MessageFormatException e) {
      throw SealedChannel.malformed(e);
    }
  }

  /**
   * Names the linked segments.
   *
   * @throws FailureException if the connection breaks
   */
  public void answer(BitSet linked) throws FailureException {
    channel.send(Kind.DONE, linked.toByteArray());
  }
}
