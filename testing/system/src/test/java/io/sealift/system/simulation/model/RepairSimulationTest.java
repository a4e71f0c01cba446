package io.sealift.system.simulation.model;

import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clusters with faults and flipped bits, one for each of the {@link Seeds}. */
@Tag("gate")
class RepairSimulationTest {
  private static final String REPAIRED = "a disk was repaired";
  static final Set<String> SITUATIONS = Set.of(REPAIRED);

  @Test
  void allDamageIsFoundAndRepairedWhereAHealthyCopyExists() {
    Seeds.run(2, CheckedCluster.Size.USUAL, SITUATIONS, RepairSimulationTest::run);
  }

  static Set<String> run(CheckedCluster cluster, long seed) {
    BitRot rot = new BitRot(cluster);
    if (seed % 20 == 0) {
      cluster.checkIncrementalState();
    }
    rot.run();
    return rot.repairs() > 0 ? Set.of(REPAIRED) : Set.of();
  }
}
