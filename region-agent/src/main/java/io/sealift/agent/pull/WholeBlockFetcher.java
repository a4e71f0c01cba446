package io.sealift.agent.pull;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.transfer.SegmentReceiver;
import io.sealift.model.FailureException;
import java.nio.ByteBuffer;

/**
 * Fetches a segment's missing blocks whole, as the source stores them, without a patch.
 *
 * @param own the connection of the attempt's main thread
 */
public record WholeBlockFetcher(
    SegmentDownloader own, RemoteSegment segment, SegmentReceiver receiver)
    implements ParallelSegmentFetcher.FetchStrategy {
  /**
   * Whether the missing blocks should be fetched as a patch. May first download a few blocks whole,
   * to measure the link's speed.
   *
   * @throws FailureException if those blocks cannot be fetched or stored, for example with {@code
   *     SOURCE_UNREACHABLE}
   */
  public boolean wantsPatch() throws FailureException {
    return receiver.wantsPatch(source(own), own.speed(), own.way());
  }

  /**
   * Gets all missing blocks.
   *
   * @throws FailureException with {@code SOURCE_CORRUPT}, {@code TRANSFER_CORRUPT} or {@code
   *     DIGEST_MISMATCH} for a bad block, {@code SOURCE_UNREACHABLE}, or the code of the store or
   *     the stop signal
   */
  public void getAll(AttemptContext context) throws FailureException {
    ParallelSegmentFetcher.run(context, own, this);
  }

  @Override
  public BlockSet open() {
    return receiver.missing();
  }

  @Override
  public BlockSet first(BlockSet blocks, long maxBytes) {
    return blocks.first(maxBytes);
  }

  @Override
  public ParallelSegmentFetcher.PartFetcher over(SegmentDownloader pull) {
    RemoteSegmentSource source = source(pull);
    return part -> receiver.fetch(part, source);
  }

  private RemoteSegmentSource source(SegmentDownloader pull) {
    return new RemoteSegmentSource(
        pull, segment, pull == own ? segment.buffers().direct() : ByteBuffer.allocate(0));
  }
}
