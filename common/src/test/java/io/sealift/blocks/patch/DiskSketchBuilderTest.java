package io.sealift.blocks.patch;

import static io.sealift.blocks.patch.MemoryDisk.PAGE;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.digest.DiskSketch;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskSketchBuilderTest {
  private static final int SIZE = 2_000 * PAGE;

  private final MemoryDisk disk = new MemoryDisk(SIZE).put(0, SIZE, 1);

  private static DiskSketch sketch(byte[] bytes) {
    DiskSketchBuilder sketcher = new DiskSketchBuilder();
    sketcher.add(bytes, bytes.length);
    return sketcher.sketch();
  }

  @ParameterizedTest
  @CsvSource({"0, 1, 1", "10, 0.75, 0.95", "50, 0.3, 0.6", "100, 0, 0"})
  void itEstimatesTheShareThatHasNotChanged(int changedPercent, double min, double max) {
    DiskSketch before = sketch(disk.bytes());
    disk.put(0, SIZE / 100 * changedPercent, 2);

    assertThat(sketch(disk.bytes()).sharedFraction(before)).isBetween(min, max);
  }

  @Test
  void dataThatHasMovedByAnyDistanceIsSimilar() {
    byte[] moved = Arrays.copyOfRange(disk.bytes(), 1_234, SIZE);

    assertThat(sketch(moved).sharedFraction(sketch(disk.bytes()))).isGreaterThan(0.5);
  }

  @Test
  void aLargerDiskThatContainsAllBeatsOneOfTheSameSizeWithHalf() {
    DiskSketch wanted = sketch(disk.bytes());
    DiskSketch larger =
        sketch(new MemoryDisk(3 * SIZE).put(0, SIZE, 1).put(SIZE, 2 * SIZE, 3).bytes());

    assertThat(wanted.sharedFraction(larger))
        .isGreaterThan(wanted.sharedFraction(sketch(disk.put(0, SIZE / 2, 2).bytes())));
  }

  @Test
  void aSmallDiskCannotClaimToContainALargeOne() {
    DiskSketch large = sketch(disk.bytes());

    assertThat(
            large.sharedFraction(new DiskSketch(Long.MAX_VALUE, large.samples()).withMaxPages(20)))
        .isEqualTo(0.01);
  }

  @Test
  void zerosAreNotSimilarToAnything() {
    DiskSketch empty = sketch(new byte[SIZE]);

    assertThat(empty.sharedFraction(empty)).isZero();
    assertThat(sketch(disk.bytes()).sharedFraction(empty)).isZero();
  }

  /** Sketches in journals and manifests must stay comparable with new ones. */
  @Test
  void theSameBytesAlwaysGiveTheSameSketch() {
    assertThat(sketch(disk.bytes()).samples()).startsWith("30862fbda0c62c5dde2b1764");
  }
}
