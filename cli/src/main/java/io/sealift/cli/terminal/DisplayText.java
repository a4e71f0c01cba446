package io.sealift.cli.terminal;

import io.sealift.client.report.QuantityFormat;
import io.sealift.model.FailureCode;
import io.sealift.protocol.api.JobJson;
import io.sealift.protocol.api.OpenEnum;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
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

  public static String constant(OpenEnum<?> constant) {
    return constant(constant.text());
  }

  /**
   * Returns a job's display state. The API calls paused and waiting jobs running, which would
   * mislead users.
   */
  public static String state(JobJson job) {
    if (job.targets().stream()
        .flatMap(target -> target.waitingReason().stream())
        .anyMatch(reason -> reason.code().is(FailureCode.NO_DATA))) {
      return "waiting";
    }
    return job.paused().orElse(false) ? "paused" : constant(job.state());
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
