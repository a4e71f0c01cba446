package io.sealift.coordinator.query;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A case-insensitive substring search. Leading and trailing spaces in the search term are ignored.
 */
public record TextSearch(@JsonValue String part) {
  @JsonCreator
  public TextSearch {
    part = part.strip().toLowerCase(Locale.ROOT);
  }

  /** Matches a digest by prefix only, because a few hexadecimal digits occur in most digests. */
  boolean matchesDigest(Supplier<Optional<String>> digest) {
    return part.contains("1-") && digest.get().filter(text -> text.startsWith(part)).isPresent();
  }

  boolean matches(String text) {
    return text.toLowerCase(Locale.ROOT).contains(part);
  }
}
