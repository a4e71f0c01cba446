package io.sealift.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Optional;

/**
 * A trace and its current span. It is the value of the header {@code traceparent} of W3C Trace
 * Context, level 1 (https://www.w3.org/TR/trace-context/).
 *
 * <pre>
 * 00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01
 * version   trace id (16 bytes)         span id (8)    flags
 * </pre>
 *
 * This class always writes version 00. Only the flag <i>sampled</i> is defined, so all other flags
 * are dropped.
 *
 * @param traceId 32 lower-case hexadecimal digits, not all zero
 * @param spanId 16 lower-case hexadecimal digits, not all zero; the header's {@code parent-id}
 * @param sampled whether the caller may have recorded its part of the trace
 */
public record TraceParent(String traceId, String spanId, boolean sampled) {
  /** Name of the header, in HTTP requests and Kafka records. */
  public static final String HEADER = "traceparent";

  /** The number of fields in version 00. Later versions may have more fields after the flags. */
  private static final int FIELD_COUNT = 4;

  private static final int MAX_CHARACTERS = 512;
  private static final String VERSION = "00";
  private static final String INVALID_VERSION = "ff";
  private static final String INVALID_TRACE_ID = "0".repeat(32);
  private static final String INVALID_SPAN_ID = "0".repeat(16);
  private static final int SAMPLED_FLAG = 1;
  private static final int HEX_RADIX = 16;

  public TraceParent {
    if (!isHexOtherThan(traceId, INVALID_TRACE_ID)) {
      throw new IllegalArgumentException(
          "trace id must be 32 lower-case hexadecimal digits, not all zero");
    }
    if (!isHexOtherThan(spanId, INVALID_SPAN_ID)) {
      throw new IllegalArgumentException(
          "span id must be 16 lower-case hexadecimal digits, not all zero");
    }
  }

  /**
   * Parses a header from an untrusted client. Empty if the header is not valid; a new trace then
   * starts. Unknown versions are read like version 00, as W3C Trace Context requires.
   */
  public static Optional<TraceParent> parse(String header) {
    if (header.length() > MAX_CHARACTERS) {
      return Optional.empty();
    }
    String[] fields = header.split("-", FIELD_COUNT + 1);
    if (fields.length < FIELD_COUNT
        || !isHexOtherThan(fields[0], INVALID_VERSION)
        || (fields.length > FIELD_COUNT
            && (fields[0].equals(VERSION) || hasControlCharacter(fields[FIELD_COUNT])))
        || !isHexOtherThan(fields[1], INVALID_TRACE_ID)
        || !isHexOtherThan(fields[2], INVALID_SPAN_ID)
        || !Hex.hasDigits(fields[3], 2)) {
      return Optional.empty();
    }
    boolean sampled = (Integer.parseInt(fields[3], HEX_RADIX) & SAMPLED_FLAG) == SAMPLED_FLAG;
    return Optional.of(new TraceParent(fields[1], fields[2], sampled));
  }

  private static boolean hasControlCharacter(String text) {
    return text.chars().anyMatch(Character::isISOControl);
  }

  /**
   * Whether {@code text} is a valid hexadecimal field of the header.
   *
   * @param forbidden the field's one invalid value, such as an all-zero id. It also gives the
   *     required length
   */
  private static boolean isHexOtherThan(String text, String forbidden) {
    return Hex.hasDigits(text, forbidden.length()) && !text.equals(forbidden);
  }

  /** Parses a value that this program has written. */
  @JsonCreator
  static TraceParent written(String header) {
    return parse(header)
        .orElseThrow(() -> new IllegalArgumentException("must be a W3C traceparent"));
  }

  public TraceParent withSpanId(String otherSpanId) {
    return new TraceParent(traceId, otherSpanId, sampled);
  }

  @JsonValue
  public String header() {
    return String.join("-", VERSION, traceId, spanId, sampled ? "01" : "00");
  }

  @Override
  public String toString() {
    return header();
  }
}
