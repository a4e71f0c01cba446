package io.sealift.agent.envelope;

import java.security.SecureRandom;

/** Generates the salts of segment files and messages. Safe for use by many threads. */
public final class Salts {
  private static final SecureRandom RANDOM = new SecureRandom();

  private Salts() {}

  /** Returns 32 new random bytes. */
  public static byte[] generate() {
    byte[] salt = new byte[SegmentFormat.SALT_LENGTH];
    RANDOM.nextBytes(salt);
    return salt;
  }
}
