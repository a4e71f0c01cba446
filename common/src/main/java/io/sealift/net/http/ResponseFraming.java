package io.sealift.net.http;

import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Follows the bytes of one HTTP/1.1 response (RFC 9112, sections 6.3 and 7.1), to find those beyond
 * an announced size. OkHttp skips them silently, which would lose a part of a download. All other
 * errors are left to OkHttp. Not thread-safe.
 */
final class ResponseFraming {
  private static final int MAX_LINE_CHARS = 200;
  private static final Pattern INTERIM_STATUS = Pattern.compile("\\S+ 1\\d\\d\\b.*");
  private static final Pattern CHUNKED = Pattern.compile("(?i)Transfer-Encoding:\\s*chunked\\s*");
  private static final Pattern LENGTH = Pattern.compile("(?i)Content-Length:\\s*(\\d{1,18})\\s*");
  private static final Pattern CHUNK_SIZE = Pattern.compile("0*(\\p{XDigit}{1,15})\\s*(;.*)?");

  private enum Part {
    STATUS_LINE,
    HEADER,
    CHUNK_SIZE,
    /** The data of a chunk, and the empty line after it. */
    CHUNK,
    BODY_WITH_LENGTH,
    UNCHECKED
  }

  private final boolean isLastResponse;
  private final StringBuilder line = new StringBuilder();
  private Part part = Part.STATUS_LINE;
  private boolean isInterim;
  private boolean isChunked;
  private long contentLength = -1;
  private long remainingBytes;

  /**
   * Starts before the response's first byte.
   *
   * @param isLastResponse whether the connection ends with it, so that nothing may follow its body
   */
  ResponseFraming(boolean isLastResponse) {
    this.isLastResponse = isLastResponse;
  }

  /**
   * Takes the next bytes of the connection.
   *
   * @throws IOException if they exceed the size of their chunk or body
   */
  void accept(byte[] bytes, int offset, int count) throws IOException {
    for (int next = offset; next < offset + count && part != Part.UNCHECKED; ) {
      if (remainingBytes > 0) {
        int dataBytes = (int) Math.min(remainingBytes, offset + count - next);
        remainingBytes -= dataBytes;
        next += dataBytes;
      } else {
        accept((char) Byte.toUnsignedInt(bytes[next++]));
      }
    }
  }

  /** Whether the last body of the connection is complete, so that any further byte is an error. */
  boolean expectsEnd() {
    return part == Part.BODY_WITH_LENGTH && remainingBytes == 0;
  }

  private void accept(char character) throws IOException {
    boolean isLineEnd = character == '\n' || (character == '\r' && line.isEmpty());
    if (expectsEnd() || (part == Part.CHUNK && !isLineEnd)) {
      throw new IOException("the server sends more bytes than it has announced");
    }
    if (character == '\n') {
      part = partAfter(line.toString().strip());
      line.setLength(0);
    } else if (line.length() < MAX_LINE_CHARS) {
      line.append(character);
    }
  }

  private Part partAfter(String text) {
    return switch (part) {
      case STATUS_LINE -> startHead(text);
      case HEADER -> text.isEmpty() ? startBody() : readHeader(text);
      case CHUNK_SIZE -> startChunk(text);
      default -> Part.CHUNK_SIZE;
    };
  }

  private Part startHead(String statusLine) {
    isInterim = INTERIM_STATUS.matcher(statusLine).matches();
    isChunked = false;
    contentLength = -1;
    return Part.HEADER;
  }

  private Part readHeader(String header) {
    isChunked |= CHUNKED.matcher(header).matches();
    Matcher length = LENGTH.matcher(header);
    if (length.matches()) {
      contentLength = Long.parseLong(length.group(1));
    }
    return Part.HEADER;
  }

  private Part startBody() {
    if (isInterim) {
      return Part.STATUS_LINE;
    } else if (isChunked) {
      return Part.CHUNK_SIZE;
    }
    remainingBytes = contentLength;
    return isLastResponse && contentLength >= 0 ? Part.BODY_WITH_LENGTH : Part.UNCHECKED;
  }

  private Part startChunk(String sizeLine) {
    Matcher size = CHUNK_SIZE.matcher(sizeLine);
    remainingBytes = size.matches() ? Long.parseLong(size.group(1), 16) : 0;
    return remainingBytes > 0 ? Part.CHUNK : Part.UNCHECKED;
  }
}
