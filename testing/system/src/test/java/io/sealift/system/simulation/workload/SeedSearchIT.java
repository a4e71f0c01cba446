package io.sealift.system.simulation.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs seeds from {@code -Dsealift.simulation.first} for {@code -Dsealift.simulation.seconds}. It
 * goes on after a failure, and lists all failures at the end.
 */
@Tag("measurement")
class SeedSearchIT {
  private static final Logger LOGGER = LoggerFactory.getLogger(SeedSearchIT.class);

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS)
  void noSeedBreaksAnInvariant() {
    long first = Long.getLong("sealift.simulation.first", 1000);
    long end =
        System.nanoTime()
            + TimeUnit.SECONDS.toNanos(Long.getLong("sealift.simulation.seconds", 600));
    Map<String, Integer> seedsBySituation = new TreeMap<>();
    List<String> failures = new ArrayList<>();
    long seed = first;
    for (; System.nanoTime() - end < 0; seed++) {
      try {
        MixedWorkload.run(seed)
            .happened()
            .forEach(situation -> seedsBySituation.merge(situation, 1, Integer::sum));
      } catch (AssertionError e) {
        LOGGER.atWarn().setCause(e).log("a seed has failed");
        failures.add(
            MixedWorkload.command(seed)
                + "\n  "
                + String.valueOf(e.getMessage()).lines().limit(2).collect(Collectors.joining(" ")));
      }
    }
    LOGGER
        .atInfo()
        .addKeyValue("seeds", seed - first)
        .addKeyValue("situations", seedsBySituation)
        .log("the search has ended");

    assertThat(failures)
        .withFailMessage(
            "%d of %d seeds have failed:%n%s",
            failures.size(), seed - first, String.join("\n", failures))
        .isEmpty();
  }
}
