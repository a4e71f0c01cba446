package io.sealift.protocol.message;

import io.sealift.security.signature.TextSigner;

/**
 * A signed list of revoked access keys, shares and versions. A site stores it, so that the head
 * office can recover the revocations after a restore. Only coordinators read its text.
 *
 * @param signature a coordinator's signature over {@link #PURPOSE} and the text
 */
public record SignedRevocations(String text, String signature) {
  public static final String PURPOSE = "sealift/1/revocations";

  public static SignedRevocations of(String text, TextSigner signer) {
    return new SignedRevocations(text, signer.sign(PURPOSE, text));
  }
}
