package io.sealift.benchmark.floor;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.benchmark.measure.Outcome;
import io.sealift.benchmark.measure.Sample;
import io.sealift.benchmark.measure.SampleSeries;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CpuTimeLowerBoundTest {
  private static final long GIB = 1L << 30;

  @Test
  void anImportPaysForEachPassOverItsData() {
    assertThat(CpuTimeLowerBound.IMPORT.in(partsOfOneSecond(GIB))).contains(11.0);
  }

  @Test
  void compressionShortensOnlyThePassesOverFrames() {
    assertThat(CpuTimeLowerBound.COPY.in(partsOfOneSecond(GIB / 4))).contains(2 + 4 * 0.25);
  }

  @Test
  void withoutOneOfItsPartsThereIsNoFloor() {
    List<Outcome> parts =
        partsOfOneSecond(GIB).stream()
            .filter(part -> !part.name().equals(DataPass.SKETCH.label))
            .toList();

    assertThat(CpuTimeLowerBound.IMPORT.in(parts)).isEmpty();
    assertThat(CpuTimeLowerBound.EXPORT.in(parts)).isPresent();
  }

  private static List<Outcome> partsOfOneSecond(long compressedBytes) {
    return Stream.of(DataPass.values())
        .<Outcome>map(
            part -> new SampleSeries(part.label, GIB, List.of(new Sample(1, 1, compressedBytes))))
        .toList();
  }
}
