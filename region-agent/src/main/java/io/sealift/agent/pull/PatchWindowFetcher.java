package io.sealift.agent.pull;

import io.sealift.agent.envelope.EnvelopeException;
import io.sealift.agent.envelope.PatchTable;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.patch.PatchWindow;
import io.sealift.blocks.transfer.SegmentReceiver;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.net.http.ByteRange;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches and applies the windows of a patch file in a single pass. A retry uses a new instance.
 * Thread-safe.
 */
final class PatchWindowFetcher implements ParallelSegmentFetcher.FetchStrategy {
  private static final Logger LOGGER = LoggerFactory.getLogger(PatchWindowFetcher.class);

  /**
   * The number of consecutive patch windows that may fail their hash check before the patch is
   * abandoned. The delta base is then assumed to be missing or different.
   */
  private static final int MAX_MISMATCHES = 4;

  /** The size of one read, and of one request under a rate limit. */
  private static final int CHUNK_BYTES = 128 << 10;

  /** Applies a decrypted patch window. Returns whether all its blocks have matched their hashes. */
  @FunctionalInterface
  interface WindowConsumer {
    boolean apply(PatchTable.WindowLocation location, PatchWindow window) throws FailureException;
  }

  private final PatchDownload.File file;
  private final SegmentReceiver receiver;
  private final WindowConsumer consumer;
  private final boolean isLastTry;

  /**
   * The blocks whose patch windows need no further download. Shared with the fetchers of retries,
   * so that they skip these windows.
   */
  private final BitSet triedBlocks;

  private final AtomicInteger consecutiveMismatches = new AtomicInteger();
  private volatile boolean isReplaced;
  private volatile boolean isAbandoned;

  /**
   * Creates a fetcher for one pass over the patch file's windows. A retry uses a new fetcher.
   *
   * @param triedBlocks the blocks that need no further fetch, shared by all tries. It is guarded by
   *     this object
   * @param isLastTry whether to skip a window that fails to decrypt. If false, such a window ends
   *     the pass, because the source may have recomputed the patch under another key
   */
  PatchWindowFetcher(
      PatchDownload.File file,
      SegmentReceiver receiver,
      WindowConsumer consumer,
      BitSet triedBlocks,
      boolean isLastTry) {
    this.file = file;
    this.receiver = receiver;
    this.consumer = consumer;
    this.triedBlocks = triedBlocks;
    this.isLastTry = isLastTry;
  }

  /** Whether fetching has stopped early because the source may have replaced the patch file. */
  boolean isReplaced() {
    return isReplaced;
  }

  @Override
  public synchronized BlockSet remainingBlocks() {
    BlockSet missing = receiver.missing().without(triedBlocks);
    BitSet remaining = new BitSet();
    if (!isReplaced && !isAbandoned) {
      windowsOf(missing).forEach(location -> remaining.or(location.blocks().toBitSet()));
    }
    return file.table().hashes().blocks().and(remaining);
  }

  private List<PatchTable.WindowLocation> windowsOf(BlockSet blocks) {
    BitSet numbers = blocks.toBitSet();
    return file.table().windows().stream()
        .filter(location -> location.blocks().toBitSet().intersects(numbers))
        .toList();
  }

  @Override
  public BlockSet firstPart(BlockSet blocks, long maxBytes) {
    BitSet selected = new BitSet();
    long bytes = 0;
    for (PatchTable.WindowLocation location : windowsOf(blocks)) {
      bytes += location.range().length();
      if (!selected.isEmpty() && bytes > maxBytes) {
        break;
      }
      selected.or(location.blocks().toBitSet());
    }
    return blocks.and(selected);
  }

  @Override
  public ParallelSegmentFetcher.PartFetcher newFetcher(SegmentDownloader downloader) {
    return part -> {
      List<PatchTable.WindowLocation> locations = windowsOf(part);
      downloader.expectRanges(
          file.remote(),
          ByteRange.coalesce(locations.stream().map(PatchTable.WindowLocation::range).toList()));
      for (PatchTable.WindowLocation location : locations) {
        if (isAbandoned) {
          return;
        }
        Optional<PatchWindow> window =
            isReplaced ? Optional.empty() : fetchWindow(downloader, location);
        if (window.isPresent()) {
          recordMatch(consumer.apply(location, window.get()));
        } else if (!isLastTry) {
          isReplaced = true;
          return;
        }
        markTried(location);
      }
    };
  }

  private void recordMatch(boolean hasMatched) {
    if (consecutiveMismatches.updateAndGet(before -> hasMatched ? 0 : before + 1)
        == MAX_MISMATCHES) {
      isAbandoned = true;
    }
  }

  private synchronized void markTried(PatchTable.WindowLocation location) {
    triedBlocks.or(location.blocks().toBitSet());
  }

  private Optional<PatchWindow> fetchWindow(
      SegmentDownloader downloader, PatchTable.WindowLocation location) throws FailureException {
    byte[] sealed = new byte[(int) location.range().length()];
    int position = 0;
    try {
      for (; position < sealed.length; position += CHUNK_BYTES) {
        int length = Math.min(CHUNK_BYTES, sealed.length - position);
        long offset = location.range().first() + position;
        if (downloader.rateLimiter().regionLimiter().isLimited()) {
          // Request one small range: a whole patch window would burst past the rate limit.
          downloader.expectRanges(file.remote(), List.of(new ByteRange(offset, offset + length)));
          downloader.rateLimiter().acquireForRequest(length);
        } else if (!downloader.isExpected(offset)) {
          downloader.expectRanges(
              file.remote(), List.of(new ByteRange(offset, location.range().end())));
        }
        downloader.readAt(offset, ByteBuffer.wrap(sealed, position, length));
      }
      return Optional.of(file.cipher().open(location, sealed));
    } catch (FailureException e) {
      if (!(e instanceof EnvelopeException)
          && e.code() != FailureCode.UNSUPPORTED
          && e.code() != FailureCode.NEEDS_UPGRADE) {
        if (position < sealed.length) {
          downloader.unread(location.range().first(), ByteBuffer.wrap(sealed, 0, position));
        }
        throw e;
      }
      LOGGER.atInfo().addKeyValue("reason", e.getMessage()).log("a patch window is not usable");
      return Optional.empty();
    }
  }
}
