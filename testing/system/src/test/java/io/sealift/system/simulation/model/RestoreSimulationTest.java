package io.sealift.system.simulation.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clusters under faults that lose their journal and get an older backup, one for each seed. The
 * properties of {@link CopySimulationTest} choose the seeds.
 */
@Tag("gate")
class RestoreSimulationTest {
  @Test
  void noImageIsLostAndNoWithdrawnRightWorks() {
    run(CheckedCluster.seeds(8));
  }

  static void run(LongStream seeds) {
    var succeeded = new AtomicInteger();
    var withdrawn = new AtomicInteger();
    seeds.forEach(
        seed ->
            CheckedCluster.simulate(
                seed,
                CheckedCluster.Size.USUAL,
                cluster -> {
                  Disaster disaster = new Disaster(cluster);
                  disaster.run();
                  succeeded.addAndGet(disaster.openTargetsThatSucceeded());
                  withdrawn.addAndGet(disaster.withdrawnRights());
                }));
    if (!CheckedCluster.repeatsOneSeed()) {
      assertThat(succeeded).as("targets that succeeded after the backup").hasPositiveValue();
      assertThat(withdrawn).as("rights that were withdrawn after the backup").hasPositiveValue();
    }
  }
}
