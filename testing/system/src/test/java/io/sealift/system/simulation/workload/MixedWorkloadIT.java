package io.sealift.system.simulation.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs enough seeds to reach each action, and each situation that an invariant is about. */
class MixedWorkloadIT {
  private static final int LEAST_SEEDS = 30;
  private static final int MOST_SEEDS = 200;
  private static final List<String> SITUATIONS =
      List.of(
          "a forced release leaves a site out",
          "a release leaves an absent site out",
          "a pilot uses an unreleased version",
          "the pilots release a version",
          "a rollback goes to a version that a site lacks",
          "retention deletes an image",
          "a site fetches a patch",
          "a host goes back",
          "a host recovers from an interrupted pass",
          "the end of a problem is notified");

  @Test
  @Timeout(value = 45, unit = TimeUnit.MINUTES)
  void seedsKeepAllInvariantsAndUseEachFeature() {
    Set<String> expected = new TreeSet<>(SITUATIONS);
    Set<String> happened = new TreeSet<>();
    for (long seed = 1;
        seed <= LEAST_SEEDS || (seed <= MOST_SEEDS && !happened.containsAll(expected));
        seed++) {
      MixedWorkload.Result result = MixedWorkload.run(seed);
      expected.addAll(result.actions());
      happened.addAll(result.happened());
    }

    assertThat(happened).containsAll(expected);
  }
}
