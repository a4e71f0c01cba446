package io.sealift.blocks.patch;

import io.sealift.model.digest.DiskSketch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/**
 * Computes a {@link DiskSketch} from the blocks of a disk, in any order. It samples the {@link
 * ContentAnchors}, so moved data also counts as similar. Safe for use by many threads.
 */
public final class DiskSketchBuilder {
  /**
   * A page hasher with a fixed seed, because sketches made with different seeds could not be
   * compared.
   */
  private static final PageHasher FIXED_SEED_HASHER = new PageHasher(0);

  private final AtomicLongArray minKeys = new AtomicLongArray(DiskSketch.SAMPLES);
  private final AtomicLong pageCount = new AtomicLong();

  /** Adds a block, which is the first {@code length} bytes of the array. */
  public void add(byte[] block, int length) {
    for (int page = 0; page < PageHasher.pageCount(length); page++) {
      if (!PageHasher.isZero(block, length, page)) {
        pageCount.incrementAndGet();
        // The key's upper bits select a MinHash bucket, which keeps its smallest key. Keys are made
        // negative, so that they always replace the 0 of an empty bucket.
        long key = ContentAnchors.key(ContentAnchors.of(FIXED_SEED_HASHER, block, length, page));
        int bucket = (int) (((key >>> Integer.SIZE) * DiskSketch.SAMPLES) >>> Integer.SIZE);
        minKeys.accumulateAndGet(bucket, key | Long.MIN_VALUE, Math::min);
      }
    }
  }

  public DiskSketch sketch() {
    return DiskSketch.of(
        pageCount.get(), IntStream.range(0, DiskSketch.SAMPLES).mapToLong(minKeys::get).toArray());
  }
}
