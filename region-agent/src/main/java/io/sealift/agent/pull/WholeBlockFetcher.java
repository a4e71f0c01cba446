package io.sealift.agent.pull;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.transfer.SegmentReceiver;
import io.sealift.model.FailureException;
import java.nio.ByteBuffer;

/**
 * Fetches a segment's missing blocks whole, as the source stores them, without a patch.
 *
 * @param mainDownloader the connection of the attempt's main thread
 */
public record WholeBlockFetcher(
    SegmentDownloader mainDownloader, RemoteSegment segment, SegmentReceiver receiver)
    implements ParallelSegmentFetcher.FetchStrategy {
  /**
   * Whether the missing blocks should be fetched as a patch. May first download a few blocks whole,
   * to measure the link's speed.
   *
   * @throws FailureException if those blocks cannot be fetched or stored, for example with {@code
   *     SOURCE_UNREACHABLE}
   */
  public boolean prefersPatch() throws FailureException {
    return receiver.wantsPatch(
        source(mainDownloader), mainDownloader.speedEstimator(), mainDownloader.sendMode());
  }

  /**
   * Gets all missing blocks.
   *
   * @throws FailureException with {@code SOURCE_CORRUPT}, {@code TRANSFER_CORRUPT} or {@code
   *     DIGEST_MISMATCH} for a bad block, {@code SOURCE_UNREACHABLE}, or the code of the store or
   *     the stop signal
   */
  public void fetchAll(AttemptContext context) throws FailureException {
    ParallelSegmentFetcher.run(context, mainDownloader, this);
  }

  @Override
  public BlockSet remainingBlocks() {
    return receiver.missing();
  }

  @Override
  public BlockSet firstPart(BlockSet blocks, long maxBytes) {
    return blocks.first(maxBytes);
  }

  @Override
  public ParallelSegmentFetcher.PartFetcher newFetcher(SegmentDownloader downloader) {
    RemoteSegmentSource source = source(downloader);
    return part -> receiver.fetch(part, source);
  }

  private RemoteSegmentSource source(SegmentDownloader downloader) {
    return new RemoteSegmentSource(
        downloader,
        segment,
        downloader == mainDownloader ? segment.buffers().direct() : ByteBuffer.allocate(0));
  }
}
