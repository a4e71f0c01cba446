package io.sealift.system.simulation.model;

import java.util.EnumSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs each simulation with 200 seeds, or with {@code -Dsealift.simulation.seeds=N}. */
@Tag("measurement")
@Timeout(value = 8, unit = TimeUnit.HOURS)
class ManySeedsTest {
  private static final long SEEDS = 200;

  @Test
  void copiesKeepEveryPromise() {
    Seeds.run(
        SEEDS, CheckedCluster.Size.USUAL, CopySimulationTest.SITUATIONS, CopySimulationTest::run);
  }

  @Test
  void damageIsRepaired() {
    Seeds.run(
        SEEDS,
        CheckedCluster.Size.USUAL,
        RepairSimulationTest.SITUATIONS,
        RepairSimulationTest::run);
  }

  @Test
  void sharedVersionsStayWhole() {
    Seeds.run(
        SEEDS,
        SharingSeries.SIZE,
        SharingSeries.SITUATIONS,
        (cluster, _) -> new SharingSeries(cluster).run());
  }

  @Test
  void restoresLoseNothing() {
    Seeds.run(
        SEEDS,
        CheckedCluster.Size.USUAL,
        RestoreSimulationTest.SITUATIONS,
        RestoreSimulationTest::run);
  }

  @Test
  void versionsKeepTheirInvariants() {
    Seeds.run(
        SEEDS,
        VersionSimulationTest.SIZE,
        EnumSet.allOf(VersionModel.Seen.class),
        VersionSimulationTest::run);
  }
}
