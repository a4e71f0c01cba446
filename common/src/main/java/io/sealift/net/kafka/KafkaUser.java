package io.sealift.net.kafka;

import io.sealift.protocol.message.TextSanitizer;

/**
 * A Kafka user in one role. Immutable.
 *
 * @param name the principal's name without {@code User:}, such as a SASL user name or the
 *     distinguished name of a certificate
 */
public record KafkaUser(KafkaRole role, String name) {
  private static final int MAX_NAME_CHARS = 255;

  /**
   * Validates the name.
   *
   * @throws IllegalArgumentException if it is empty, not printable, or Kafka's wildcard
   */
  public KafkaUser {
    if (name.isBlank()
        || name.length() > MAX_NAME_CHARS
        || name.equals("*")
        || !TextSanitizer.isPrintable(name)) {
      throw new IllegalArgumentException(
          "the name must be that of one Kafka user, with up to 255 printable characters");
    }
  }

  /**
   * Reads {@code ROLE=NAME}, where the name may start with {@code User:}. A name such as {@code
   * agent-north.2} needs no role.
   *
   * @throws IllegalArgumentException if the role or the name is invalid
   */
  public static KafkaUser parse(String text) {
    int separator = text.indexOf('=');
    if (separator >= 0) {
      return new KafkaUser(
          KafkaRole.parse(text.substring(0, separator)),
          text.substring(separator + 1).replaceFirst("^User:", ""));
    }
    if (!text.startsWith(Principals.AGENT_PREFIX)) {
      throw new IllegalArgumentException("must be ROLE=NAME, such as coordinator=svc-images");
    }
    return new KafkaUser(KafkaRole.parse(text.replaceFirst("\\.\\d+$", "")), text);
  }

  /** Returns the user whose name is that of its role, as in Sealift's own certificates. */
  public static KafkaUser of(KafkaRole role) {
    return new KafkaUser(role, role.name());
  }

  /** Returns {@code User:NAME}, the form in which Kafka's ACLs name a user. */
  public String principal() {
    return KafkaAcls.principal(name);
  }
}
