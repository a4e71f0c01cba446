package io.sealift.protocol.view;

import io.sealift.runtime.json.StrictJson;
import io.sealift.security.signature.TextSigner;
import io.sealift.security.signature.TextVerifier;

/**
 * A {@link SiteImage} with a coordinator's signature. Agents forward these records to hosts. A
 * malicious agent can withhold a record or serve an outdated one, but cannot alter it.
 *
 * @param text JSON, kept as it was signed
 */
public record SignedImage(String text, String signature) {
  private static final String PURPOSE = "sealift/1/site-image";

  public static SignedImage of(SiteImage image, TextSigner signer) {
    String text = StrictJson.text(image);
    return new SignedImage(text, signer.sign(PURPOSE, text));
  }

  public boolean isSignedBy(TextVerifier verifier) {
    return verifier.verifies(PURPOSE, text, signature);
  }
}
