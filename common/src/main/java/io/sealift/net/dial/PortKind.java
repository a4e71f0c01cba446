package io.sealift.net.dial;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.UntrustedText;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The kinds of port that Sealift listens on. Each kind has a harmless probe request with a response
 * of several packets, which tests the network path.
 */
public enum PortKind {
  API,
  KAFKA,
  BLOCK,
  CONTROL;

  /** Each HTTP port answers this path with its {@link #probeResponse}, without credentials. */
  public static final String CHECK_PATH = "/path-check";

  private static final String PADDING = ".".repeat(2_000);
  private static final String HTTP_OK = "HTTP/1.1 200";
  private static final int MAX_RESPONSE_BYTES = 16 << 10;
  private static final int MAX_QUOTED_CHARS = 40;

  /**
   * Matches the start of an HTML page, or the last line of a {@link #probeResponse}. A probe stops
   * reading at a match, because the server might never close the connection.
   */
  private static final Pattern RESPONSE_END =
      Pattern.compile("(?i)<html|<!doctype|\\nSealift \\w+\\n");

  private static final short METADATA_API_KEY = 3;
  private static final short METADATA_VERSION = 12;
  private static final int CORRELATION_ID = 0x5ea11f7;

  /**
   * The number of made-up topic ids that pad the Metadata request of a large Kafka probe. Each adds
   * 18 bytes to the request, and 26 to the response.
   */
  private static final int PADDING_TOPIC_COUNT = 110;

  public String probeResponse() {
    return PADDING + "\nSealift " + name() + "\n";
  }

  /**
   * Sends one probe request. Returns empty if the expected kind of server responds, and otherwise a
   * description of the unexpected response.
   */
  Optional<String> probe(Socket socket, Endpoint server, boolean isLarge) throws IOException {
    return this == KAFKA ? probeKafka(socket, isLarge) : probeHttp(socket, server, isLarge);
  }

  private Optional<String> probeHttp(Socket socket, Endpoint server, boolean isLarge)
      throws IOException {
    String request =
        "GET %s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\nPadding: %s\r\n\r\n"
            .formatted(CHECK_PATH, server, isLarge ? PADDING : ".");
    socket.getOutputStream().write(request.getBytes(ISO_8859_1));
    InputStream in = socket.getInputStream();
    StringBuilder response = new StringBuilder();
    byte[] buffer = new byte[MAX_RESPONSE_BYTES];
    for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
      response.append(new String(buffer, 0, count, ISO_8859_1));
      if (response.indexOf(probeResponse().substring(PADDING.length())) >= 0) {
        return Optional.empty();
      }
      String statusPrefix = response.substring(0, Math.min(response.length(), HTTP_OK.length()));
      if (!HTTP_OK.startsWith(statusPrefix)
          || RESPONSE_END.matcher(response).find()
          || response.length() > buffer.length) {
        break;
      }
    }
    if (response.isEmpty()) {
      throw new EOFException();
    }
    return Optional.of(
        response.indexOf(PADDING + "\nSealift ") >= 0
            ? "it is another port of Sealift"
            : "it says " + quote(response.toString()));
  }

  /** Probes Kafka with a metadata request for topic ids that do not exist, which needs no ACL. */
  private static Optional<String> probeKafka(Socket socket, boolean isLarge) throws IOException {
    int topicCount = isLarge ? PADDING_TOPIC_COUNT : 1;
    ByteBuffer request = ByteBuffer.allocate(19 + 18 * topicCount);
    request.putInt(request.capacity() - Integer.BYTES);
    request.putShort(METADATA_API_KEY).putShort(METADATA_VERSION).putInt(CORRELATION_ID);
    // Write an empty client id and no tagged fields. Zeros also encode null names and false flags.
    request.put(new byte[3]).put((byte) (topicCount + 1));
    for (int i = 0; i < topicCount; i++) {
      request.putLong(CORRELATION_ID).putLong(i).put(new byte[2]);
    }
    socket.getOutputStream().write(request.array());
    DataInputStream in = new DataInputStream(socket.getInputStream());
    ByteBuffer head = ByteBuffer.allocate(Long.BYTES).putLong(in.readLong());
    if (head.getInt(Integer.BYTES) != CORRELATION_ID) {
      return Optional.of("it says " + quote(new String(head.array(), ISO_8859_1)));
    }
    in.skipNBytes(Math.min(head.getInt(0) - Integer.BYTES, MAX_RESPONSE_BYTES));
    return Optional.empty();
  }

  /** Quotes the start of an untrusted text, for a message. */
  static String quote(String text) {
    String line = text.lines().findFirst().orElse("");
    return UntrustedText.value(line.substring(0, Math.min(line.length(), MAX_QUOTED_CHARS)));
  }
}
