package io.sealift.protocol.view;

import io.sealift.runtime.json.StrictJson;
import io.sealift.security.signature.TextSigner;
import io.sealift.security.signature.TextVerifier;

/**
 * A {@link VacantName} with a coordinator's signature, which agents forward to hosts.
 *
 * @param text JSON, kept as it was signed
 */
public record SignedVacantName(String text, String signature) {
  private static final String PURPOSE = "sealift/1/vacant-name";

  public static SignedVacantName of(VacantName name, TextSigner signer) {
    String text = StrictJson.text(name);
    return new SignedVacantName(text, signer.sign(PURPOSE, text));
  }

  public boolean isSignedBy(TextVerifier verifier) {
    return verifier.verifies(PURPOSE, text, signature);
  }
}
