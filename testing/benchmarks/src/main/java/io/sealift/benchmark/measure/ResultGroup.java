package io.sealift.benchmark.measure;

import java.io.IOException;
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

  /** Whether a run has checked at least one goal, has missed none, and has no failed case. */
  public static boolean isSuccess(List<ResultGroup> groups) {
    return groups.stream().anyMatch(group -> !group.judgements().isEmpty())
        && groups.stream().allMatch(ResultGroup::isMet)
        && notMeasured(groups).stream().noneMatch(Outcome.NotMeasured::hasFailed);
  }

  /** Returns the last line of a run, which counts its goals, and the cases without a result. */
  public static String summary(List<ResultGroup> groups) {
    List<Requirement.Judgement> checked =
        groups.stream().flatMap(group -> group.judgements().stream()).toList();
    long met = checked.stream().filter(Requirement.Judgement::met).count();
    int all =
        groups.stream()
            .mapToInt(group -> group.requirements.size() + group.inapplicable.size())
            .sum();
    String goals =
        checked.isEmpty()
            ? "no goal was checked"
            : "goals: %d met, %d missed, %d not checked"
                .formatted(met, checked.size() - met, all - checked.size());
    List<Outcome.NotMeasured> cases = notMeasured(groups);
    long failed = cases.stream().filter(Outcome.NotMeasured::hasFailed).count();
    return cases.isEmpty()
        ? goals
        : "%s; cases: %d failed, %d skipped".formatted(goals, failed, cases.size() - failed);
  }

  private static List<Outcome.NotMeasured> notMeasured(List<ResultGroup> groups) {
    return groups.stream()
        .flatMap(group -> group.outcomes.stream())
        .filter(Outcome.NotMeasured.class::isInstance)
        .map(Outcome.NotMeasured.class::cast)
        .toList();
  }

  /** A group that has ended with this error. */
  public static ResultGroup failed(String title, IOException failure) {
    return new ResultGroup(
        title, List.of(new Outcome.NotMeasured("all cases", failure)), List.of());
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
