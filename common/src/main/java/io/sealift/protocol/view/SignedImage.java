package io.sealift.protocol.view;

import io.sealift.protocol.message.StrictJson;
import io.sealift.security.ticket.TextSigner;
import io.sealift.security.ticket.TextVerifier;

/**
 * A {@link SiteImage} with a coordinator's signature. An agent passes it on to hosts. It can
 * withhold one or keep an old one, but cannot change one.
 *
 * @param text JSON, kept as it was signed
 */
public record SignedImage(String text, String signature) {
  private static final String PURPOSE = "sealift/1/site-image";

  public static SignedImage of(SiteImage image, TextSigner signer) {
    String text = StrictJson.text(image);
    return new SignedImage(text, signer.sign(PURPOSE, text));
  }

  public boolean isSignedBy(TextVerifier coordinators) {
    return coordinators.verifies(PURPOSE, text, signature);
  }
}
