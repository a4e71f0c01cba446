package io.sealift.system.simulation.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Whole clusters under faults, one for each seed. To see one again: {@code
 * -Dsealift.simulation.seed=S}; for more of them: {@code -Dsealift.simulation.seeds=N}.
 */
@Tag("gate")
class CopySimulationTest {
  @Test
  void whateverGoesWrongEveryPromiseIsKept() {
    var unused = run(CheckedCluster.seeds(10));
  }

  static Set<OlderVersionReads.Result> run(LongStream seeds) {
    var cancelled = new AtomicInteger();
    Set<OlderVersionReads.Result> seen = EnumSet.noneOf(OlderVersionReads.Result.class);
    seeds.forEach(
        seed ->
            CheckedCluster.simulate(
                seed,
                CheckedCluster.Size.USUAL,
                cluster -> {
                  cluster.run();
                  cancelled.addAndGet(cluster.races.cancelled());
                  seen.addAll(cluster.olderVersions.seen);
                }));
    if (!CheckedCluster.repeatsOneSeed()) {
      assertThat(cancelled).as("cancels that came before their copy was done").hasPositiveValue();
    }
    return seen;
  }
}
