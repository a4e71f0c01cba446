package io.sealift.cli.terminal;

import io.sealift.model.RegionId;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.JobJson;
import io.sealift.protocol.api.OpenEnum;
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
  private static String summary(List<RegionProgress> all) {
    long done = all.stream().filter(each -> each.stage == Stage.DONE).count();
    StringBuilder text = new StringBuilder("%d of %d regions".formatted(done, all.size()));
    for (Stage stage : EnumSet.complementOf(EnumSet.of(Stage.DONE))) {
      List<RegionProgress> some = all.stream().filter(each -> each.stage == stage).toList();
      if (!some.isEmpty()) {
        text.append(", ")
            .append(
                all.size() - done > ShortList.MOST_NAMED
                    ? String.valueOf(some.size())
                    : ShortList.of(some.stream().map(RegionProgress::region).toList()));
        text.append(' ').append(DisplayText.constant(stage.name()));
        if (stage == Stage.COPYING) {
          text.append(
              " (%d %%)"
                  .formatted(some.stream().mapToInt(RegionProgress::percent).sum() / some.size()));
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
            .map(
                target ->
                    of(
                        target.region(),
                        target.state(),
                        target.waitingReason().isPresent(),
                        target.progress()))
            .toList());
  }

  // Images and targets use the same names for these states.
  private static RegionProgress of(
      RegionId region, OpenEnum<?> state, boolean isBlocked, int percent) {
    Stage stage =
        switch (state.text()) {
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
      List<VersionCopy> copies, CommandHintFormatter program) {
    Map<String, List<RegionId>> regions = new LinkedHashMap<>();
    for (VersionCopy copy : copies) {
      // Without the region's own name, the same cause at many sites makes one line.
      String ownName = "\\bregion " + copy.region() + "(?![\\w-])";
      copy.reason()
          .map(
              reason ->
                  ShortList.isLong(copies) ? reason.replaceAll(ownName, "the region") : reason)
          .map(reason -> program.appendRemedy(reason, copy.remedy()))
          .ifPresent(
              text -> regions.computeIfAbsent(text, any -> new ArrayList<>()).add(copy.region()));
    }
    return regions;
  }
}
