package io.sealift.net.http;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A part of a file, as in the header {@code Range} of RFC 9110.
 *
 * @param first the first byte, from 0
 * @param end the byte after the last one
 */
public record ByteRange(long first, long end) {
  private static final Pattern PATTERN = Pattern.compile("bytes=(\\d{1,18})-(\\d{1,18})");

  public ByteRange {
    if (first < 0 || end <= first) {
      throw new IllegalArgumentException("no bytes from %d to %d".formatted(first, end));
    }
  }

  /** Reads {@code bytes=<first>-<last>}. Empty if the header has another form. */
  public static Optional<ByteRange> parse(String header) {
    Matcher matcher = PATTERN.matcher(header);
    if (!matcher.matches()) {
      return Optional.empty();
    }
    long first = Long.parseLong(matcher.group(1));
    long last = Long.parseLong(matcher.group(2));
    return last < first ? Optional.empty() : Optional.of(new ByteRange(first, last + 1));
  }

  /** Merges adjacent ranges of an ascending list. */
  public static List<ByteRange> coalesce(List<ByteRange> ranges) {
    List<ByteRange> merged = new ArrayList<>();
    for (ByteRange range : ranges) {
      boolean isAdjacent = !merged.isEmpty() && merged.getLast().end == range.first;
      merged.add(
          isAdjacent ? new ByteRange(merged.remove(merged.size() - 1).first, range.end) : range);
    }
    return merged;
  }

  public long length() {
    return end - first;
  }

  /** Returns the {@code Content-Range} header for a file of this length. */
  public String contentRange(long fileLength) {
    return "bytes %d-%d/%d".formatted(first, end - 1, fileLength);
  }

  /** Returns the {@code Range} header. */
  @Override
  public String toString() {
    return "bytes=%d-%d".formatted(first, end - 1);
  }
}
