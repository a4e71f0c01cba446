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
import java.util.List;

/**
 * The key pair that this machine generates to redeem a join token. It is saved before the token is
 * used, so that an interrupted join can be repeated.
 *
 * @param key the private key, with a self-signed certificate that contains the token's SHA-256 hash
 */
record JoinKeyPair(RoleCertificateFiles certificateFiles, TlsCertificate key) {
  private static final String FILE = "join.pem";

  /** The files that a join writes into the directory of the certificate. */
  static final List<String> ALL_FILES =
      List.of(
          FILE,
          "tls.key",
          "tls.pem",
          RoleCertificateFiles.KEY_AND_CERTIFICATE,
          RoleCertificateFiles.AUTHORITIES);

  /**
   * Loads the key pair that an interrupted {@code join} has saved for this token. If there is none,
   * generates a new pair, but does not save it yet.
   */
  static JoinKeyPair of(RoleCertificateFiles certificateFiles, JoinToken token) throws IOException {
    Path file = certificateFiles.directory().resolve(FILE);
    boolean isSaved =
        Files.exists(file)
            && TlsCertificate.commonNameOf(Pem.certificates(file).get(0)).equals(token.id());
    return new JoinKeyPair(
        certificateFiles,
        isSaved
            ? new TlsCertificate(Pem.certificates(file), Pem.privateKey(file))
            : CertificateAuthority.selfSigned(token.id(), Instant.now(), Duration.ZERO));
  }

  /** Whether this key already has a valid certificate from an earlier run. */
  boolean hasCertificate() throws IOException {
    return certificateFiles.isPresent()
        && certificateFiles.read().getPublicKey().equals(key.certificate().getPublicKey())
        && certificateFiles.expiresAt().isAfter(Instant.now());
  }

  /** Redeems the join token for the agent's certificate, and saves the certificate. */
  void obtainCertificate(JoinClient client) throws IOException, InterruptedException {
    Directories.create(certificateFiles.directory());
    AtomicFile.writePrivate(
        certificateFiles.directory().resolve(FILE), Pem.of(key.key()) + Pem.of(key.chain()));
    TlsCertificate signed = client.requestCertificate();
    var _ = certificateFiles.writeAuthorities(client.authorities());
    certificateFiles.write(signed);
  }
}
