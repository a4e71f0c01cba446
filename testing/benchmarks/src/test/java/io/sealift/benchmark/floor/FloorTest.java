package io.sealift.benchmark.floor;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.benchmark.measure.Outcome;
import io.sealift.benchmark.measure.Sample;
import io.sealift.benchmark.measure.Series;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FloorTest {
  private static final long GIB = 1L << 30;

  @Test
  void anImportPaysForEachPassOverItsData() {
    assertThat(Floor.IMPORT.in(partsOfOneSecond(GIB))).contains(11.0);
  }

  @Test
  void compressionShortensOnlyThePassesOverFrames() {
    assertThat(Floor.COPY.in(partsOfOneSecond(GIB / 4))).contains(2 + 4 * 0.25);
  }

  @Test
  void withoutOneOfItsPartsThereIsNoFloor() {
    List<Outcome> parts =
        partsOfOneSecond(GIB).stream()
            .filter(part -> !part.name().equals(FloorPart.SKETCH.label))
            .toList();

    assertThat(Floor.IMPORT.in(parts)).isEmpty();
    assertThat(Floor.EXPORT.in(parts)).isPresent();
  }

  private static List<Outcome> partsOfOneSecond(long compressedBytes) {
    return Stream.of(FloorPart.values())
        .<Outcome>map(
            part -> new Series(part.label, GIB, List.of(new Sample(1, 1, compressedBytes))))
        .toList();
  }
}
