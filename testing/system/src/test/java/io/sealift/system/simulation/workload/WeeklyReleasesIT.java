package io.sealift.system.simulation.workload;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class WeeklyReleasesIT {
  @Test
  @Timeout(value = 60, unit = TimeUnit.MINUTES)
  void aYearOfReleasesReachesThirtyShops() throws Exception {
    WeeklyReleases.run(
        Integer.getInteger("sealift.simulation.shops", 30),
        Integer.getInteger("sealift.simulation.weeks", 52));
  }
}
