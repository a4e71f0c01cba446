package io.sealift.coordinator.decision.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.RegionId;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SegmentWindowTest {
  private static final RegionId SOUTH = new RegionId("south");

  @ParameterizedTest
  @CsvSource({"100, 1, 5000, 4", "100, 1, 100, 11", "100, 1, 1, 16", "3, 1, 1, 4", "100, 20, 1, 4"})
  void theWindowHoldsTheSmallSegmentsOfOneSecond(
      int tasks, long mebibytes, int millisPerTask, int size) {
    SegmentWindow window = new SegmentWindow();
    Instant time = Instant.EPOCH;
    for (int task = 0; task < tasks; task++) {
      time = time.plusMillis(millisPerTask);
      window.recordFinished(SOUTH, mebibytes << 20, time);
    }

    assertThat(window.size(SOUTH, 2, time)).isEqualTo(size);
    assertThat(window.size(new RegionId("north"), 2, time)).isEqualTo(4);
    assertThat(window.size(SOUTH, 2, time.plusSeconds(2))).isEqualTo(4);
  }
}
