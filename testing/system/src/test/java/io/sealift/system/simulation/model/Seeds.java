package io.sealift.system.simulation.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * Chooses the seeds of a test. {@code -Dsealift.simulation.seed=S} repeats one, and {@code
 * -Dsealift.simulation.seeds=N} runs more.
 */
public final class Seeds {
  private static final int MAX_EXTRA_SEEDS = 100;

  private Seeds() {}

  /** One run, which returns the situations that it has reached. */
  interface Scenario {
    Set<?> run(CheckedCluster cluster, long seed);
  }

  /** Runs a scenario on a new cluster for each seed. */
  static void run(long min, CheckedCluster.Size size, Set<?> wanted, Scenario scenario) {
    Set<Object> missing = new HashSet<>(wanted);
    run(
        0,
        min,
        MAX_EXTRA_SEEDS,
        seed ->
            CheckedCluster.simulate(
                seed, size, cluster -> missing.removeAll(scenario.run(cluster, seed))),
        missing);
  }

  /**
   * Runs at least this many seeds, and then more until each wanted situation has occurred. A fixed
   * number would not do, because any change of a role gives each seed another course.
   *
   * @param missing the situations that have not occurred yet; {@code simulate} updates this set
   */
  public static void run(
      long first, long min, int mostExtra, LongConsumer simulate, Set<?> missing) {
    Long one = Long.getLong("sealift.simulation.seed");
    if (one != null) {
      simulate.accept(one);
      return;
    }
    long count = Long.getLong("sealift.simulation.seeds", min);
    for (long done = 0; done < count + (missing.isEmpty() ? 0 : mostExtra); done++) {
      simulate.accept(first + done);
    }
    assertThat(missing).as("situations that no seed has reached").isEmpty();
  }
}
