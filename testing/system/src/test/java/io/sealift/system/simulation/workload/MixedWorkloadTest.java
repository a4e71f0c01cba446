package io.sealift.system.simulation.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs a few seeds, or the one of {@code -Dsealift.simulation.seed}. {@code
 * -Dsealift.simulation.lines} shows more of a failure's trace.
 */
@Tag("gate")
class MixedWorkloadTest {
  static LongStream seeds() {
    Long one = Long.getLong("sealift.simulation.seed");
    return one == null ? LongStream.rangeClosed(1, 2) : LongStream.of(one);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aSeedKeepsAllInvariantsAndGivesTheSameTraceTwice(long seed) {
    List<String> first = MixedWorkload.run(seed).trace();

    assertThat(MixedWorkload.run(seed).trace())
        .as(MixedWorkload.command(seed))
        .containsExactlyElementsOf(first);
  }
}
