package io.sealift.model.digest;

import io.sealift.model.Hex;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.stream.Collectors;

/**
 * A small sample of a disk's content, which shows how similar two disks are. It is a MinHash with
 * one permutation (Li, Owen and Zhang, 2012). The importing client computes it, and nothing checks
 * it: at worst, a false sketch makes a transfer reuse a less similar older version.
 *
 * @param pages the number of the disk's pages of 4 KiB that are not zero
 * @param samples 64 values of 6 lower-case hexadecimal digits. A small disk has only some values,
 *     and zeros in place of the others
 */
public record DiskSketch(long pages, String samples) {
  public static final int SAMPLES = 64;

  private static final int DIGITS_PER_SAMPLE = 6;
  private static final int PAGE_BYTES = 4096;

  public DiskSketch {
    if (pages < 0 || !Hex.hasDigits(samples, SAMPLES * DIGITS_PER_SAMPLE)) {
      throw new IllegalArgumentException(
          "must have 0 or more pages, and %d lower-case hexadecimal digits"
              .formatted(SAMPLES * DIGITS_PER_SAMPLE));
    }
  }

  /** Creates a sketch that keeps the lowest 24 bits of each MinHash value in {@code samples}. */
  public static DiskSketch of(long pages, long[] samples) {
    return new DiskSketch(
        pages,
        Arrays.stream(samples)
            .mapToObj(sample -> HexFormat.of().toHexDigits(sample, DIGITS_PER_SAMPLE))
            .collect(Collectors.joining()));
  }

  /** Returns a copy of this sketch with its page count capped at {@code dataPages}. */
  public DiskSketch withMaxPages(long dataPages) {
    return new DiskSketch(Math.min(pages, dataPages), samples);
  }

  /** Returns the size in bytes of the pages that are not zero. */
  public long dataBytes() {
    return Math.min(pages, Long.MAX_VALUE / PAGE_BYTES) * PAGE_BYTES;
  }

  /** Returns the MinHash sample at this index, or 0 if that sample is empty. */
  public int sample(int index) {
    return HexFormat.fromHexDigits(
        samples, index * DIGITS_PER_SAMPLE, (index + 1) * DIGITS_PER_SAMPLE);
  }

  /**
   * Estimates the fraction (0 to 1) of this disk's data that is also on the other disk. One
   * standard deviation is subtracted, so that a much larger disk with a few chance matches does not
   * outrank a truly similar disk.
   */
  public double sharedFraction(DiskSketch other) {
    int usedSamples = 0;
    int equalSamples = 0;
    for (int index = 0; index < SAMPLES; index++) {
      if (sample(index) != 0 || other.sample(index) != 0) {
        usedSamples++;
        equalSamples += sample(index) == other.sample(index) ? 1 : 0;
      }
    }
    if (equalSamples == 0 || pages == 0) {
      return 0;
    }
    double jaccard =
        (equalSamples - Math.sqrt(equalSamples * (1 - (double) equalSamples / usedSamples)))
            / usedSamples;
    double commonPages =
        Math.min((double) other.pages, jaccard / (1 + jaccard) * ((double) pages + other.pages));
    return Math.min(1, commonPages / pages);
  }

  // Omits the samples, because they reveal information about the disk's content.
  @Override
  public String toString() {
    return "DiskSketch[%d pages]".formatted(pages);
  }
}
