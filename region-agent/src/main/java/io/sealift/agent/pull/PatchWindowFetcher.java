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
  private static final int PIECE_BYTES = 128 << 10;

  /** Applies a decrypted patch window. Returns whether all its blocks have matched their hashes. */
  @FunctionalInterface
  interface WindowConsumer {
    boolean apply(PatchTable.WindowLocation place, PatchWindow unit) throws FailureException;
  }

  private final PatchDownload.File file;
  private final SegmentReceiver receiver;
  private final WindowConsumer target;
  private final boolean isLastTry;

  /**
   * The blocks whose patch windows need no further download. Shared with the fetchers of retries,
   * so that they skip these windows.
   */
  private final BitSet tried;

  private final AtomicInteger mismatches = new AtomicInteger();
  private volatile boolean isReplaced;
  private volatile boolean isUseless;

  /**
   * Creates a fetcher for one pass over the patch file's windows. A retry uses a new fetcher.
   *
   * @param tried the blocks that need no further fetch, shared by all tries. It is guarded by this
   *     object
   * @param isLastTry whether to skip a window that fails to decrypt. If false, such a window ends
   *     the pass, because the source may have recomputed the patch under another key
   */
  PatchWindowFetcher(
      PatchDownload.File file,
      SegmentReceiver receiver,
      WindowConsumer target,
      BitSet tried,
      boolean isLastTry) {
    this.file = file;
    this.receiver = receiver;
    this.target = target;
    this.tried = tried;
    this.isLastTry = isLastTry;
  }

  /** Whether fetching has stopped early because the source may have replaced the patch file. */
  boolean isReplaced() {
    return isReplaced;
  }

  @Override
  public synchronized BlockSet open() {
    BlockSet missing = receiver.missing().without(tried);
    BitSet open = new BitSet();
    if (!isReplaced && !isUseless) {
      unitsOf(missing).forEach(unit -> open.or(unit.blocks().toBitSet()));
    }
    return file.head().hashes().blocks().and(open);
  }

  private List<PatchTable.WindowLocation> unitsOf(BlockSet blocks) {
    BitSet numbers = blocks.toBitSet();
    return file.head().units().stream()
        .filter(unit -> unit.blocks().toBitSet().intersects(numbers))
        .toList();
  }

  @Override
  public BlockSet first(BlockSet blocks, long maxBytes) {
    BitSet first = new BitSet();
    long bytes = 0;
    for (PatchTable.WindowLocation unit : unitsOf(blocks)) {
      bytes += unit.range().length();
      if (!first.isEmpty() && bytes > maxBytes) {
        break;
      }
      first.or(unit.blocks().toBitSet());
    }
    return blocks.and(first);
  }

  @Override
  public ParallelSegmentFetcher.PartFetcher over(SegmentDownloader pull) {
    return part -> {
      List<PatchTable.WindowLocation> units = unitsOf(part);
      pull.need(
          file.remote(),
          ByteRange.coalesce(units.stream().map(PatchTable.WindowLocation::range).toList()));
      for (PatchTable.WindowLocation place : units) {
        if (isUseless) {
          return;
        }
        Optional<PatchWindow> unit = isReplaced ? Optional.empty() : get(pull, place);
        if (unit.isPresent()) {
          count(target.apply(place, unit.get()));
        } else if (!isLastTry) {
          isReplaced = true;
          return;
        }
        markTried(place);
      }
    };
  }

  private void count(boolean hasMatched) {
    if (mismatches.updateAndGet(before -> hasMatched ? 0 : before + 1) == MAX_MISMATCHES) {
      isUseless = true;
    }
  }

  private synchronized void markTried(PatchTable.WindowLocation place) {
    tried.or(place.blocks().toBitSet());
  }

  private Optional<PatchWindow> get(SegmentDownloader pull, PatchTable.WindowLocation place)
      throws FailureException {
    byte[] sealed = new byte[(int) place.range().length()];
    int at = 0;
    try {
      for (; at < sealed.length; at += PIECE_BYTES) {
        int length = Math.min(PIECE_BYTES, sealed.length - at);
        long offset = place.range().first() + at;
        if (pull.rate().region().isLimited()) {
          // Request one small range: a whole patch window would burst past the rate limit.
          pull.need(file.remote(), List.of(new ByteRange(offset, offset + length)));
          pull.rate().request(length);
        } else if (!pull.needs(offset)) {
          pull.need(file.remote(), List.of(new ByteRange(offset, place.range().end())));
        }
        pull.readAt(offset, ByteBuffer.wrap(sealed, at, length));
      }
      return Optional.of(file.key().open(place, sealed));
    } catch (FailureException e) {
      if (!(e instanceof EnvelopeException)
          && e.code() != FailureCode.UNSUPPORTED
          && e.code() != FailureCode.NEEDS_UPGRADE) {
        if (at < sealed.length) {
          pull.unread(place.range().first(), ByteBuffer.wrap(sealed, 0, at));
        }
        throw e;
      }
      LOGGER
          .atInfo()
          .addKeyValue("reason", e.getMessage())
          .log("a unit of the patch is not usable");
      return Optional.empty();
    }
  }
}
