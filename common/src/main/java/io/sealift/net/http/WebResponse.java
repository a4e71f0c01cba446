package io.sealift.net.http;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An HTTP/1.1 response of any server. Confined to one thread at a time. */
public final class WebResponse {
  private static final int MAX_HEAD_BYTES = 256 << 10;
  private static final int PIECE_BYTES = 8 << 10;
  private static final Pattern STATUS =
      Pattern.compile("HTTP/1\\.([01]) +([0-9]{3})( .*)?", Pattern.DOTALL);
  private static final Pattern CHUNK = Pattern.compile("(\\p{XDigit}{1,15})\\s*(;.*)?");

  private static final Pattern FRAMING = Pattern.compile("(?i)Content-Length|Transfer-Encoding");

  private final InputStream input;
  private final Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  private int lineBudget = MAX_HEAD_BYTES;
  private int status;
  private boolean staysOpen;
  private final long length;
  private boolean hasMoreChunks;
  private boolean isInChunk;

  /** The rest of the body, or of its current chunk. */
  private long left;

  /** Reads the head, after any interim responses. */
  WebResponse(InputStream input) throws IOException {
    this.input = input;
    while (status < 200) {
      readHead();
    }
    if (status == 204 || status == 304) {
      headers.remove("Transfer-Encoding");
      headers.put("Content-Length", "0");
    }
    String announced = header("Content-Length");
    hasMoreChunks = isChunked();
    if (!hasMoreChunks && !header("Transfer-Encoding").isEmpty()) {
      // Its framing would count as data.
      throw malformed();
    }
    length =
        !hasMoreChunks && announced.matches("[0-9]{1,30}")
            ? new BigInteger(announced).min(BigInteger.valueOf(Long.MAX_VALUE)).longValue()
            : -1;
    if (!hasMoreChunks) {
      left = length < 0 ? Long.MAX_VALUE : length;
    }
  }

  private void readHead() throws IOException {
    Matcher first = STATUS.matcher(line());
    if (!first.matches()) {
      throw malformed();
    }
    status = Integer.parseInt(first.group(2));
    headers.clear();
    for (String line = line(); !line.isEmpty(); line = line()) {
      String[] field = line.split(":", 2);
      String value = field.length > 1 ? field[1].strip() : "";
      String name = field[0].strip();
      String before = headers.put(name, value);
      if (before != null && !before.equals(value) && FRAMING.matcher(name).matches()) {
        throw new IOException("the server announces different lengths");
      }
    }
    staysOpen = first.group(1).equals("1") && !header("Connection").equalsIgnoreCase("close");
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    while (lineBudget-- > 0) {
      int next = input.read();
      if (next < 0) {
        throw endedEarly();
      }
      if (next == '\n') {
        return line.toString().stripTrailing();
      }
      line.append((char) next);
    }
    throw malformed();
  }

  public int status() {
    return status;
  }

  /** Returns an empty text for a missing header. */
  public String header(String name) {
    return headers.getOrDefault(name, "");
  }

  /** The announced length of the body, or -1. */
  public long length() {
    return length;
  }

  /** Whether the body has an end mark. Without the mark, {@link #read} fails. */
  public boolean isChunked() {
    return header("Transfer-Encoding").equalsIgnoreCase("chunked");
  }

  /** Whether a read would most likely not wait. */
  public boolean hasInput() throws IOException {
    return left > 0 && input.available() > 0;
  }

  /**
   * Reads some bytes of the body. Returns -1 at its end, also if that is before its {@link
   * #length}.
   */
  public int read(byte[] into, int offset) throws IOException {
    if (left == 0 && hasMoreChunks) {
      startChunk();
    }
    int count =
        left == 0 ? -1 : input.read(into, offset, (int) Math.min(left, into.length - offset));
    if (count < 0 && hasMoreChunks) {
      throw endedEarly();
    }
    left -= Math.max(0, count);
    return count;
  }

  private void startChunk() throws IOException {
    lineBudget = PIECE_BYTES;
    Matcher size = CHUNK.matcher(isInChunk && !line().isEmpty() ? "" : line());
    if (!size.matches()) {
      throw malformed();
    }
    left = Long.parseLong(size.group(1), 16);
    isInChunk = true;
    hasMoreChunks = left > 0;
    // Trailers stay unread, so nothing can follow them.
    if (!hasMoreChunks && !line().isEmpty()) {
      staysOpen = false;
    }
  }

  /** Has a limit, so that no server can fill its client's memory. */
  byte[] readAll(int maxBytes) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    byte[] piece = new byte[PIECE_BYTES];
    for (int count = read(piece, 0); count >= 0; count = read(piece, 0)) {
      if (count > maxBytes - all.size()) {
        throw new IOException("the answer has more than %d bytes".formatted(maxBytes));
      }
      all.write(piece, 0, count);
    }
    if (all.size() < length) {
      throw endedEarly();
    }
    return all.toByteArray();
  }

  boolean allowsAnotherRequest() throws IOException {
    return staysOpen && left == 0 && !hasMoreChunks && input.available() == 0;
  }

  private static IOException malformed() {
    return new IOException("the answer is malformed");
  }

  private static IOException endedEarly() {
    return new EOFException("its answer ended early");
  }
}
