package io.sealift.client.nbd;

import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Whole messages on a blocking channel. One thread may receive while another one sends. */
record NbdWire(ByteChannel channel) {
  private static final int MAX_MESSAGE_CHARACTERS = 300;

  /** Returns exactly this number of bytes. The caller limits it. */
  ByteBuffer receive(int bytes) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(bytes);
    fill(buffer);
    return buffer.flip();
  }

  /** Receives the data of an option or of its reply. The peer has chosen its length. */
  ByteBuffer receiveOption(int bytes) throws IOException {
    require(bytes >= 0 && bytes <= NbdProtocol.MAX_OPTION_BYTES, "a message is too long");
    return receive(bytes);
  }

  void fill(ByteBuffer buffer) throws IOException {
    while (buffer.hasRemaining()) {
      if (channel.read(buffer) < 0) {
        throw new EOFException("the connection was closed");
      }
    }
  }

  /** Sends the bytes before the buffer's position. */
  void send(ByteBuffer filled) throws IOException {
    filled.flip();
    while (filled.hasRemaining()) {
      channel.write(filled);
    }
  }

  static void require(boolean condition, String problem) throws ProtocolException {
    if (!condition) {
      throw new ProtocolException(problem);
    }
  }

  /** Returns a buffer with the length and the bytes of a text, and room for more bytes. */
  static ByteBuffer counted(String text, int moreBytes) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(Integer.BYTES + bytes.length + moreBytes)
        .putInt(bytes.length)
        .put(bytes);
  }

  /** Shortens a message from or for the peer, and removes its control characters. */
  static String printable(@Nullable String message) {
    String line = String.valueOf(message).replaceAll("[\\p{C}\\p{Z}]", " ");
    return line.substring(0, Math.min(line.length(), MAX_MESSAGE_CHARACTERS));
  }
}
