package io.sealift.app.setup;

import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.security.authority.CertificateAuthority;
import io.sealift.security.authority.JoinToken;
import io.sealift.security.authority.RoleCertificateFiles;
import io.sealift.security.tls.Pem;
import io.sealift.security.tls.TlsCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

/**
 * The key pair that this machine generates to redeem a join token. It is saved before the token is
 * used, so that an interrupted join can be repeated.
 *
 * @param key the private key, with a self-signed certificate that contains the token's SHA-256 hash
 */
record JoinKeyPair(RoleCertificateFiles role, TlsCertificate key) {
  private static final String FILE = "join.pem";

  /**
   * Loads the key pair that an interrupted {@code join} has saved for this token. If there is none,
   * generates a new pair, but does not save it yet.
   */
  static JoinKeyPair of(RoleCertificateFiles role, JoinToken token) throws IOException {
    Path file = role.directory().resolve(FILE);
    boolean isSaved =
        Files.exists(file)
            && TlsCertificate.commonNameOf(Pem.certificates(file).get(0)).equals(token.id());
    return new JoinKeyPair(
        role,
        isSaved
            ? new TlsCertificate(Pem.certificates(file), Pem.privateKey(file))
            : CertificateAuthority.selfSigned(token.id(), Instant.now(), Duration.ZERO));
  }

  /** Whether this key already has a valid certificate from an earlier run. */
  boolean hasCertificate() throws IOException {
    return role.isPresent()
        && role.read().getPublicKey().equals(key.certificate().getPublicKey())
        && role.expiresAt().isAfter(Instant.now());
  }

  /** Redeems the join token for the agent's certificate, and saves the certificate. */
  void certify(JoinClient client) throws IOException, InterruptedException {
    Directories.create(role.directory());
    AtomicFile.writePrivate(
        role.directory().resolve(FILE), Pem.of(key.key()) + Pem.of(key.chain()));
    TlsCertificate signed = client.certificate();
    boolean unused = role.trust(client.authorities());
    role.write(signed);
  }
}
