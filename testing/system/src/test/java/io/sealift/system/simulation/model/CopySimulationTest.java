package io.sealift.system.simulation.model;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whole clusters under faults, one for each of the {@link Seeds}. */
@Tag("gate")
class CopySimulationTest {
  private static final String CANCELLED = "a cancel came before its copy was done";
  private static final String OVER_KAFKA = "a request over Kafka was accepted";
  static final Set<String> SITUATIONS = Set.of(CANCELLED, OVER_KAFKA);

  @Test
  void whateverGoesWrongEveryPromiseIsKept() {
    Seeds.run(5, CheckedCluster.Size.USUAL, SITUATIONS, CopySimulationTest::run);
  }

  static Set<Object> run(CheckedCluster cluster, long seed) {
    cluster.run();
    Set<Object> seen = new HashSet<>(cluster.olderVersions.seen);
    if (cluster.races.cancelled() > 0) {
      seen.add(CANCELLED);
    }
    if (cluster.requests.isKafkaRequestAccepted) {
      seen.add(OVER_KAFKA);
    }
    return seen;
  }
}
