package io.sealift.benchmark;

import io.sealift.benchmark.limit.Floor;
import io.sealift.benchmark.measure.Group;
import io.sealift.benchmark.measure.Outcome;
import io.sealift.benchmark.measure.Requirement;
import io.sealift.benchmark.measure.Series;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The results of a group, and the ratios between them that have goals. */
final class Ratios {
  private final List<Outcome> outcomes;
  private final List<Outcome> limits;
  private final List<Requirement> requirements = new ArrayList<>();

  Ratios(List<Outcome> outcomes, List<Outcome> limits) {
    this.outcomes = new ArrayList<>(outcomes);
    this.limits = limits;
  }

  /** Adds the processor time of a case, divided by its floor. */
  void toFloor(String name, Floor floor, Optional<Double> most) {
    toFloor(name, series(name).map(Series::cpuSecondsPerGib), floor, most);
  }

  /**
   * Like the other {@code toFloor}, but first subtracts the processor time of a case that has only
   * the fixed costs.
   */
  void toFloor(String name, String fixed, Floor floor, Optional<Double> most) {
    Optional<Double> cpu =
        series(name)
            .flatMap(
                all ->
                    series(fixed)
                        .map(
                            less ->
                                all.cpuSecondsPerGib()
                                    * (1 - less.cpuSeconds() / all.cpuSeconds())));
    toFloor(name, cpu, floor, most);
  }

  private void toFloor(String name, Optional<Double> cpu, Floor floor, Optional<Double> most) {
    cpu.flatMap(used -> floor.in(limits).map(least -> used / least))
        .ifPresent(ratio -> add(name + " / floor", ratio, "x the processor time", most));
  }

  /** Adds the elapsed time of a case, divided by that of another one. */
  void toTime(String name, String other, Optional<Double> most) {
    series(name)
        .flatMap(ours -> series(other).map(theirs -> ours.median() / theirs.median()))
        .ifPresent(ratio -> add(name + " / " + other, ratio, "x the time", most));
  }

  void add(String name, double value, String unit) {
    outcomes.add(new Outcome.Value(name, value, unit));
  }

  /** Adds a value with an upper limit. */
  void add(String name, double value, String unit, double most) {
    add(name, value, unit, Optional.of(most));
  }

  private void add(String name, double value, String unit, Optional<Double> most) {
    add(name, value, unit);
    most.ifPresent(limit -> requirements.add(new Requirement.Limit(name, true, limit)));
  }

  void require(List<Requirement> more) {
    requirements.addAll(more);
  }

  /** Reports the group, unless it has no cases. */
  void report(String title, Consumer<Group> done) {
    if (!outcomes.isEmpty()) {
      done.accept(new Group(title, outcomes, requirements));
    }
  }

  private Optional<Series> series(String name) {
    return Series.find(outcomes, name);
  }
}
