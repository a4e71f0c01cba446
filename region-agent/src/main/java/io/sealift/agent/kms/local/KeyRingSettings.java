package io.sealift.agent.kms.local;

import io.sealift.agent.kms.vault.VaultSettings;
import io.sealift.protocol.message.KeyProtection;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Where an agent's key ring is, and what protects it.
 *
 * @param directory holds the ring, unless the region's bucket does
 * @param credential the name of a systemd credential that replaces the password file
 * @param command a shell command whose output replaces the password file
 * @param vault if present, this Vault key protects the ring instead of a password
 */
public record KeyRingSettings(
    Path directory,
    Path passwordFile,
    Optional<String> credential,
    Optional<String> command,
    Optional<VaultSettings> vault) {
  /** Returns the settings of a key ring with its password file in the same directory. */
  public static KeyRingSettings in(Path directory) {
    return new KeyRingSettings(
        directory,
        directory.resolve("password"),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /** Looks at the password file, because it may be bound to the TPM at any time. */
  public KeyProtection.Kind kind() {
    if (vault.isPresent()) {
      return KeyProtection.Kind.VAULT;
    }
    if (credential.isPresent()) {
      return KeyProtection.Kind.CREDENTIAL;
    }
    if (command.isPresent()) {
      return KeyProtection.Kind.COMMAND;
    }
    return new TpmBinding(passwordFile).isBound()
        ? KeyProtection.Kind.TPM
        : KeyProtection.Kind.PASSWORD_FILE;
  }
}
