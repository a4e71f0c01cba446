package io.sealift.coordinator.http;

import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.security.signature.SignedRequest;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpServerRequest;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;

/** A validated request line with its headers. They are checked before any of the body is read. */
public record RequestHead(SignedRequest signed, QueryString query) {
  private static final Pattern LENGTH = Pattern.compile("[0-9]{1,10}");

  /** The format of the bodies that an API accepts. */
  public enum BodyFormat {
    /** A JSON body, which requires a Content-Length header. */
    JSON("application/json"),
    /**
     * A URL-encoded form. It needs no Content-Length, because Alibaba's SDKs send even an empty
     * body in chunks.
     */
    FORM("application/x-www-form-urlencoded");

    private final String mediaType;
    private final Pattern contentTypePattern;

    BodyFormat(String mediaType) {
      this.mediaType = mediaType;
      this.contentTypePattern =
          Pattern.compile(
              Pattern.quote(mediaType) + " *(; *charset=\"?utf-8\"? *)?", Pattern.CASE_INSENSITIVE);
    }
  }

  /**
   * Validates the request line and the headers.
   *
   * @throws RefusedException with {@code INVALID}, {@code LENGTH_REQUIRED}, {@code TOO_LARGE} or
   *     {@code UNSUPPORTED_MEDIA_TYPE}
   */
  public static RequestHead of(HttpExchange exchange, BodyFormat format, int maxBodyBytes) {
    HttpServerRequest request = exchange.request();
    MultiMap headers = request.headers();
    if (headers.getAll("host").size() != 1) {
      throw RefusedException.invalid("host", "the header must be given once");
    }
    boolean isChunked = headers.contains("transfer-encoding");
    if (isChunked && format != BodyFormat.FORM) {
      throw new RefusedException(RefusalReason.LENGTH_REQUIRED, "content-length");
    }
    long length = contentLength(headers.getAll("content-length"));
    requireLength(length, maxBodyBytes);
    if (headers.contains("content-encoding")) {
      throw unsupported("content-encoding", "the body must not be encoded");
    }
    if (headers.contains("expect") && !headers.get("expect").equalsIgnoreCase("100-continue")) {
      throw RefusedException.invalid("expect", "can only be 100-continue");
    }
    if (length > 0) {
      requireFormat(exchange, format);
    }
    QueryString query = QueryString.parse(request.query());
    return new RequestHead(
        new SignedRequest(
            request.method().name(), request.path(), query.pairs(), exchange.headers()),
        query);
  }

  /** Returns whether this is a GET request, and so changes nothing. */
  boolean isGet() {
    return signed.method().equals("GET");
  }

  /**
   * Checks the request's content type.
   *
   * @throws RefusedException with {@code UNSUPPORTED_MEDIA_TYPE} unless it is this format in UTF-8
   */
  public static void requireFormat(HttpExchange exchange, BodyFormat format) {
    List<String> types = exchange.request().headers().getAll("content-type");
    if (types.size() != 1 || !format.contentTypePattern.matcher(types.get(0)).matches()) {
      throw unsupported("content-type", "must be %s in UTF-8".formatted(format.mediaType));
    }
  }

  /**
   * Checks a body's length.
   *
   * @throws RefusedException with {@code TOO_LARGE} above the limit
   */
  public static void requireLength(long bytes, int maxBytes) {
    if (bytes > maxBytes) {
      throw new RefusedException(
          RefusalReason.TOO_LARGE,
          "body",
          maxBytes == 0
              ? "this request takes none"
              : "must be at most %d bytes".formatted(maxBytes));
    }
  }

  private static long contentLength(List<String> values) {
    if (values.isEmpty()) {
      return 0;
    }
    if (values.size() > 1 || !LENGTH.matcher(values.get(0)).matches()) {
      throw RefusedException.invalid("content-length", "must be one number");
    }
    return Long.parseLong(values.get(0));
  }

  private static RefusedException unsupported(String header, String text) {
    return new RefusedException(RefusalReason.UNSUPPORTED_MEDIA_TYPE, header, text);
  }

  /**
   * Decodes a request body.
   *
   * @throws RefusedException with {@code INVALID} if it is not UTF-8
   */
  public static String text(byte[] body) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(body)).toString();
    } catch (CharacterCodingException e) {
      throw RefusedException.invalid("body", "is not UTF-8");
    }
  }
}
