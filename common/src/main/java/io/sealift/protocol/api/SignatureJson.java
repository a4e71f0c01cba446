package io.sealift.protocol.api;

import java.util.Optional;

/**
 * A publisher's signature of a version. The coordinator has checked it. A host with {@code --trust}
 * checks it again, and does not rely on the fields {@code signer} and {@code text}.
 *
 * @param signer the fingerprint of the SSH key, as {@code ssh-keygen -l} prints it
 * @param signerName the key's name in the replication rule; absent if the rule does not name the
 *     key, and for other accounts
 * @param text the signed line, without its line feed
 * @param signature for {@code ssh-keygen -Y verify -n sealift}
 */
public record SignatureJson(
    String signer, Optional<String> signerName, String text, String signature) {

  /** Returns the signer for display: the key's name, if known, and its fingerprint. */
  public String displayText() {
    return signerName.map(name -> "%s (%s)".formatted(name, signer)).orElse(signer);
  }
}
