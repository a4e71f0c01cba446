package io.sealift.system.simulation.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clusters with faults and flipped bits, one for each seed. The properties of {@link
 * CopySimulationTest} choose the seeds.
 */
@Tag("gate")
class RepairSimulationTest {
  @Test
  void allDamageIsFoundAndRepairedWhereAHealthyCopyExists() {
    run(CheckedCluster.seeds(5));
  }

  static void run(LongStream seeds) {
    var repairs = new AtomicInteger();
    seeds.forEach(
        seed ->
            CheckedCluster.simulate(
                seed,
                CheckedCluster.Size.USUAL,
                cluster -> {
                  BitRot rot = new BitRot(cluster);
                  if (seed % 20 == 0) {
                    cluster.checkIncrementalState();
                  }
                  rot.run();
                  repairs.addAndGet(rot.repairs());
                }));
    if (!CheckedCluster.repeatsOneSeed()) {
      assertThat(repairs).as("repairs").hasPositiveValue();
    }
  }
}
