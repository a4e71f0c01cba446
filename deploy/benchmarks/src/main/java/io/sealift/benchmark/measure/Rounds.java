package io.sealift.benchmark.measure;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs cases in turns. Every round runs each case once, so that a disturbance of the machine
 * affects all cases. Every second round runs in reverse order, so that a case does not always
 * follow the same other case. A case that fails is not run again, and the result says so.
 */
public final class Rounds {
  private final int rounds;
  private final Duration warmUpLimit;
  private final long lateNanos;
  private final Consumer<String> progress;

  /**
   * Creates a run with this number of rounds. Each case warms up before the first round.
   *
   * @param warmUpLimit after this time, a case starts no further warm-up
   * @param budget after this time from now, each case gets only one warm-up and one round
   */
  public Rounds(int rounds, Duration warmUpLimit, Duration budget, Consumer<String> progress) {
    this.lateNanos = System.nanoTime() + budget.toNanos();
    this.warmUpLimit = warmUpLimit;
    this.rounds = rounds;
    this.progress = progress;
  }

  /**
   * Measures the cases and closes them.
   *
   * @param memory touches memory before each run, if present
   */
  public List<Outcome> measure(List<Case> cases, long bytes, Optional<FirstTouch> memory)
      throws InterruptedException {
    Map<Case, List<Sample>> samples = new LinkedHashMap<>();
    Map<Case, String> failures = new LinkedHashMap<>();
    cases.forEach(each -> samples.put(each, new ArrayList<>()));
    for (Case each : cases) {
      long end = System.nanoTime() + warmUpLimit.toNanos();
      for (int run = 0;
          run < each.warmUps
              && !failures.containsKey(each)
              && (run == 0 || (System.nanoTime() - end < 0 && !isLate()));
          run++) {
        warmUp(each, failures);
      }
    }
    for (int round = 1; round <= rounds && (round == 1 || !isLate()); round++) {
      for (Case each : order(cases, round)) {
        if (!failures.containsKey(each)) {
          run(each, "round " + round, memory, failures)
              .ifPresent(samples.getOrDefault(each, new ArrayList<>())::add);
        }
      }
    }
    List<Outcome> outcomes = new ArrayList<>();
    for (Case each : cases) {
      close(each, failures);
      List<Sample> taken = samples.getOrDefault(each, List.of());
      outcomes.add(
          failures.containsKey(each) || taken.isEmpty()
              ? new Outcome.NotMeasured(each.name(), failures.getOrDefault(each, "no rounds"))
              : new Series(each.name(), each.bytes.orElse(bytes), taken));
    }
    return outcomes;
  }

  private boolean isLate() {
    return System.nanoTime() - lateNanos >= 0;
  }

  private static List<Case> order(List<Case> cases, int round) {
    List<Case> order = new ArrayList<>(cases);
    order.removeIf(each -> (round - 1) % each.interval != 0);
    if (round % 2 == 0) {
      Collections.reverse(order);
    }
    return order;
  }

  private void warmUp(Case each, Map<Case, String> failures) throws InterruptedException {
    progress.accept("%s, warm-up".formatted(each.name()));
    try {
      each.warmUp.run();
    } catch (IOException e) {
      failures.put(each, "failed: " + e.getMessage());
    }
  }

  private Optional<Sample> run(
      Case each, String round, Optional<FirstTouch> memory, Map<Case, String> failures)
      throws InterruptedException {
    progress.accept("%s, %s".formatted(each.name(), round));
    try {
      if (memory.isPresent() && each.writesImage) {
        memory.get().touch();
      }
      return Optional.of(each.work.run());
    } catch (IOException e) {
      failures.put(each, "failed: " + e.getMessage());
      return Optional.empty();
    }
  }

  private static void close(Case each, Map<Case, String> failures) {
    try {
      each.cleanUp.close();
    } catch (IOException e) {
      failures.putIfAbsent(each, "failed at its end: " + e.getMessage());
    }
  }
}
