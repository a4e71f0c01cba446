package io.sealift.net.tunnel;

import io.sealift.security.signature.AccessKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Proves who opens a tunnel. Thread-safe. */
@FunctionalInterface
public interface TunnelCredentials {
  TunnelCredentials NONE = (challenge, target) -> Optional.empty();

  Optional<TunnelProof> prove(String challenge, TunnelTarget target) throws IOException;

  static TunnelCredentials of(AccessKey key) {

    return new OfKey(key);
  }

  /**
   * Signs with the certificate and key in a PEM file. It is read for each tunnel, because
   * certificates are renewed.
   */
  static TunnelCredentials ofSite(Path file) {
    return (challenge, target) -> Optional.of(TunnelProof.of(file, challenge, target));
  }

  /** A record, so that the dialers of one key are equal, and share their remembered route. */
  record OfKey(AccessKey key) implements TunnelCredentials {
    @Override
    public Optional<TunnelProof> prove(String challenge, TunnelTarget target) {
      return Optional.of(TunnelProof.of(key, challenge, target));
    }
  }
}
