package io.sealift.protocol.message;

import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import java.util.Optional;

/**
 * How a region's keys are protected and whether they are usable, as reported by one agent.
 *
 * @param problem why the keys cannot be used now, such as a sealed Vault; absent while they work
 */
public record KeyProtection(Kind kind, Optional<UntrustedText> problem) {
  /** The default status: the keys are protected by a password file, and are usable. */
  public static final KeyProtection DEFAULT =
      new KeyProtection(Kind.PASSWORD_FILE, Optional.empty());

  /**
   * How a region's keys are protected, from weakest to strongest: by a key ring password from a
   * file, a systemd credential, the machine's TPM or a command, or by Vault, which encrypts each
   * wrapped data key once more.
   */
  public enum Kind {
    PASSWORD_FILE,
    CREDENTIAL,
    TPM,
    COMMAND,
    VAULT,
    /** A kind of protection that only a newer release knows. */
    @JsonEnumDefaultValue
    OTHER
  }
}
