package io.sealift.benchmark.measure;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs cases in turns. Every round runs each case once, so that a disturbance of the machine
 * affects all cases. Every second round runs in reverse order, so that a case does not always
 * follow the same other case. A case that fails is not run again, and the result says so.
 */
public final class InterleavedRunner {
  private final int rounds;
  private final Duration warmUpLimit;
  private final long lateNanos;
  private final Consumer<String> progress;

  /**
   * Creates a run with this number of rounds. Each case warms up before the first round.
   *
   * @param warmUpLimit after this time, a case starts no further warm-up; zero means none at all
   * @param budget after this time from now, each case gets only one warm-up and one round
   */
  public InterleavedRunner(
      int rounds, Duration warmUpLimit, Duration budget, Consumer<String> progress) {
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
  public List<Outcome> measure(List<Case> cases, long bytes, Optional<MemoryPrefaulter> memory)
      throws InterruptedException {
    List<CaseResults> all = cases.stream().map(CaseResults::new).toList();
    for (CaseResults each : all) {
      warmUp(each);
    }
    for (int round = 1; round <= rounds && (round == 1 || !isLate()); round++) {
      for (CaseResults each : order(all, round)) {
        each.attempt("round " + round, () -> each.measure(memory));
      }
    }
    return all.stream().map(each -> each.end(bytes)).toList();
  }

  private boolean isLate() {
    return System.nanoTime() - lateNanos >= 0;
  }

  private static List<CaseResults> order(List<CaseResults> all, int round) {
    List<CaseResults> order = new ArrayList<>(all);
    order.removeIf(each -> (round - 1) % each.of.interval != 0);
    if (round % 2 == 0) {
      Collections.reverse(order);
    }
    return order;
  }

  private void warmUp(CaseResults each) throws InterruptedException {
    if (warmUpLimit.isZero()) {
      return;
    }
    long end = System.nanoTime() + warmUpLimit.toNanos();
    for (int run = 0;
        run < each.of.warmUps && (run == 0 || (System.nanoTime() - end < 0 && !isLate()));
        run++) {
      each.attempt("warm-up", each.of.warmUp);
    }
  }

  /** The results of one case so far. */
  private final class CaseResults {
    private final Case of;
    private final List<Sample> samples = new ArrayList<>();
    private Optional<IOException> failure = Optional.empty();

    CaseResults(Case of) {
      this.of = of;
    }

    void attempt(String name, Case.Step step) throws InterruptedException {
      if (failure.isEmpty()) {
        progress.accept("%s, %s".formatted(of.name, name));
        try {
          step.run();
        } catch (IOException e) {
          failure = Optional.of(e);
        }
      }
    }

    void measure(Optional<MemoryPrefaulter> memory) throws IOException, InterruptedException {
      if (memory.isPresent() && of.writesImage) {
        memory.get().touch();
      }
      samples.add(of.work.run());
    }

    Outcome end(long groupBytes) {
      try {
        of.cleanUp.close();
      } catch (IOException e) {
        failure = failure.or(() -> Optional.of(e));
      }
      if (failure.isPresent()) {
        return new Outcome.NotMeasured(of.name, failure.get());
      }
      return samples.isEmpty()
          ? new Outcome.NotMeasured(of.name, "no rounds")
          : new SampleSeries(of.name, of.bytes.orElse(groupBytes), samples);
    }
  }
}
