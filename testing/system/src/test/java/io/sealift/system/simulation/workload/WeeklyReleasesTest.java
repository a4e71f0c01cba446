package io.sealift.system.simulation.workload;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate")
class WeeklyReleasesTest {
  @Test
  void aMonthOfReleasesReachesThreeShops() throws Exception {
    WeeklyReleases.run(3, 4);
  }
}
