package io.sealift.agent.pull;

import io.sealift.agent.envelope.SegmentHead;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.VerifiedBlockBuffer;
import io.sealift.blocks.transfer.LinkSpeedEstimator;
import io.sealift.blocks.transfer.SegmentSource;
import io.sealift.model.FailureException;
import java.nio.ByteBuffer;

/**
 * Supplies a segment's blocks by downloading them from the source region and decrypting them. Each
 * fetching thread has its own instance and connection.
 */
final class RemoteSegmentSource implements SegmentSource {
  private final SegmentDownloader downloader;
  private final RemoteSegment segment;
  private ByteBuffer receiveBuffer;

  /**
   * Creates a block source that fetches through {@code downloader}.
   *
   * @param receiveBuffer the receive buffer for a block that is fetched whole. If it is too small,
   *     a larger one is created at the first such block
   */
  RemoteSegmentSource(
      SegmentDownloader downloader, RemoteSegment segment, ByteBuffer receiveBuffer) {
    this.downloader = downloader;
    this.segment = segment;
    this.receiveBuffer = receiveBuffer;
  }

  @Override
  public LinkSpeedEstimator.Sample fetch(BlockSet blocks, BlockConsumer consumer)
      throws FailureException {
    SegmentHead head = segment.head(downloader);
    if (receiveBuffer.capacity() < blocks.geometry().blockSizeBytes()) {
      receiveBuffer = ByteBuffer.allocate(blocks.geometry().blockSizeBytes());
    }
    long bytes = head.storedLength(blocks);
    downloader.rateLimiter().acquireForRequest(bytes);
    downloader.expectRanges(head, blocks.toBitSet());
    long nanos = 0;
    for (int block : head.inFileOrder(blocks.toBitSet())) {
      ByteBuffer sealed = receiveBuffer.clear().limit(head.storedLength(block));
      VerifiedBlockBuffer.FrameReader frame = target -> segment.open(block, sealed, target);
      downloader.fetchBlock(head, block, sealed, () -> consumer.accept(block, frame));
      nanos += downloader.lastReadNanos();
    }
    downloader.skipPadding(head, receiveBuffer);
    return new LinkSpeedEstimator.Sample(bytes, nanos);
  }
}
