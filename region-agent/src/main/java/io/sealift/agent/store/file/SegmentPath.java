package io.sealift.agent.store.file;

import io.sealift.copy.AttemptId;
import io.sealift.protocol.SegmentFileName;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names of segment files: eight digits of the segment number, the attempt's id, and {@code .seg}.
 * Until the file is durable, {@code .part} follows.
 */
final class SegmentPath {
  private static final String PART = ".part";
  private static final Pattern FORM =
      Pattern.compile("(\\d{8})-(a-[a-z0-9]{1,32})\\.seg(\\.part)?");

  private SegmentPath() {}

  static String of(SegmentFileName file) {
    return "%08d-%s.seg".formatted(file.segment(), file.attempt());
  }

  static Path partOf(Path complete) {
    return complete.resolveSibling(complete.getFileName() + PART);
  }

  /** Whether this is a segment file, complete or not. */
  static boolean isOfAttempt(Path file) {
    return FORM.matcher(file.getFileName().toString()).matches();
  }

  /** Empty unless this is a complete segment file. */
  static Optional<SegmentFileName> parse(Path file) {
    Matcher matcher = FORM.matcher(file.getFileName().toString());
    return matcher.matches() && matcher.group(3) == null
        ? Optional.of(
            new SegmentFileName(
                Integer.parseInt(matcher.group(1)), new AttemptId(matcher.group(2))))
        : Optional.empty();
  }
}
