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
 * The head of an HTTP/1.1 response. Parsing is strict: either a content length or chunks, no
 * folding, no repeated field.
 *
 * @param contentLength in bytes, or {@link #CHUNKED}
 * @param fields by their names in lower case
 */
public record ResponseHead(int status, long contentLength, Map<String, String> fields) {
  public static final long CHUNKED = -1;
  static final int MAX_BYTES = 8 << 10;

  private static final Pattern STATUS = Pattern.compile("HTTP/1\\.1 (\\d{3})( [\\x20-\\x7e]*)?");
  private static final Pattern FIELD = Pattern.compile("([A-Za-z0-9-]{1,64}):([\\t\\x20-\\x7e]*+)");
  private static final Pattern LENGTH = Pattern.compile("\\d{1,18}");

  public ResponseHead {
    fields = Map.copyOf(fields);
  }

  /** The value of a field, or the empty string. */
  public String field(String name) {
    return fields.getOrDefault(name.toLowerCase(Locale.ROOT), "");
  }

  /**
   * Parses a head from the bytes that have arrived: 0 to the buffer's position. If the head is
   * complete, the buffer then contains the bytes after it. If it is not, the buffer can receive
   * more bytes.
   */
  static Optional<ResponseHead> parse(
      ByteBuffer arrived, Function<String, FailureException> complaint) throws FailureException {
    String text =
        new String(
            arrived.array(),
            arrived.arrayOffset(),
            arrived.position(),
            StandardCharsets.ISO_8859_1);
    int end = text.indexOf("\r\n\r\n");
    if (end < 0) {
      if (!arrived.hasRemaining()) {
        throw complaint.apply("its answer's head is too long");
      }
      return Optional.empty();
    }
    arrived.limit(arrived.position()).position(end + 4);
    String[] lines = text.substring(0, end).split("\r\n", -1);
    Matcher status = STATUS.matcher(lines[0]);
    if (!status.matches()) {
      throw complaint.apply("its answer is not HTTP/1.1");
    }
    Map<String, String> fields = fields(lines, complaint);
    String length = fields.getOrDefault("content-length", "");
    boolean chunked =
        "chunked".equalsIgnoreCase(fields.get("transfer-encoding"))
            && !fields.containsKey("content-length");
    if (!chunked
        && (!LENGTH.matcher(length).matches() || fields.containsKey("transfer-encoding"))) {
      throw complaint.apply("its answer has no content length");
    }
    return Optional.of(
        new ResponseHead(
            Integer.parseInt(status.group(1)), chunked ? CHUNKED : Long.parseLong(length), fields));
  }

  private static Map<String, String> fields(
      String[] lines, Function<String, FailureException> complaint) throws FailureException {
    Map<String, String> fields = new HashMap<>();
    for (int i = 1; i < lines.length; i++) {
      Matcher field = FIELD.matcher(lines[i]);
      if (!field.matches()
          || fields.put(field.group(1).toLowerCase(Locale.ROOT), field.group(2).strip()) != null) {
        throw complaint.apply("its answer's head is malformed");
      }
    }
    return fields;
  }
}
