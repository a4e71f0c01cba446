package io.sealift.system.simulation.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs each simulation with enough seeds to reach the rare situations, or with {@code
 * -Dsealift.simulation.seeds=N}.
 */
@Timeout(value = 4, unit = TimeUnit.HOURS)
class ManySeedsIT {
  @Test
  void copiesKeepEveryPromise() {
    var seen = CopySimulationTest.run(CheckedCluster.seeds(100));
    if (!CheckedCluster.repeatsOneSeed()) {
      assertThat(seen).containsExactly(OlderVersionReads.Result.values());
    }
  }

  @Test
  void damageIsRepaired() {
    RepairSimulationTest.run(CheckedCluster.seeds(40));
  }

  @Test
  void restoresLoseNothing() {
    RestoreSimulationTest.run(CheckedCluster.seeds(40));
  }

  @Test
  void versionsKeepTheirInvariants() {
    var seen = VersionSimulationTest.run(CheckedCluster.seeds(50));
    if (!CheckedCluster.repeatsOneSeed()) {
      assertThat(seen).containsExactly(VersionModel.Seen.values());
    }
  }
}
