package io.sealift.benchmark.measure;

import java.util.List;
import java.util.Optional;

/**
 * Cases that were measured in turns, under the same conditions.
 *
 * @param title the image, its size and its place
 */
public record ResultGroup(String title, List<Outcome> outcomes, List<Requirement> requirements) {
  public ResultGroup {
    outcomes = List.copyOf(outcomes);
    requirements = List.copyOf(requirements);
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
