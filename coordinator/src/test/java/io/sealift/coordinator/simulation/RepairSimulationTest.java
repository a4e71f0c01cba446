package io.sealift.coordinator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Clusters with faults and flipped bits, one for each seed. The properties of {@link
 * CopySimulationTest} choose the seeds.
 */
@Tag("gate")
class RepairSimulationTest {
  static final int PER_TEST = 20;

  @ParameterizedTest(name = "seeds from {0}")
  @MethodSource("io.sealift.coordinator.simulation.RestoreSimulationTest#firstSeeds")
  void allDamageIsFoundAndRepairedWhereAHealthyCopyExists(long first) {
    int repairs = 0;
    for (long seed = first; seed < first + PER_TEST; seed++) {
      Cluster cluster = new Cluster(seed);
      BitRot rot = new BitRot(cluster);
      if (seed == first) {
        cluster.checkIncrementalState();
      }
      CopySimulationTest.run(cluster, seed, rot::run);
      repairs += rot.repairs();
    }

    assertThat(repairs).as("repairs").isPositive();
  }
}
