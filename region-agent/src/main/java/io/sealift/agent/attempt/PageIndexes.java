package io.sealift.agent.attempt;

import io.sealift.copy.CopyJobId;
import io.sealift.copy.FailureException;
import io.sealift.copy.SealId;
import io.sealift.copy.SnapshotId;
import io.sealift.copy.StopSignal;
import io.sealift.delta.PageIndex;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the page indexes of older versions, because all segments of a disk need the same one. All
 * indexes together have a limit, so that large disks cannot exhaust the agent's memory. Safe for
 * use by many threads.
 */
public final class PageIndexes {
  /** An index that was unused for this time makes room for another one. */
  private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(1);

  /**
   * 64 MiB for 32 GiB of data. The index of a larger disk omits pages, and {@link BaseDisk} finds
   * them through their neighbours. So one disk does not take the memory of all other copies.
   */
  private static final long MAX_PAGES_OF_DISK = 8 << 20;

  /** The older version, and the content and the job that the fingerprints belong to. */
  public record Use(SnapshotId base, SealId source, CopyJobId job) {}

  /** Adds the pages of an older version to an index. */
  @FunctionalInterface
  interface Filling {
    void fill(PageIndex index) throws FailureException;
  }

  private static final class Kept {
    private final PageIndex index;
    private long usedAtNanos;

    Kept(PageIndex index) {
      this.index = index;
    }
  }

  private final long maxPages;
  private final CopySlots turn = new CopySlots(1);

  // Guarded by "turn". But an attempt that was given up may continue beside the next one.
  private final Map<Use, Kept> kept = new ConcurrentHashMap<>();

  private PageIndexes(long maxPages) {
    this.maxPages = maxPages;
  }

  /** Indexes that use up to this number of bytes together. */
  public static PageIndexes ofBytes(long bytes) {
    return new PageIndexes(bytes / PageIndex.BYTES_PER_PAGE);
  }

  /**
   * Returns the index for this use, and fills it if necessary. Other callers wait meanwhile: they
   * would read the same disk. While other copies use the memory, the result is empty.
   *
   * @param pages the number of pages that hold data
   */
  PageIndex of(Use use, long pages, Filling filling, StopSignal stop) throws FailureException {
    turn.begin(use.job(), stop);
    try {
      @Nullable Kept known = kept.get(use);
      if (known == null) {
        long wanted = Math.min(pages, Math.min(MAX_PAGES_OF_DISK, maxPages));
        if (wanted > room()) {
          return new PageIndex(0);
        }
        known = new Kept(new PageIndex(wanted));
        filling.fill(known.index);
        kept.put(use, known);
      }
      known.usedAtNanos = System.nanoTime();
      return known.index;
    } finally {
      turn.end(use.job(), stop);
    }
  }

  private long room() {
    long now = System.nanoTime();
    kept.values().removeIf(each -> now - each.usedAtNanos > KEPT_NANOS);
    return maxPages - kept.values().stream().mapToLong(each -> each.index.pages()).sum();
  }
}
