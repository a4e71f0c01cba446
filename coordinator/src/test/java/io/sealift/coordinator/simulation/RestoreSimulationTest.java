package io.sealift.coordinator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Clusters under faults that lose their journal and get an older backup, one for each seed. The
 * properties of {@link CopySimulationTest} choose the seeds.
 */
@Tag("gate")
class RestoreSimulationTest {
  static final int PER_TEST = 20;

  static LongStream firstSeeds() {
    Long one = Long.getLong("sealift.simulation.seed");
    long seeds = Long.getLong("sealift.simulation.seeds", 2 * PER_TEST);
    return one != null
        ? LongStream.of(one)
        : LongStream.iterate(0, seed -> seed < seeds, seed -> seed + PER_TEST);
  }

  @ParameterizedTest(name = "seeds from {0}")
  @MethodSource("firstSeeds")
  void noImageIsLostAndNoWithdrawnRightWorks(long first) {
    int succeeded = 0;
    int withdrawn = 0;
    for (long seed = first; seed < first + PER_TEST; seed++) {
      Cluster cluster = new Cluster(seed);
      Disaster disaster = new Disaster(cluster);
      CopySimulationTest.run(cluster, seed, disaster::run);
      succeeded += disaster.openTargetsThatSucceeded();
      withdrawn += disaster.withdrawnRights();
    }

    assertThat(succeeded).as("targets that succeeded after the backup").isPositive();
    assertThat(withdrawn).as("rights that were withdrawn after the backup").isPositive();
  }
}
