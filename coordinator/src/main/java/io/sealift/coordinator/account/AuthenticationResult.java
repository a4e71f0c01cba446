package io.sealift.coordinator.account;

import java.time.Instant;
import java.util.Optional;

/**
 * A successful authentication.
 *
 * @param signatureInfo the signature's data for the replay check; empty for bearer tokens and
 *     sessions, which may be reused
 */
public record AuthenticationResult(CallerIdentity identity, Optional<SignatureInfo> signatureInfo) {
  /** The access key, the nonce and the date of a signature. */
  public record SignatureInfo(String accessKeyId, String nonce, Instant date) {}

  // Authenticates the user of a bearer token or session. The identity is marked as unsigned, so
  // that the user cannot extend the access by creating new tokens.
  static AuthenticationResult reusable(CallerIdentity identity) {
    return new AuthenticationResult(identity.unsigned(), Optional.empty());
  }
}
