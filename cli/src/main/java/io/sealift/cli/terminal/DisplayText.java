package io.sealift.cli.terminal;

import io.sealift.client.report.QuantityFormat;
import io.sealift.protocol.api.JobJson;
import io.sealift.protocol.api.TargetJson;
import io.sealift.protocol.api.TargetStateName;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Converts the API's enum constants and other values to text for the terminal. */
public final class DisplayText {
  private static final Map<String, String> DISPLAY_NAMES =
      Map.of(
          "PREFLIGHT", "checking",
          "COMMITTING", "finishing",
          "CREATE_FAILED", "failed",
          "PENDING_DELETION", "deletion scheduled");

  private DisplayText() {}

  /**
   * Converts an enum constant's name to display text, such as {@code PREFLIGHT} to {@code
   * checking}. Any text after the first space is kept unchanged.
   */
  public static String constant(String name) {
    int end = name.indexOf(' ');
    String suffix = end < 0 ? "" : name.substring(end);
    String constant = name.substring(0, name.length() - suffix.length());
    String words = constant.toLowerCase(Locale.ROOT).replace('_', ' ');
    return DISPLAY_NAMES.getOrDefault(constant, words) + suffix;
  }

  public static String constant(Enum<?> constant) {
    return constant(constant.name());
  }

  /**
   * Returns a job's display state. The API calls paused and waiting jobs running, which would
   * mislead users.
   */
  public static String state(JobJson job) {
    List<TargetJson> open =
        job.targets().stream()
            .filter(target ->
                !EnumSet.of(
                        TargetStateName.AVAILABLE,
                        TargetStateName.CANCELLED,
                        TargetStateName.CREATE_FAILED)
                    .contains(target.state()))
            .toList();
    boolean areAllListed =
        job.group()
            .map(group -> group.regions() - group.available() <= job.targets().size())
            .orElse(true);
    if (areAllListed && !open.isEmpty() && open.stream().allMatch(DisplayText::isWaiting)) {
      return "waiting";
    }
    return job.paused() ? "paused" : constant(job.state());
  }

  /** Returns a target's display state, which is "waiting" in whichever phase it has to wait. */
  public static String state(TargetJson target) {
    return isWaiting(target) ? "waiting" : constant(target.state());
  }

  private static boolean isWaiting(TargetJson target) {
    return target.waitingReason().isPresent() && target.state() != TargetStateName.PAUSED;
  }

  /** Joins the items with commas. */
  public static String list(Collection<?> items) {
    return items.stream().map(Object::toString).collect(Collectors.joining(", "));
  }

  /** Formats the time until an access key expires, as {@code in 89 d 23 h} or {@code expired}. */
  public static String expiry(Instant time, Instant now) {
    long remainingSeconds = Duration.between(now, time).toSeconds();
    return remainingSeconds > 0 ? "in " + QuantityFormat.duration(remainingSeconds) : "expired";
  }
}
