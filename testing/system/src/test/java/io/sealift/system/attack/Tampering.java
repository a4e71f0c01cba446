package io.sealift.system.attack;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Ways to change the body of a request or an answer. The result is still valid HTTP, so only the
 * encryption can notice the change.
 */
enum Tampering {
  FLIPS_A_BIT,
  DROPS,
  REPEATS,
  REORDERS,
  ENDS_EARLY;

  private static final int PIECE_BYTES = 64 << 10;

  /** After a change, both sides may wait for each other. The attacker then cuts the connection. */
  private static final int SILENCE_MILLIS = 300;

  /**
   * Forwards a message, and changes one piece of its body: a chunk, or else 64 KiB.
   *
   * @param position the number of the piece; a shorter message stays unchanged
   * @param changed called at the change
   */
  void move(Socket from, Socket to, int position, Runnable changed) throws IOException {
    InputStream input = new BufferedInputStream(from.getInputStream());
    OutputStream output = to.getOutputStream();
    String head = head(input);
    output.write(head.getBytes(ISO_8859_1));
    boolean isChunked = head.toLowerCase(Locale.ROOT).contains("chunked");
    for (int number = 0; ; number++) {
      byte[] piece = read(input, isChunked);
      List<byte[]> pieces = List.of(piece);
      if (number == position && piece.length > 0) {
        changed.run();
        from.setSoTimeout(SILENCE_MILLIS);
        pieces = changed(piece, input, isChunked);
      }
      for (byte[] sent : pieces) {
        write(output, sent, isChunked);
        if (sent.length == 0) {
          input.transferTo(OutputStream.nullOutputStream());
          return;
        }
      }
    }
  }

  private List<byte[]> changed(byte[] piece, InputStream input, boolean isChunked)
      throws IOException {
    return switch (this) {
      case FLIPS_A_BIT -> {
        piece[piece.length / 2] ^= 1;
        yield List.of(piece);
      }
      case DROPS -> List.of();
      case REPEATS -> List.of(piece, piece);
      case REORDERS -> List.of(read(input, isChunked), piece);
      case ENDS_EARLY -> List.of(new byte[0]);
    };
  }

  /** Reads the head of a message, with its empty line. */
  static String head(InputStream input) throws IOException {
    return upTo(input, "\r\n\r\n");
  }

  private static String upTo(InputStream input, String end) throws IOException {
    StringBuilder text = new StringBuilder();
    while (text.indexOf(end) < 0) {
      int next = input.read();
      if (next < 0) {
        throw new EOFException();
      }
      text.append((char) next);
    }
    return text.toString();
  }

  /** Returns no bytes at the end of the body. */
  private static byte[] read(InputStream input, boolean isChunked) throws IOException {
    if (!isChunked) {
      byte[] piece = new byte[PIECE_BYTES];
      return Arrays.copyOf(piece, Math.max(0, input.read(piece)));
    }
    byte[] piece = input.readNBytes(Integer.parseInt(upTo(input, "\r\n").strip(), 16));
    upTo(input, "\r\n");
    return piece;
  }

  private static void write(OutputStream output, byte[] piece, boolean isChunked)
      throws IOException {
    output.write((isChunked ? "%x\r\n".formatted(piece.length) : "").getBytes(ISO_8859_1));
    output.write(piece);
    output.write((isChunked ? "\r\n" : "").getBytes(ISO_8859_1));
  }
}
