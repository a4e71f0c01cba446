package io.sealift.model.release;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A Sealift release number, such as {@code 0.1.0} or {@code 0.2.0-rc1}. Its text is safe to print.
 */
public record ReleaseNumber(@JsonValue String text) {
  private static final Pattern PATTERN =
      Pattern.compile("[0-9]{1,6}(\\.[0-9]{1,6}){2}(-[A-Za-z0-9.]{1,20})?");

  @JsonCreator
  public ReleaseNumber {
    if (!PATTERN.matcher(text).matches()) {
      throw new IllegalArgumentException("must be the number of a release, as 0.1.0");
    }
  }

  /** Parses a release number. Empty if the text has another form. */
  public static Optional<ReleaseNumber> parse(String text) {
    return PATTERN.matcher(text).matches()
        ? Optional.of(new ReleaseNumber(text))
        : Optional.empty();
  }

  /**
   * Whether this release is newer by major, minor and patch number. A suffix such as {@code -rc1}
   * is ignored, because a release candidate has the same data formats as its final release.
   */
  public boolean isNewerThan(ReleaseNumber other) {
    return Arrays.compare(numbers(), other.numbers()) > 0;
  }

  private int[] numbers() {
    return Arrays.stream(text.split("[.-]", 4)).limit(3).mapToInt(Integer::parseInt).toArray();
  }

  @Override
  public String toString() {
    return text;
  }
}
