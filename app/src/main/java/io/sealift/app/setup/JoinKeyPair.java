package io.sealift.app.setup;

import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.security.authority.CertificateAuthority;
import io.sealift.security.authority.JoinToken;
import io.sealift.security.authority.RoleCertificate;
import io.sealift.security.tls.Pem;
import io.sealift.security.tls.TlsCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

/**
 * The key that this machine creates for one token. It is saved before the token is used, so that an
 * interrupted join can be repeated.
 *
 * @param key with a self-signed certificate, which names the token by its SHA-256
 */
record JoinKeyPair(RoleCertificate role, TlsCertificate key) {
  private static final String FILE = "join.pem";

  /** Reads the key of an earlier run with this token, or creates one in memory. */
  static JoinKeyPair of(RoleCertificate role, JoinToken token) throws IOException {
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

  /** Whether an earlier run has got a certificate for this key, which is still valid. */
  boolean hasCertificate() throws IOException {
    return role.isPresent()
        && role.read().getPublicKey().equals(key.certificate().getPublicKey())
        && role.expiresAt().isAfter(Instant.now());
  }

  /** Uses the token, and writes the certificate. */
  void certify(JoinClient client) throws IOException, InterruptedException {
    Directories.create(role.directory());
    AtomicFile.writePrivate(
        role.directory().resolve(FILE), Pem.of(key.key()) + Pem.of(key.chain()));
    TlsCertificate signed = client.certificate();
    boolean unused = role.trust(client.authorities());
    role.write(signed);
  }
}
