package io.sealift.agent.grant;

import java.nio.charset.StandardCharsets;

/** The parameters of HPKE for grants. */
final class HpkeSuite {
  /** Length of X25519 keys, public and private, in bytes. */
  static final int KEY_LENGTH = 32;

  private static final byte[] INFO = "sealift grant v1".getBytes(StandardCharsets.US_ASCII);

  private HpkeSuite() {}

  static byte[] info() {
    return INFO.clone();
  }

  /**
   * Returns a grant's associated data (AAD) for HPKE: the ticket that the grant was requested with.
   * Decrypting the grant with any other ticket fails.
   */
  static byte[] associatedData(String ticket) {
    return ticket.getBytes(StandardCharsets.UTF_8);
  }
}
