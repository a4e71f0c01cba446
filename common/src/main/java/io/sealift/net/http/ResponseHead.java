package io.sealift.net.http;

import io.sealift.model.FailureException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The status and headers of an HTTP/1.1 response. Parsing is strict: it requires either a content
 * length or chunked encoding, and rejects folded or repeated headers.
 *
 * @param contentLength in bytes, or {@link #CHUNKED}
 * @param fields the header values, keyed by lower-case name
 */
public record ResponseHead(int status, long contentLength, Map<String, String> fields) {
  public static final long CHUNKED = -1;
  static final int MAX_BYTES = 8 << 10;

  private static final Pattern STATUS_LINE =
      Pattern.compile("HTTP/1\\.1 (\\d{3})( [\\x20-\\x7e]*)?");
  private static final Pattern HEADER_LINE =
      Pattern.compile("([A-Za-z0-9-]{1,64}):([\\t\\x20-\\x7e]*+)");
  private static final Pattern CONTENT_LENGTH = Pattern.compile("\\d{1,18}");

  public ResponseHead {
    fields = Map.copyOf(fields);
  }

  /** Returns the value of a response header, or the empty string if the header is missing. */
  public String field(String name) {
    return fields.getOrDefault(name.toLowerCase(Locale.ROOT), "");
  }

  /**
   * Parses the status line and headers from the buffer, between index 0 and its position. On
   * success, the buffer is left with the bytes that follow the headers. If the headers are
   * incomplete, returns empty, and the buffer can receive more bytes.
   *
   * @param failureFactory creates the exception for a malformed response
   */
  static Optional<ResponseHead> parse(
      ByteBuffer buffer, Function<String, FailureException> failureFactory)
      throws FailureException {
    String text =
        new String(
            buffer.array(), buffer.arrayOffset(), buffer.position(), StandardCharsets.ISO_8859_1);
    int end = text.indexOf("\r\n\r\n");
    if (end < 0) {
      if (!buffer.hasRemaining()) {
        throw failureFactory.apply("its answer's head is too long");
      }
      return Optional.empty();
    }
    buffer.limit(buffer.position()).position(end + 4);
    String[] lines = text.substring(0, end).split("\r\n", -1);
    Matcher statusLine = STATUS_LINE.matcher(lines[0]);
    if (!statusLine.matches()) {
      throw failureFactory.apply("its answer is not HTTP/1.1");
    }
    Map<String, String> fields = parseFields(lines, failureFactory);
    String length = fields.getOrDefault("content-length", "");
    boolean chunked =
        "chunked".equalsIgnoreCase(fields.get("transfer-encoding"))
            && !fields.containsKey("content-length");
    if (!chunked
        && (!CONTENT_LENGTH.matcher(length).matches() || fields.containsKey("transfer-encoding"))) {
      throw failureFactory.apply("its answer has no content length");
    }
    return Optional.of(
        new ResponseHead(
            Integer.parseInt(statusLine.group(1)),
            chunked ? CHUNKED : Long.parseLong(length),
            fields));
  }

  private static Map<String, String> parseFields(
      String[] lines, Function<String, FailureException> failureFactory) throws FailureException {
    Map<String, String> fields = new HashMap<>();
    for (int i = 1; i < lines.length; i++) {
      Matcher field = HEADER_LINE.matcher(lines[i]);
      if (!field.matches()
          || fields.put(field.group(1).toLowerCase(Locale.ROOT), field.group(2).strip()) != null) {
        throw failureFactory.apply("its answer's head is malformed");
      }
    }
    return fields;
  }
}
