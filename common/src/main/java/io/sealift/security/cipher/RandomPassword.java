package io.sealift.security.cipher;

import java.security.SecureRandom;
import java.util.Base64;

/**
 * A password of 32 random bytes that this process has generated. It cannot be guessed, so a {@link
 * PasswordCipher} does not stretch it.
 *
 * <p>There is deliberately no way to create an instance from a string, because a password that
 * looks random may still be one that a person chose. Immutable.
 */
public final class RandomPassword {
  private static final int LENGTH = 32;

  private final String text;

  private RandomPassword(String text) {
    this.text = text;
  }

  public static RandomPassword generate(SecureRandom random) {
    byte[] bytes = new byte[LENGTH];
    random.nextBytes(bytes);
    return new RandomPassword(Base64.getEncoder().encodeToString(bytes));
  }

  /** Returns the bytes in base64. */
  public String text() {
    return text;
  }
}
