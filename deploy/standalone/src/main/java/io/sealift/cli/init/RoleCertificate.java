package io.sealift.cli.init;

import io.sealift.file.AtomicFile;
import io.sealift.file.Directories;
import io.sealift.tls.Pem;
import io.sealift.tls.TlsCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * One role's directory. It contains the certificate {@code tls.pem}, its key {@code tls.key}, both
 * in one file for Kafka {@code kafka.pem}, and the trusted authorities {@code ca.pem}.
 */
record RoleCertificate(Path directory) {
  static final String CERTIFICATE = "tls.pem";
  static final String KEY = "tls.key";
  static final String BOTH = "kafka.pem";
  static final String AUTHORITIES = "ca.pem";

  /** The properties of a Kafka client that uses the certificate in this directory. */
  static Map<String, String> clientProperties(Path directory) {
    return Map.of(
        "security.protocol", "SSL",
        "ssl.keystore.type", "PEM",
        "ssl.keystore.location", directory.resolve(BOTH).toString(),
        "ssl.truststore.type", "PEM",
        "ssl.truststore.location", directory.resolve(AUTHORITIES).toString());
  }

  /** Whether all files of a certificate exist. */
  boolean isPresent() {
    return List.of(CERTIFICATE, KEY, BOTH).stream()
        .allMatch(name -> Files.isRegularFile(directory.resolve(name)));
  }

  X509Certificate read() throws IOException {
    return Pem.certificates(directory.resolve(CERTIFICATE)).get(0);
  }

  Instant expiresAt() throws IOException {
    return read().getNotAfter().toInstant();
  }

  /** The host names and addresses in the certificate. */
  Set<String> hosts() throws IOException {
    return TlsCertificate.hostsOf(read());
  }

  boolean isSignedBy(X509Certificate authority) throws IOException {
    try {
      read().verify(authority.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  /** Writes Kafka's file last: a process that waits for this file then finds the others. */
  void write(TlsCertificate issued) throws IOException {
    Directories.create(directory);
    String certificate = Pem.of(issued.chain());
    String key = Pem.of(issued.key());
    AtomicFile.writePrivate(directory.resolve(KEY), key);
    AtomicFile.writePublic(directory.resolve(CERTIFICATE), certificate);
    AtomicFile.writePrivate(directory.resolve(BOTH), key + certificate);
  }

  /** Writes the trusted authorities. Returns whether they have changed. */
  boolean trust(List<X509Certificate> authorities) throws IOException {
    Path file = directory.resolve(AUTHORITIES);
    String wanted = Pem.of(authorities);
    if (Files.isRegularFile(file) && Files.readString(file).equals(wanted)) {
      return false;
    }
    AtomicFile.writePublic(file, wanted);
    return true;
  }
}
