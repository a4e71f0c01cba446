package io.sealift.blocks.patch;

import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Lets a sender find pages of an older version by fingerprint or anchor, without that version's
 * data. The index is built before the first search, not in the background, so the same input gives
 * the same patch however busy the machine is.
 *
 * <p>If memory is short, only every n-th page is indexed. When a search matches such a page, it
 * also indexes the rest of that block, because adjacent files usually stay adjacent between
 * versions. Immutable.
 */
public final class DeltaBaseIndex {
  /**
   * The maximum total size of the blocks that one search adds to a sampled index. When the index
   * holds only a sample of the pages, a search fully indexes each block in which it finds a match.
   */
  private static final int MAX_NEARBY_BYTES = 64 << 20;

  /**
   * The number of blocks whose fingerprints a search keeps in memory, instead of rereading them
   * from the table's file. A small cache suffices, because a search alternates between only a few
   * areas of the older version.
   */
  private static final int CACHED_BLOCKS = 64;

  private final FingerprintTable table;
  private final int pagesPerBlock;
  private final PageIndex index;
  private final boolean isSampled;

  /**
   * Builds the index from a fully filled table of fingerprints. The table must stay open while the
   * index is used.
   *
   * @param maxBytes the most memory for the index
   * @throws FailureException if the table's file is unreadable or altered, or {@code stop} ends the
   *     work
   */
  public DeltaBaseIndex(FingerprintTable table, long maxBytes, StopSignal stop)
      throws FailureException {
    this.table = table;
    this.pagesPerBlock = PageHasher.pageCount(table.geometry().blockSizeBytes());
    long totalKeys = keysFor(table.dataBytes(), table.reuse());
    long maxKeys = Math.max(2, Math.min(maxBytes, Integer.MAX_VALUE / 2) / PageIndex.BYTES_PER_KEY);
    int stride = (int) Math.max(1, Math.ceilDiv(totalKeys, maxKeys));
    this.isSampled = stride > 1;
    this.index = buildIndex(table.blocks(), stride, stop);
  }

  /** The memory that an index of all pages needs for this much data, in bytes. */
  public static long bytesFor(long dataBytes) {
    return keysFor(dataBytes, ReuseGranularity.ANY_BYTES) * PageIndex.BYTES_PER_KEY;
  }

  private static long keysFor(long dataBytes, ReuseGranularity reuse) {
    return dataBytes / PageHasher.PAGE_BYTES * (reuse == ReuseGranularity.ANY_BYTES ? 2 : 1);
  }

  private PageIndex buildIndex(long[] blocks, int stride, StopSignal stop) throws FailureException {
    long keyCount =
        keysFor((long) blocks.length * pagesPerBlock * PageHasher.PAGE_BYTES, table.reuse());
    PageIndex pageIndex = new PageIndex(Math.toIntExact(keyCount / stride + 2));
    long pageCount = 0;
    for (long block : blocks) {
      stop.check();
      byte[] fingerprints = table.read(block);
      for (int page = 0; page < pagesPerBlock; page++) {
        if (pageCount++ % stride == 0) {
          pageIndex.add(PageFingerprints.get(fingerprints, page), block * pagesPerBlock + page);
          pageIndex.add(
              ContentAnchors.key(PageFingerprints.get(fingerprints, pagesPerBlock + page)),
              block * pagesPerBlock + page);
        }
      }
    }
    return pageIndex;
  }

  PageHasher hasher() {
    return table.hasher();
  }

  boolean hasAnchors() {
    return table.reuse() == ReuseGranularity.ANY_BYTES;
  }

  /**
   * Looks up pages of the older version by fingerprint or anchor, for one group of new blocks. Page
   * numbers count from the start of the disk. Confined to one thread.
   */
  final class Search {
    private final long[] cachedBlockNumbers = new long[CACHED_BLOCKS];
    private final byte[][] cachedFingerprints = new byte[CACHED_BLOCKS][];
    private final NavigableSet<Long> nearbyBlocks = new TreeSet<>();
    private PageIndex nearbyIndex = new PageIndex(0);

    Search() {
      Arrays.fill(cachedBlockNumbers, -1);
    }

    /**
     * Returns the fingerprint of a page of the older version, or {@link PageHasher#NONE} if that
     * version lacks the page.
     */
    long fingerprint(long page) throws FailureException {
      return page < 0
          ? PageHasher.NONE
          : PageFingerprints.get(blockFingerprints(page), (int) (page % pagesPerBlock));
    }

    long anchor(long page) throws FailureException {
      return PageFingerprints.get(
          blockFingerprints(page), pagesPerBlock + (int) (page % pagesPerBlock));
    }

    /**
     * Returns the number of a page in the older version with this fingerprint, or -1 if there is
     * none.
     */
    long findByFingerprint(long fingerprint) throws FailureException {
      for (PageIndex pageIndex : List.of(index, nearbyIndex)) {
        long page = pageIndex.find(fingerprint);
        if (page >= 0 && fingerprint(page) == fingerprint) {
          return page;
        }
      }
      return -1;
    }

    /**
     * Returns the number of an older version's page whose anchor has this {@link
     * ContentAnchors#key}, or -1 if none is indexed.
     */
    long findByAnchor(long key) throws FailureException {
      for (PageIndex pageIndex : List.of(index, nearbyIndex)) {
        long page = pageIndex.find(key);
        if (page >= 0 && key != 0 && ContentAnchors.key(anchor(page)) == key) {
          return page;
        }
      }
      return -1;
    }

    /**
     * Indexes more pages near earlier matches, if the main index holds only a sample of the older
     * version's pages. Adds all pages of each block that contains a page of {@code matchedPages},
     * up to a size limit. Returns false if the main index is already complete.
     */
    boolean widen(long[] matchedPages) throws FailureException {
      if (isSampled) {
        int maxBlocks = MAX_NEARBY_BYTES / table.geometry().blockSizeBytes();
        for (long page : matchedPages) {
          if (page >= 0 && nearbyBlocks.size() < maxBlocks) {
            nearbyBlocks.add(page / pagesPerBlock);
          }
        }
        nearbyIndex =
            buildIndex(
                nearbyBlocks.stream().mapToLong(Long::longValue).toArray(), 1, StopSignal.NONE);
      }
      return isSampled;
    }

    private byte[] blockFingerprints(long page) throws FailureException {
      long block = page / pagesPerBlock;
      int slot = (int) (block % CACHED_BLOCKS);
      if (cachedBlockNumbers[slot] != block) {
        cachedFingerprints[slot] = table.read(block);
        cachedBlockNumbers[slot] = block;
      }
      return cachedFingerprints[slot];
    }
  }
}
