package io.sealift.cli.terminal;

import io.sealift.model.RegionId;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.JobJson;
import io.sealift.protocol.api.VersionJson;
import io.sealift.protocol.api.VersionJson.VersionCopy;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The progress of one region among many, which share one line. */
public record RegionProgress(RegionId region, Stage stage, int percent) {
  /** The stages that the line counts. */
  public enum Stage {
    DONE,
    COPYING,
    WAITING,
    FAILED,
    CANCELLED
  }

  /**
   * Returns a text such as {@code 16 of 30 regions, 8 copying (40 %), 6 waiting}. It names the last
   * few regions.
   */
  private static String summary(List<RegionProgress> regions) {
    long doneCount = regions.stream().filter(progress -> progress.stage == Stage.DONE).count();
    StringBuilder text = new StringBuilder("%d of %d regions".formatted(doneCount, regions.size()));
    for (Stage stage : EnumSet.complementOf(EnumSet.of(Stage.DONE))) {
      List<RegionProgress> inStage =
          regions.stream().filter(progress -> progress.stage == stage).toList();
      if (!inStage.isEmpty()) {
        text.append(", ")
            .append(
                regions.size() - doneCount > ShortList.MAX_LISTED
                    ? String.valueOf(inStage.size())
                    : ShortList.of(inStage.stream().map(RegionProgress::region).toList()));
        text.append(' ').append(DisplayText.constant(stage.name()));
        if (stage == Stage.COPYING) {
          text.append(
              " (%d %%)"
                  .formatted(
                      inStage.stream().mapToInt(RegionProgress::percent).sum() / inStage.size()));
        }
      }
    }
    return text.toString();
  }

  public static String summary(VersionJson version) {
    return summary(
        version.regions().stream()
            .map(
                copy -> of(copy.region(), copy.state(), copy.reason().isPresent(), copy.progress()))
            .toList());
  }

  public static String summary(JobJson job) {
    return summary(
        job.targets().stream()
            .map(target ->
                of(
                    target.region(),
                    target.state(),
                    target.waitingReason().isPresent(),
                    target.progress()))
            .toList());
  }

  // Images and targets use the same names for these states.
  private static RegionProgress of(RegionId region, Enum<?> state, boolean isBlocked, int percent) {
    Stage stage =
        switch (state.name()) {
          case "AVAILABLE" -> Stage.DONE;
          case "CREATING", "COMMITTING" -> isBlocked ? Stage.WAITING : Stage.COPYING;
          case "CREATE_FAILED" -> Stage.FAILED;
          case "CANCELLED" -> Stage.CANCELLED;
          default -> Stage.WAITING;
        };
    return new RegionProgress(region, stage, percent);
  }

  /**
   * Groups the regions by the reason and remedy of their copies. Leaves out copies without a
   * reason.
   */
  public static Map<String, List<RegionId>> byReason(
      List<VersionCopy> copies, CommandHintFormatter hints) {
    Map<String, List<RegionId>> regions = new LinkedHashMap<>();
    for (VersionCopy copy : copies) {
      // Without the region's own name, the same cause at many sites makes one line.
      String regionPattern = "\\bregion " + copy.region() + "(?![\\w-])";
      copy.reason()
          .map(reason ->
              ShortList.isLong(copies) ? reason.replaceAll(regionPattern, "the region") : reason)
          .map(reason -> hints.appendRemedy(reason, copy.remedy()))
          .ifPresent(
              text -> regions.computeIfAbsent(text, key -> new ArrayList<>()).add(copy.region()));
    }
    return regions;
  }
}
