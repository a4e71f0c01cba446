package io.sealift.system.simulation.workload;

import io.sealift.system.simulation.model.Seeds;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs enough seeds to reach each action, and each situation that an invariant is about. */
class MixedWorkloadIT {
  private static final int MIN_SEEDS = 30;
  private static final int MAX_SEEDS = 200;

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
    Set<String> missing = new TreeSet<>(SITUATIONS);
    Set<String> happened = new TreeSet<>();
    Seeds.run(
        1,
        MIN_SEEDS,
        MAX_SEEDS - MIN_SEEDS,
        seed -> {
          MixedWorkload.Result result = MixedWorkload.run(seed);
          happened.addAll(result.happened());
          missing.addAll(result.actions());
          missing.removeAll(happened);
        },
        missing);
  }
}
