package io.sealift.benchmark.measure;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;

/** The results of a group, and the ratios between them that have goals. */
public final class ResultGroupBuilder {
  private final List<Outcome> outcomes;
  private final List<Requirement> requirements = new ArrayList<>();
  private final List<Requirement> inapplicable = new ArrayList<>();

  public ResultGroupBuilder(List<Outcome> outcomes) {
    this.outcomes = new ArrayList<>(outcomes);
  }

  /** Adds the elapsed time of a case, divided by that of another one. */
  public void toTime(String name, String other, Optional<Double> max) {
    divide(name, other, SampleSeries::median, "x the time", max);
  }

  /** Adds the elapsed time of a case, divided by a calculated time with the name {@code other}. */
  public void toSeconds(String name, String other, double seconds, double max) {
    series(name)
        .ifPresent(all -> add(name + " / " + other, all.median() / seconds, "x the time", max));
  }

  /** Adds the processor time of a case, divided by that of another one. */
  public void toProcessorTime(String name, String other, double max) {
    divide(name, other, SampleSeries::cpuSeconds, "x the processor time", Optional.of(max));
  }

  /** Adds the traffic of a case, divided by that of another one with the same disk. */
  public void toTraffic(String name, String other, double max) {
    divide(name, other, SampleSeries::sentShare, "x the traffic", Optional.of(max));
  }

  /** Adds the processor time of a case, divided by a lower bound in seconds per GiB. */
  public void toFloor(String name, double floor, double max) {
    series(name).ifPresent(all -> addToFloor(name, all.cpuSecondsPerGib() / floor, max));
  }

  /**
   * Adds the CPU time of a case, less that of the case {@code fixed} with only the fixed costs,
   * divided by a lower bound in seconds per GiB.
   */
  public void toFloor(String name, String fixed, double floor, double max) {
    Optional<SampleSeries> all = series(name);
    Optional<SampleSeries> start = series(fixed);
    if (all.isPresent() && start.isPresent()) {
      double share = 1 - start.get().cpuSeconds() / all.get().cpuSeconds();
      addToFloor(name, share * all.get().cpuSecondsPerGib() / floor, max);
    }
  }

  private void addToFloor(String name, double ratio, double max) {
    add(name + " / floor", ratio, "x the processor time", max);
  }

  private void divide(
      String name,
      String other,
      ToDoubleFunction<SampleSeries> value,
      String unit,
      Optional<Double> max) {
    series(name)
        .flatMap(ours ->
            series(other).map(theirs -> value.applyAsDouble(ours) / value.applyAsDouble(theirs)))
        .ifPresent(ratio -> add(name + " / " + other, ratio, unit, max));
  }

  /** Adds a value without a goal. */
  public void add(String name, double value, String unit) {
    outcomes.add(new Outcome.Value(name, value, unit));
  }

  /** Adds a value with an upper limit. */
  public void add(String name, double value, String unit, double max) {
    add(name, value, unit, Optional.of(max));
  }

  private void add(String name, double value, String unit, Optional<Double> max) {
    add(name, value, unit);
    max.ifPresent(limit -> require(new Requirement.Limit(name, true, limit)));
  }

  public void require(Requirement requirement) {
    requirements.add(requirement);
  }

  /**
   * Returns these results, with their goals marked as not checked unless they apply to this run.
   */
  public ResultGroupBuilder judgedIf(boolean goalsApply) {
    if (goalsApply) {
      return this;
    }
    ResultGroupBuilder unjudged = new ResultGroupBuilder(outcomes);
    unjudged.inapplicable.addAll(requirements);
    return unjudged;
  }

  /** Reports the group, unless it has no cases. */
  public void report(String title, Consumer<ResultGroup> done) {
    if (!outcomes.isEmpty()) {
      done.accept(new ResultGroup(title, outcomes, requirements, inapplicable));
    }
  }

  private Optional<SampleSeries> series(String name) {
    return SampleSeries.find(outcomes, name);
  }
}
