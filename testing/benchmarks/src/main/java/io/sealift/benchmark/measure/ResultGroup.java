package io.sealift.benchmark.measure;

import java.util.List;
import java.util.Optional;

/**
 * Cases that were measured in turns, under the same conditions.
 *
 * @param title the image, its size and its place
 * @param inapplicable the goals that do not apply to this size or place
 */
public record ResultGroup(
    String title,
    List<Outcome> outcomes,
    List<Requirement> requirements,
    List<Requirement> inapplicable) {
  public ResultGroup {
    outcomes = List.copyOf(outcomes);
    requirements = List.copyOf(requirements);
    inapplicable = List.copyOf(inapplicable);
  }

  public ResultGroup(String title, List<Outcome> outcomes, List<Requirement> requirements) {
    this(title, outcomes, requirements, List.of());
  }

  /** Returns the last line of a run, which counts the met, missed and unchecked goals. */
  public static String summary(List<ResultGroup> groups) {
    List<Requirement.Judgement> checked =
        groups.stream().flatMap(group -> group.judgements().stream()).toList();
    long met = checked.stream().filter(Requirement.Judgement::met).count();
    int all =
        groups.stream()
            .mapToInt(group -> group.requirements.size() + group.inapplicable.size())
            .sum();
    return checked.isEmpty()
        ? "no goal was checked"
        : "goals: %d met, %d missed, %d not checked"
            .formatted(met, checked.size() - met, all - checked.size());
  }

  /** A group of which no case could run, for this reason. */
  public static ResultGroup skipped(String title, String reason) {
    return new ResultGroup(title, List.of(new Outcome.NotMeasured("all cases", reason)), List.of());
  }

  public List<Requirement.Judgement> judgements() {
    return requirements.stream()
        .map(requirement -> requirement.judge(outcomes))
        .flatMap(Optional::stream)
        .toList();
  }

  public boolean isMet() {
    return judgements().stream().allMatch(Requirement.Judgement::met);
  }
}
