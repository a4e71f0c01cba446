package io.sealift.system.simulation.model;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clusters under faults that lose their journal and get an older backup, one for each of the {@link
 * Seeds}.
 */
@Tag("gate")
class RestoreSimulationTest {
  private static final String SUCCEEDED = "a target succeeded after the backup";
  private static final String WITHDRAWN = "a right was withdrawn after the backup";
  static final Set<String> SITUATIONS = Set.of(SUCCEEDED, WITHDRAWN);

  @Test
  void noImageIsLostAndNoWithdrawnRightWorks() {
    Seeds.run(3, CheckedCluster.Size.USUAL, SITUATIONS, RestoreSimulationTest::run);
  }

  static Set<String> run(CheckedCluster cluster, long seed) {
    Disaster disaster = new Disaster(cluster);
    disaster.run();
    Set<String> seen = new HashSet<>();
    if (disaster.openTargetsThatSucceeded() > 0) {
      seen.add(SUCCEEDED);
    }
    if (disaster.withdrawnRights() > 0) {
      seen.add(WITHDRAWN);
    }
    return seen;
  }
}
