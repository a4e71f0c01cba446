package io.sealift.coordinator.account;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.regex.Pattern;

/** Parses the timestamp of a signed request. Accepts only the form {@code 2026-01-31T12:00:00Z}. */
public final class SignatureDateParser {
  public static final String FORMAT_HINT = "must be a time in UTC like 2026-01-31T12:00:00Z";

  private static final Pattern PATTERN =
      Pattern.compile("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\dZ");

  private SignatureDateParser() {}

  /** Returns the instant, or empty if the text has another format. */
  public static Optional<Instant> parse(String text) {
    if (!PATTERN.matcher(text).matches()) {
      return Optional.empty();
    }
    try {
      return Optional.of(Instant.parse(text));
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }
}
