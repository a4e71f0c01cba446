package io.sealift.system.simulation.model;

import java.util.EnumSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs seeds until the situations have occurred that take too long for each push. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class RareSituationsIT {
  @Test
  void someOlderVersionsAreDeletedOrLockedDuringACopy() {
    Seeds.run(
        10,
        CheckedCluster.Size.USUAL,
        EnumSet.allOf(OlderVersionReads.Result.class),
        CopySimulationTest::run);
  }

  @Test
  void versionsReachEachSituation() {
    Seeds.run(
        10,
        VersionSimulationTest.SIZE,
        EnumSet.allOf(VersionModel.Seen.class),
        VersionSimulationTest::run);
  }
}
