package io.sealift.client.nbd;

import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Sends and receives complete NBD messages on a blocking channel. One thread may receive while
 * another one sends.
 */
record NbdMessageChannel(ByteChannel channel) {
  private static final int MAX_MESSAGE_CHARACTERS = 300;

  /** Reads exactly {@code bytes} bytes into a new buffer. The caller must bound that size. */
  ByteBuffer receive(int bytes) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(bytes);
    readFully(buffer);
    return buffer.flip();
  }

  /**
   * Reads the payload of a handshake option or its reply. Rejects an excessive length, because the
   * length comes from the untrusted peer.
   */
  ByteBuffer receiveOption(int bytes) throws IOException {
    require(bytes >= 0 && bytes <= NbdProtocol.MAX_OPTION_BYTES, "a message is too long");
    return receive(bytes);
  }

  void readFully(ByteBuffer buffer) throws IOException {
    while (buffer.hasRemaining()) {
      if (channel.read(buffer) < 0) {
        throw new EOFException("the connection was closed");
      }
    }
  }

  /** Flips a buffer that the caller has just filled, and sends all of its content. */
  void send(ByteBuffer buffer) throws IOException {
    buffer.flip();
    while (buffer.hasRemaining()) {
      channel.write(buffer);
    }
  }

  static void require(boolean condition, String problem) throws ProtocolException {
    if (!condition) {
      throw new ProtocolException(problem);
    }
  }

  /**
   * Returns a buffer that holds a length-prefixed UTF-8 string, and has room for {@code extraBytes}
   * after it.
   */
  static ByteBuffer lengthPrefixed(String text, int extraBytes) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(Integer.BYTES + bytes.length + extraBytes)
        .putInt(bytes.length)
        .put(bytes);
  }

  /** Shortens a message from or for the peer, and removes its control characters. */
  static String printable(@Nullable String message) {
    String line = String.valueOf(message).replaceAll("[\\p{C}\\p{Z}]", " ");
    return line.substring(0, Math.min(line.length(), MAX_MESSAGE_CHARACTERS));
  }
}
