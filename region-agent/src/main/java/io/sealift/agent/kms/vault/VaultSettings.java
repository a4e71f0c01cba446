package io.sealift.agent.kms.vault;

import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/**
 * How to reach a key of Vault's transit engine.
 *
 * @param key the engine's mount and the key's name, as {@code transit/south}
 * @param authorities a PEM file of trusted CA certificates; defaults to the JDK's trust store
 */
public record VaultSettings(
    URI url, String key, Path tokenFile, Optional<Path> authorities, Optional<String> namespace) {
  /**
   * Returns the Vault API path of an operation on the key, for example {@code
   * transit/encrypt/south}.
   */
  String path(String operation) {
    int slash = key.lastIndexOf('/');
    return key.substring(0, slash + 1) + operation + key.substring(slash);
  }
}
