package io.sealift.protocol.view;

import io.sealift.model.RegionId;
import io.sealift.security.signature.AccessKey;
import io.sealift.security.signature.TextSigner;
import io.sealift.security.signature.TextVerifier;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Proves to an agent that a host has an access key's secret. The host signs the region and a
 * challenge of the agent, with a key that is derived from the secret. The challenge prevents replay
 * without relying on clocks, and the agent cannot reuse the proof elsewhere. The proof takes the
 * place of a ticket, and must not be logged.
 */
public record HostAccessKeyProof(String accessKeyId, String challenge, String signature) {
  private static final String PURPOSE = "sealift/1/host-proof";
  private static final String PREFIX = "host:";
  private static final Pattern PATTERN =
      Pattern.compile(PREFIX + "([^: ]{1,128}):([A-Za-z0-9._-]{1,200}):([^: ]{1,128})");

  /**
   * Returns the public key that is derived from an access key's secret. Sites get only this key.
   */
  public static String publicKeyOf(String secret) {
    return signer(secret).verifier().encoded().get(0);
  }

  /**
   * Creates a proof by signing an agent's challenge with a key that is derived from the access
   * key's secret.
   *
   * @param challenge 1 to 200 letters, digits and {@code . _ -}
   */
  public static HostAccessKeyProof of(AccessKey key, RegionId region, String challenge) {
    return new HostAccessKeyProof(
        key.id(), challenge, signer(key.secret()).sign(PURPOSE, region + "\n" + challenge));
  }

  private static TextSigner signer(String secret) {
    return new TextSigner(List.of(secret.getBytes(StandardCharsets.UTF_8)));
  }

  /** Reads the result of {@link #text}. Empty for any other text, such as a ticket. */
  public static Optional<HostAccessKeyProof> parse(String text) {
    Matcher parts = PATTERN.matcher(text);
    return parts.matches()
        ? Optional.of(new HostAccessKeyProof(parts.group(1), parts.group(2), parts.group(3)))
        : Optional.empty();
  }

  public String text() {
    return PREFIX + String.join(":", accessKeyId, challenge, signature);
  }

  /**
   * Whether this access key has signed the proof for this region. The agent must also check that
   * the challenge is its own, and recent.
   */
  public boolean isSignedBy(HostAccessKey key, RegionId region) {
    return TextVerifier.of(List.of(key.publicKey()))
        .verifies(PURPOSE, region + "\n" + challenge, signature);
  }

  @Override
  public String toString() {
    return "HostAccessKeyProof[" + accessKeyId + "]";
  }
}
