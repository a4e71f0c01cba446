package io.sealift.coordinator.account;

import java.time.Instant;
import java.util.Optional;

/**
 * A successful authentication.
 *
 * @param signed empty for tokens and sessions, because both may be used any number of times
 */
public record Authentication(Identity identity, Optional<SignatureInfo> signed) {
  /** The access key, the nonce and the date of a signature. */
  public record SignatureInfo(String accessKeyId, String nonce, Instant date) {}

  // The caller of a token or session counts as unsigned, so that it cannot create tokens that
  // outlive its own.
  static Authentication reusable(Identity owner) {
    return new Authentication(owner.unsigned(), Optional.empty());
  }
}
