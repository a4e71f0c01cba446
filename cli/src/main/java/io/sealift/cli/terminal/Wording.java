package io.sealift.cli.terminal;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.client.report.Amounts;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** The words for people in place of the API's names of fields and states. */
public final class Wording {
  private static final Map<String, String> LABELS =
      Map.of(
          "bytesTotal", "Size",
          "bytesDone", "Copied",
          "bytesTransferred", "Sent",
          "bytesPerSecond", "Rate",
          "maxBytesPerSecond", "Rate limit",
          "etaSeconds", "Time left",
          "waitingReason", "Waits for",
          "sizeBytes", "Disk size",
          "storedBytes", "Stored");

  private static final Map<String, String> CONSTANTS =
      Map.of(
          "PREFLIGHT", "checking",
          "COMMITTING", "finishing",
          "CREATE_FAILED", "failed",
          "PENDING_DELETION", "deletion scheduled",
          "VERBATIM", "default key",
          "RESEALED", "re-encrypted");

  private Wording() {}

  /** The words for a constant, with the note after it: {@code checking} for {@code PREFLIGHT}. */
  public static String constant(String name) {
    int end = name.indexOf(' ');
    String note = end < 0 ? "" : name.substring(end);
    String constant = name.substring(0, name.length() - note.length());
    String words = constant.toLowerCase(Locale.ROOT).replace('_', ' ');
    return CONSTANTS.getOrDefault(constant, words) + note;
  }

  /** The label of a field: {@code Created} for {@code createdAt}. */
  static String label(String field) {
    String known = LABELS.get(field);
    if (known != null) {
      return known;
    }
    String words =
        field
            .replaceAll("(At|Bytes|Seconds)$", "")
            .replaceAll("([a-z0-9])([A-Z])", "$1 $2")
            .toLowerCase(Locale.ROOT);
    return words.isEmpty()
        ? field
        : words.substring(0, 1).toUpperCase(Locale.ROOT) + words.substring(1);
  }

  /** Says how a paused job continues. */
  public static String paused(String jobId) {
    return "paused; to continue: sealift job resume " + jobId;
  }

  /** What a version waits for in one region, or why it cannot be used there. */
  public static String reason(JsonNode copy) {
    return copy.path("paused").asBoolean()
        ? paused(copy.path("jobId").asText())
        : copy.path("reason").asText();
  }

  /** The scope of an access key, as {@code pull web in south}. A missing one is {@code all}. */
  public static String scope(JsonNode scope) {
    return scope.isMissingNode()
        ? "all"
        : constant(scope.path("allow").asText())
            + joined(" ", scope.path("images"))
            + joined(" in ", scope.path("regions"));
  }

  private static String joined(String prefix, JsonNode words) {
    return words.isEmpty()
        ? ""
        : words.valueStream().map(JsonNode::asText).collect(Collectors.joining(", ", prefix, ""));
  }

  /** The end of an access key, as {@code in 89 d 23 h} or {@code expired}. */
  public static String expiry(JsonNode time, Instant now) {
    long left = Duration.between(now, Instant.parse(time.asText())).toSeconds();
    return left > 0 ? "in " + Amounts.duration(left) : "expired";
  }
}
