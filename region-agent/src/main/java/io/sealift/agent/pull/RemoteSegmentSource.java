package io.sealift.agent.pull;

import io.sealift.agent.envelope.SegmentHead;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.VerifiedBlockBuffer;
import io.sealift.blocks.transfer.LinkSpeedEstimator;
import io.sealift.blocks.transfer.SegmentSource;
import io.sealift.model.FailureException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Supplies a segment's blocks by downloading them from the source region and decrypting them. Each
 * fetching thread has its own instance and connection.
 */
final class RemoteSegmentSource implements SegmentSource {
  private final SegmentDownloader pull;
  private final RemoteSegment segment;
  private ByteBuffer arriving;

  /**
   * Creates a block source that fetches through {@code pull}.
   *
   * @param arriving the receive buffer for a block that is fetched whole. If it is too small, a
   *     larger one is created at the first such block
   */
  RemoteSegmentSource(SegmentDownloader pull, RemoteSegment segment, ByteBuffer arriving) {
    this.pull = pull;
    this.segment = segment;
    this.arriving = arriving;
  }

  @Override
  public LinkSpeedEstimator.Sample fetch(BlockSet blocks, BlockConsumer arrivals)
      throws FailureException {
    SegmentHead head = segment.head(pull);
    if (arriving.capacity() < blocks.geometry().blockSizeBytes()) {
      arriving = ByteBuffer.allocate(blocks.geometry().blockSizeBytes());
    }
    long bytes = Arrays.stream(blocks.numbers()).mapToLong(head::storedLength).sum();
    pull.rate().request(bytes);
    pull.need(head, blocks.toBitSet());
    long nanos = 0;
    for (int block : blocks.numbers()) {
      ByteBuffer sealed = arriving.clear().limit(head.storedLength(block));
      VerifiedBlockBuffer.FrameReader frame = into -> segment.open(block, sealed, into);
      pull.block(head, block, sealed, () -> arrivals.accept(block, frame));
      nanos += pull.lastReadNanos();
    }
    pull.skipPadding(head, arriving);
    return new LinkSpeedEstimator.Sample(bytes, nanos);
  }
}
