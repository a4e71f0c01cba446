package io.sealift.protocol.message;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Base64;

/**
 * The key of a linked segment file, encrypted under the data key of a snapshot that uses the file:
 * the XOR of that key and of the key that the snapshot derives for the file's salt.
 *
 * @param base64 32 bytes
 */
public record KeyMask(@JsonValue String base64) {
  private static final int LENGTH = 32;

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public KeyMask {
    if (Base64.getDecoder().decode(base64).length != LENGTH) {
      throw new IllegalArgumentException("the mask of a key must have 32 bytes");
    }
  }

  /** Returns the mask that turns one key into the other. */
  public static KeyMask between(byte[] oneKey, byte[] otherKey) {
    byte[] mask = oneKey.clone();
    xor(mask, otherKey);
    return new KeyMask(Base64.getEncoder().encodeToString(mask));
  }

  /** Changes the key in place. */
  public void applyTo(byte[] key) {
    xor(key, Base64.getDecoder().decode(base64));
  }

  private static void xor(byte[] target, byte[] other) {
    for (int i = 0; i < LENGTH; i++) {
      target[i] ^= other[i];
    }
  }
}
