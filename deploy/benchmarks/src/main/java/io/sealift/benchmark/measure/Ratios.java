package io.sealift.benchmark.measure;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The results of a group, and the ratios between them that have goals. */
public final class Ratios {
  private final List<Outcome> outcomes;
  private final List<Requirement> requirements = new ArrayList<>();

  public Ratios(List<Outcome> outcomes) {
    this.outcomes = new ArrayList<>(outcomes);
  }

  /** Adds the processor time of a case, divided by its floor, if both were measured. */
  public void toFloor(String name, Optional<Double> floor, Optional<Double> most) {
    divide(name, series(name).map(Series::cpuSecondsPerGib), floor, most);
  }

  /**
   * Like the other {@code toFloor}, but first subtracts the processor time of a case that has only
   * the fixed costs.
   */
  public void toFloor(String name, String fixed, Optional<Double> floor, Optional<Double> most) {
    Optional<Double> cpu =
        series(name)
            .flatMap(
                all ->
                    series(fixed)
                        .map(
                            less ->
                                all.cpuSecondsPerGib()
                                    * (1 - less.cpuSeconds() / all.cpuSeconds())));
    divide(name, cpu, floor, most);
  }

  private void divide(
      String name, Optional<Double> cpu, Optional<Double> floor, Optional<Double> most) {
    cpu.flatMap(used -> floor.map(least -> used / least))
        .ifPresent(ratio -> add(name + " / floor", ratio, "x the processor time", most));
  }

  /** Adds the elapsed time of a case, divided by that of another one. */
  public void toTime(String name, String other, Optional<Double> most) {
    series(name)
        .flatMap(ours -> series(other).map(theirs -> ours.median() / theirs.median()))
        .ifPresent(ratio -> add(name + " / " + other, ratio, "x the time", most));
  }

  public void add(String name, double value, String unit) {
    outcomes.add(new Outcome.Value(name, value, unit));
  }

  /** Adds a value with an upper limit. */
  public void add(String name, double value, String unit, double most) {
    add(name, value, unit, Optional.of(most));
  }

  private void add(String name, double value, String unit, Optional<Double> most) {
    add(name, value, unit);
    most.ifPresent(limit -> requirements.add(new Requirement.Limit(name, true, limit)));
  }

  public void require(List<Requirement> more) {
    requirements.addAll(more);
  }

  /** Reports the group, unless it has no cases. */
  public void report(String title, Consumer<Group> done) {
    if (!outcomes.isEmpty()) {
      done.accept(new Group(title, outcomes, requirements));
    }
  }

  private Optional<Series> series(String name) {
    return Series.find(outcomes, name);
  }
}
