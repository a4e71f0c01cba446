package io.sealift.benchmark.large;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class UsageTest {
  @Test
  void gnuTimeCountsSectorsAndKibibytes() {
    assertThat(Usage.parse("1.50 0.25 8 3\n")).isEqualTo(new Usage(1.75, 4096, 3072));
  }

  @Test
  void countersAreSubtractedButThePeakIsNot() {
    assertThat(new Usage(5, 30, 100).since(new Usage(2, 10, 400))).isEqualTo(new Usage(3, 20, 100));
  }
}
