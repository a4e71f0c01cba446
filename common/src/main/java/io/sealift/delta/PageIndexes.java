package io.sealift.delta;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Policy;
import io.sealift.copy.FailureCode;
import io.sealift.copy.FailureException;
import io.sealift.copy.StopSignal;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the page indexes of older versions, because all segments of a disk need the same one. All
 * indexes together have a limit, so that large disks cannot exhaust the memory. Safe for use by
 * many threads.
 */
public final class PageIndexes {
  /** An index that was unused for this time makes room for another one. */
  private static final Duration NEEDED = Duration.ofMinutes(1);

  /** A transfer may find only equal blocks for a long time, and then search again. */
  private static final Duration KEPT = Duration.ofHours(1);

  /**
   * 64 MiB for 32 GiB of data. The index of a larger disk omits pages, and {@link OlderVersion}
   * finds them through their neighbours. So one disk does not take the memory of all others.
   */
  private static final long MAX_PAGES_OF_DISK = 8 << 20;

  /** Transfers that wait hold slots. After this time they send their pages, and so use the link. */
  private static final Duration PATIENCE = Duration.ofSeconds(15);

  /** The name of an older version, and the fingerprints that it is indexed by. */
  record Use(String older, Pages pages) {}

  /** Adds the pages of an older version to an index. */
  @FunctionalInterface
  interface Filling {
    void fill(PageIndex index, StopSignal stop) throws FailureException;
  }

  /** An index, and the work that fills it. The future ends when that work ends, in any way. */
  private record Kept(
      PageIndex index, StopSignal filler, CompletableFuture<Boolean> isFilled, long sinceNanos) {}

  private final long maxPages;
  private final Duration patience;
  private final Cache<Use, Kept> kept;

  PageIndexes(long maxPages, Duration patience, LongSupplier nanoTime) {
    this.patience = patience;
    this.kept = Caffeine.newBuilder().ticker(nanoTime::getAsLong).expireAfterAccess(KEPT).build();
    this.maxPages = maxPages;
  }

  /** Indexes that use up to this number of bytes together. */
  public static PageIndexes ofBytes(long bytes) {
    return new PageIndexes(bytes / PageIndex.BYTES_PER_PAGE, PATIENCE, System::nanoTime);
  }

  /**
   * Returns the index for this use, and fills it if necessary. Only callers with the same use wait
   * meanwhile, and only at first. Later, or while other indexes use the memory, the result is
   * empty.
   *
   * @param pages the number of pages that hold data
   */
  PageIndex of(Use use, LongSupplier pages, Filling filling, StopSignal stop)
      throws FailureException {
    while (true) {
      stop.check();
      Optional<Kept> own = addIfAbsent(use, pages, stop);
      if (own.isPresent()) {
        fill(use, own.get(), filling);
        return own.get().index();
      }
      @Nullable Kept known = kept.getIfPresent(use);
      if (known == null) {
        return new PageIndex(0);
      }
      if (await(known.isFilled())) {
        return known.index();
      }
      if (known.filler().isGivenUp()) {
        kept.asMap().remove(use, known);
      } else if (System.nanoTime() - known.sinceNanos() > patience.toNanos()) {
        return new PageIndex(0);
      }
    }
  }

  /** Returns a new, empty index. Empty if this use has one, or if there is no room. */
  private synchronized Optional<Kept> addIfAbsent(Use use, LongSupplier pages, StopSignal filler) {
    if (kept.getIfPresent(use) != null) {
      return Optional.empty();
    }
    kept.cleanUp();
    long wanted = Math.min(pages.getAsLong(), Math.min(MAX_PAGES_OF_DISK, maxPages));
    if (used() + wanted > maxPages) {
      Policy.FixedExpiration<Use, Kept> ages = kept.policy().expireAfterAccess().orElseThrow();
      kept.asMap()
          .keySet()
          .removeIf(each -> ages.ageOf(each).filter(age -> age.compareTo(NEEDED) > 0).isPresent());
    }
    if (used() + wanted > maxPages) {
      return Optional.empty();
    }
    Kept added =
        new Kept(new PageIndex(wanted), filler, new CompletableFuture<>(), System.nanoTime());
    kept.put(use, added);
    return Optional.of(added);
  }

  void forget(Use use) {
    kept.invalidate(use);
  }

  private long used() {
    return kept.asMap().values().stream().mapToLong(each -> each.index().pages()).sum();
  }

  private void fill(Use use, Kept empty, Filling filling) throws FailureException {
    try {
      filling.fill(
          empty.index(),
          () -> {
            // Filling counts as a use.
            var unused = kept.getIfPresent(use);
            empty.filler().check();
          });
      empty.isFilled().complete(true);
    } finally {
      if (empty.isFilled().complete(false)) {
        kept.asMap().remove(use, empty);
      }
    }
  }

  /** Waits until the next check of the stop signal is due. */
  private static boolean await(CompletableFuture<Boolean> isFilled) throws FailureException {
    try {
      return isFilled.get(StopSignal.CHECK_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException | ExecutionException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new FailureException(FailureCode.AGENT_STOPPING, "the transfer was interrupted", e);
    }
  }
}
