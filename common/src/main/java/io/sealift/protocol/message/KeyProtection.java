package io.sealift.protocol.message;

import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import java.util.Optional;

/**
 * The protection of a region's keys and its health, as one agent sees them.
 *
 * @param problem why the keys cannot be used now, such as a sealed Vault; absent while they work
 */
public record KeyProtection(Kind kind, Optional<UntrustedText> problem) {
  /** The default protection, without a problem. */
  public static final KeyProtection DEFAULT =
      new KeyProtection(Kind.PASSWORD_FILE, Optional.empty());

  /** The source of the key ring's password, or Vault as an outer key. The weakest is first. */
  public enum Kind {
    PASSWORD_FILE,
    CREDENTIAL,
    COMMAND,
    VAULT,
    /** A kind of protection that only a newer release knows. */
    @JsonEnumDefaultValue
    OTHER
  }
}
