package io.sealift.coordinator.simulation;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs each simulation with 3,000 seeds, or with {@code -Dsealift.simulation.seeds=N}. */
@Tag("measurement")
class ManySeedsTest {
  private static final long SEEDS = Long.getLong("sealift.simulation.seeds", 3_000);

  @Test
  void copiesKeepEveryPromise() {
    firstSeeds(CopySimulationTest.PER_TEST)
        .map(seed -> seed / CopySimulationTest.PER_TEST)
        .forEach(new CopySimulationTest()::whateverGoesWrongEveryPromiseIsKept);
  }

  @Test
  void damageIsRepaired() {
    firstSeeds(RepairSimulationTest.PER_TEST)
        .forEach(new RepairSimulationTest()::allDamageIsFoundAndRepairedWhereAHealthyCopyExists);
  }

  @Test
  void restoresLoseNothing() {
    firstSeeds(RestoreSimulationTest.PER_TEST)
        .forEach(new RestoreSimulationTest()::noImageIsLostAndNoWithdrawnRightWorks);
  }

  @Test
  void versionsKeepTheirInvariants() {
    firstSeeds(VersionSimulationTest.PER_TEST)
        .forEach(new VersionSimulationTest()::noInvariantOfVersionsBreaks);
  }

  private static LongStream firstSeeds(int perTest) {
    return LongStream.iterate(0, seed -> seed < SEEDS, seed -> seed + perTest);
  }
}
