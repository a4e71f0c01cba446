package io.sealift.coordinator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.simulation.OlderVersionReads.Result;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Whole clusters under faults, one for each seed. To see one again: {@code
 * -Dsealift.simulation.seed=S}; for more of them: {@code -Dsealift.simulation.seeds=N}.
 */
class CopySimulationTest {
  static final int PER_TEST = 10;
  private static final long SEEDS = 100;

  static LongStream decades() {
    Long one = Long.getLong("sealift.simulation.seed");
    long seeds = Long.getLong("sealift.simulation.seeds", SEEDS);
    return one != null
        ? LongStream.empty()
        : LongStream.range(0, (seeds + PER_TEST - 1) / PER_TEST);
  }

  @ParameterizedTest(name = "seeds from {0}0", allowZeroInvocations = true)
  @MethodSource("decades")
  @Tag("gate")
  void whateverGoesWrongEveryPromiseIsKept(long decade) {
    int cancelled = 0;
    for (long seed = decade * PER_TEST; seed < (decade + 1) * PER_TEST; seed++) {
      cancelled += run(seed).cancelled();
    }
    assertThat(cancelled).as("cancels that came before their copy was done").isPositive();
  }

  @Test
  void theSeedThatWasAskedForKeepsEveryPromise() {
    var unused = run(Long.getLong("sealift.simulation.seed", 0L));
  }

  @Test
  @Tag("gate")
  void someOlderVersionsAreDeletedOrLockedBeforeTheyAreRead() {
    Set<Result> seen = EnumSet.noneOf(Result.class);
    for (long seed = 0; seed < 3 * SEEDS && seen.size() < Result.values().length; seed++) {
      Cluster cluster = new Cluster(seed);
      CancelRaces unused = run(cluster, seed);
      seen.addAll(cluster.olderVersions.seen);
    }
    assertThat(seen).containsExactly(Result.values());
  }

  private static CancelRaces run(long seed) {
    return run(new Cluster(seed), seed);
  }

  static CancelRaces run(Cluster cluster, long seed) {
    run(cluster, seed, cluster::run);
    return cluster.races;
  }

  @SuppressWarnings("IllegalCatch") // Every failure must name the seed and the steps before it.
  static void run(Cluster cluster, long seed, Runnable scenario) {
    try {
      scenario.run();
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(
          "seed %d: %s%nthe last events:%n%s".formatted(seed, e, cluster.story()), e);
    }
  }
}
