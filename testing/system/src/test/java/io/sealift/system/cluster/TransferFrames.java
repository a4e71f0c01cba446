package io.sealift.system.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.security.cipher.TransferCipher;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The client's frames of one upload or download, written by hand, so that they can break the rules.
 * The transfer's key is all zeros. Texts have one character for each byte. Used by one thread.
 */
public final class TransferFrames implements AutoCloseable {
  public static final int BLOCK_LIST = 1;
  public static final int WANT_BLOCKS = 2;
  public static final int BLOCK = 3;
  public static final int DONE = 6;
  public static final int REFUSAL = 7;

  /** The body that announces the transfer. */
  public static final String START = "{\"key\":\"%s=\"}".formatted("A".repeat(43));

  private static final int HEADER_BYTES = 5;

  private final TransferCipher cipher =
      TransferCipher.ofClient(new byte[TransferCipher.KEY_LENGTH]);

  /**
   * What the agent has sent.
   *
   * @param blocks the number of blocks
   * @param status 200 after "done", the status of a refusal, or else 0
   */
  public record Received(int blocks, int status, String reason) {}

  /** Seals the next frame. The block's number is 0 for other kinds. */
  public String seal(int kind, int block, String message) {
    byte[] associated = associated(kind, message.length(), block);
    byte[] frame =
        Arrays.copyOf(
            Arrays.copyOf(associated, HEADER_BYTES),
            HEADER_BYTES + message.length() + TransferCipher.TAG_LENGTH);
    cipher.seal(associated, message.getBytes(ISO_8859_1), message.length(), frame, HEADER_BYTES);
    return new String(frame, ISO_8859_1);
  }

  /** Opens all frames of a response's body. Its blocks must be the first ones of the segment. */
  public Received open(byte[] body) {
    Received received = new Received(0, 0, "");
    for (ByteBuffer rest = ByteBuffer.wrap(body); rest.hasRemaining(); ) {
      int kind = rest.get();
      byte[] plain = new byte[rest.getInt()];
      byte[] sealed = new byte[plain.length + TransferCipher.TAG_LENGTH];
      rest.get(sealed);
      int blocks = received.blocks();
      byte[] associated = associated(kind, plain.length, kind == BLOCK ? blocks : 0);
      assertThat(cipher.open(associated, sealed, plain.length, plain)).as("authentic").isTrue();
      received =
          switch (kind) {
            case BLOCK -> new Received(blocks + 1, 0, "");
            case DONE -> new Received(blocks, 200, "");
            case REFUSAL ->
                new Received(
                    blocks,
                    ByteBuffer.wrap(plain).getShort(),
                    new String(plain, ISO_8859_1).substring(Short.BYTES));
            default -> received;
          };
    }
    return received;
  }

  private static byte[] associated(int kind, int length, int block) {
    return ByteBuffer.allocate(HEADER_BYTES + Integer.BYTES)
        .put((byte) kind)
        .putInt(length)
        .putInt(block)
        .array();
  }

  @Override
  public void close() {
    cipher.close();
  }
}
