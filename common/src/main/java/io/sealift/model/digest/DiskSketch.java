package io.sealift.model.digest;

import io.sealift.model.Hex;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.stream.Collectors;

/**
 * A small sample of a disk's content, which shows how similar two disks are. It is a MinHash with
 * one permutation (Li, Owen and Zhang, 2012). The importing client computes it, and nothing checks
 * it: a false sketch only makes a transfer use a worse older version.
 *
 * @param pages the number of the disk's pages of 4 KiB that are not zero
 * @param samples 64 values of 6 lower-case hexadecimal digits. A small disk has only some values,
 *     and zeros in place of the others
 */
public record DiskSketch(long pages, String samples) {
  public static final int SAMPLES = 64;

  private static final int DIGITS = 6;

  public DiskSketch {
    if (pages < 0 || !Hex.hasDigits(samples, SAMPLES * DIGITS)) {
      throw new IllegalArgumentException(
          "must have 0 or more pages, and %d lower-case hexadecimal digits"
              .formatted(SAMPLES * DIGITS));
    }
  }

  /** Creates a sketch that keeps the lowest 24 bits of each MinHash value in {@code samples}. */
  public static DiskSketch of(long pages, long[] samples) {
    return new DiskSketch(
        pages,
        Arrays.stream(samples)
            .mapToObj(sample -> HexFormat.of().toHexDigits(sample, DIGITS))
            .collect(Collectors.joining()));
  }

  /** Returns a copy of this sketch with its page count capped at {@code dataPages}. */
  public DiskSketch atMost(long dataPages) {
    return new DiskSketch(Math.min(pages, dataPages), samples);
  }

  /** Returns the value of a sample, or 0 if the disk has none. */
  public int sample(int number) {
    return HexFormat.fromHexDigits(samples, number * DIGITS, (number + 1) * DIGITS);
  }

  /**
   * Estimates which share of this disk's data the other disk has too, from 0 to 1. The estimate is
   * too low by one standard deviation, so that a few lucky samples of a much larger disk do not
   * beat a disk that is certainly similar.
   */
  public double shareIn(DiskSketch other) {
    int used = 0;
    int equal = 0;
    for (int number = 0; number < SAMPLES; number++) {
      if (sample(number) != 0 || other.sample(number) != 0) {
        used++;
        equal += sample(number) == other.sample(number) ? 1 : 0;
      }
    }
    if (equal == 0 || pages == 0) {
      return 0;
    }
    double jaccard = (equal - Math.sqrt(equal * (1 - (double) equal / used))) / used;
    double common =
        Math.min((double) other.pages, jaccard / (1 + jaccard) * ((double) pages + other.pages));
    return Math.min(1, common / pages);
  }

  // Omits the samples, because they say something about the content.
  @Override
  public String toString() {
    return "DiskSketch[%d pages]".formatted(pages);
  }
}
