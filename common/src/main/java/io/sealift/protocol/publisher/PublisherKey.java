package io.sealift.protocol.publisher;

import io.sealift.protocol.message.TextSanitizer;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A public SSH key that a host or a replication rule trusts.
 *
 * @param fingerprint as {@code ssh-keygen -l} prints it: {@code SHA256:} and 43 characters
 * @param key its type and its base64, as {@code ssh-ed25519 AAAA…}
 * @param name for people: the key's comment, or its principal in a file of allowed signers
 */
public record PublisherKey(String fingerprint, String key, Optional<String> name) {
  private static final int MAX_NAME_LENGTH = 100;

  /**
   * Matches a line of a {@code .pub} or allowed-signers file. The groups are the optional signer
   * name, the key type, the base64 key and the comment. The key starts with {@code AAAA}, the zero
   * bytes of its first length field.
   */
  private static final Pattern LINE =
      Pattern.compile("(?:(.*?)\\s)??((?:sk-)?(?:ssh|ecdsa)-\\S+)\\s+(AAAA\\S+)(.*)");

  /**
   * Reads a line of a {@code .pub} file, or of a file of allowed signers.
   *
   * @throws IllegalArgumentException if the line has options, or no usable key. Callers prefix the
   *     message with the line's location. The message never quotes the line, which may be part of a
   *     private key
   */
  public static PublisherKey parse(String line) {
    Matcher matcher = LINE.matcher(line.strip());
    if (line.length() > PublisherSignature.MAX_CHARACTERS || !matcher.matches()) {
      throw new IllegalArgumentException("is not a public SSH key, as in id_ed25519.pub");
    }
    String principal = Objects.requireNonNullElse(matcher.group(1), "").strip();
    // Refuse options such as valid-before: ignoring them would trust the key more than intended.
    if (!principal.matches("[^\\s=]*") || principal.equals("cert-authority")) {
      throw new IllegalArgumentException("has options, which Sealift does not apply; remove them");
    }
    byte[] key = PublisherSignature.decode(matcher.group(3));
    var _ = SshSignatureVerifiers.forPublicKey(key);
    if (matcher.group(4).matches(".*(ssh|ecdsa)-\\S+\\s+AAAA.*")) {
      throw new IllegalArgumentException("has two keys; put each into its own line");
    }
    String name = principal.isEmpty() ? matcher.group(4).strip() : principal;
    if (name.length() > MAX_NAME_LENGTH || !TextSanitizer.isPrintable(name)) {
      throw new IllegalArgumentException(
          "needs a comment of at most %d printable characters".formatted(MAX_NAME_LENGTH));
    }
    return new PublisherKey(
        SshSignatureVerifiers.fingerprint(key),
        new SshWireFormat(key).readString() + " " + matcher.group(3),
        name.isEmpty() ? Optional.empty() : Optional.of(name));
  }

  /** Returns the key as the line of a {@code .pub} file. */
  public String line() {
    return key + name.map(" "::concat).orElse("");
  }
}
