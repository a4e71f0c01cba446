package io.sealift.system.simulation.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.simulation.model.SharingSeries;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
      long current = seed;
      Stream.of(
              run(
                  () -> MixedWorkload.run(current).happened(),
                  MixedWorkload.command(seed),
                  failures),
              run(() -> SharingSeries.run(current), SharingSeries.command(seed), failures))
          .flatMap(Set::stream)
          .forEach(situation -> seedsBySituation.merge(situation, 1, Integer::sum));
    }
    LOGGER
        .atInfo()
        .addKeyValue("seeds", seed - first)
        .addKeyValue("situations", seedsBySituation)
        .log("the search has ended");

    assertThat(failures)
        .withFailMessage(
            "%d runs of %d seeds have failed:%n%s",
            failures.size(), seed - first, String.join("\n", failures))
        .isEmpty();
  }

  /** Returns the situations that a run has reached, or adds its failure to the list. */
  private static Set<String> run(Supplier<Set<String>> run, String command, List<String> failures) {
    try {
      return run.get();
    } catch (AssertionError e) {
      LOGGER.atWarn().setCause(e).addKeyValue("command", command).log("a seed has failed");
      failures.add(
          command
              + "\n  "
              + String.valueOf(e.getMessage())
                  .lines()
                  .takeWhile(line -> !line.startsWith("To repeat it"))
                  .limit(2)
                  .collect(Collectors.joining(" ")));
      return Set.of();
    }
  }
}
