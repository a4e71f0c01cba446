package io.sealift.security.tls;

import io.sealift.runtime.file.Directories;
import io.sealift.runtime.privilege.SymlinkSafeFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import javax.net.ssl.SSLContext;

/**
 * The operating system's CA certificates, found as OpenSSL and curl find them: in a bundle file and
 * in a directory of hash-named files. They are trusted for all servers outside the cluster, and
 * never for the cluster's own. Java's {@code cacerts} is never used. Each new TLS session reads the
 * files again, so a running service notices a change.
 *
 * @param root the root of the file system, for the distributions' paths
 */
public record SystemTrustStore(Map<String, String> environment, Path root) {
  private static final String FILE_VARIABLE = "SSL_CERT_FILE";
  private static final String DIRECTORY_VARIABLE = "SSL_CERT_DIR";

  /**
   * The CA bundles of the Linux distributions. Only the first that exists is used, because another
   * one may be a forgotten copy.
   */
  private static final List<String> BUNDLES =
      List.of(
          "etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", // RHEL, Fedora
          "etc/ssl/ca-bundle.pem", // SUSE
          "etc/ssl/certs/ca-certificates.crt", // Debian, Ubuntu, Alpine, Arch
          "etc/pki/tls/certs/ca-bundle.crt",
          "etc/ssl/cert.pem");

  private static final String BEGIN = "-----BEGIN CERTIFICATE-----";
  private static final int MAX_FILE_BYTES = 16 << 20;

  public static SystemTrustStore of(Map<String, String> environment) {
    return new SystemTrustStore(environment, Path.of("/"));
  }

  public static SystemTrustStore ofProcess() {
    return of(System.getenv());
  }

  /** Returns a TLS context for clients. The CA files are not read until a handshake needs them. */
  public SSLContext context() {
    SSLContext context = TrustedAuthorities.context(trustManager());
    // Expire TLS sessions after a minute instead of a day: a resumed session checks no certificate,
    // so a removed authority would stay trusted.
    context.getClientSessionContext().setSessionTimeout(60);
    return context;
  }

  ReloadingTrustStore trustManager() {
    return new ReloadingTrustStore(this::issuersOf, this::allAuthoritiesFor);
  }

  List<X509Certificate> allAuthoritiesFor(List<X509Certificate> chain) throws IOException {
    try {
      return authorities();
    } catch (IOException e) {
      if (ClusterSocketFactory.authorityName(chain.get(0)).isPresent()) {
        // The issuer is a Sealift cluster's CA, so missing system CAs are not the problem. Let the
        // handshake fail with an untrusted certificate instead.
        return List.of();
      }
      throw e;
    }
  }

  /**
   * Reads all authorities.
   *
   * @throws IOException if there are none, or an environment variable names a missing file
   */
  public List<X509Certificate> authorities() throws IOException {
    List<X509Certificate> authorities = readBundle(encoded -> true);
    String directories =
        environmentVariable(DIRECTORY_VARIABLE).orElse(root.resolve("etc/ssl/certs").toString());
    for (String name : directories.split(":", -1)) {
      Path directory = Path.of(name);
      if (!name.isEmpty() && Files.isDirectory(directory) && Files.isReadable(directory)) {
        for (Path file : Directories.list(directory)) {
          if (String.valueOf(file.getFileName()).matches("[0-9a-f]{8}\\.[0-9]+")
              && isReadableFile(file)) {
            authorities.addAll(read(file, encoded -> true));
          }
        }
      }
    }
    if (authorities.isEmpty()) {
      throw new IOException(
          "this machine trusts no authority; install the package ca-certificates, or name a PEM"
              + " file in "
              + FILE_VARIABLE);
    }
    return authorities.stream().distinct().toList();
  }

  /**
   * Returns only those CA certificates of the bundle that contain an issuer name of this chain.
   * This is tried first, because parsing the whole bundle would slow down short commands.
   */
  List<X509Certificate> issuersOf(List<X509Certificate> chain) throws IOException {
    List<String> issuerNames =
        chain.stream()
            .map(certificate -> latin1(certificate.getIssuerX500Principal().getEncoded()))
            .toList();
    return readBundle(encoded -> issuerNames.stream().anyMatch(encoded::contains));
  }

  private List<X509Certificate> readBundle(Predicate<String> filter) throws IOException {
    Optional<Path> configuredBundle = environmentVariable(FILE_VARIABLE).map(Path::of);
    if (configuredBundle.isPresent() && !isReadableFile(configuredBundle.get())) {
      throw new IOException(
          "%s: %s: %s"
              .formatted(
                  FILE_VARIABLE,
                  configuredBundle.get(),
                  Directories.missingFileReason(configuredBundle.get())));
    }
    Optional<Path> bundle =
        configuredBundle.or(() ->
            BUNDLES.stream()
                .map(root::resolve)
                .filter(SystemTrustStore::isReadableFile)
                .findFirst());
    return bundle.isPresent() ? read(bundle.get(), filter) : new ArrayList<>();
  }

  private Optional<String> environmentVariable(String name) {
    return Optional.ofNullable(environment.get(name)).filter(value -> !value.isBlank());
  }

  private static boolean isReadableFile(Path file) {
    return Files.isRegularFile(file) && Files.isReadable(file);
  }

  private static List<X509Certificate> read(Path file, Predicate<String> filter)
      throws IOException {
    String pem;
    try (InputStream content = SymlinkSafeFile.newInputStream(file)) {
      pem = latin1(content.readNBytes(MAX_FILE_BYTES));
    }
    List<X509Certificate> certificates = new ArrayList<>();
    for (int offset = pem.indexOf(BEGIN); offset >= 0; offset = pem.indexOf(BEGIN, offset)) {
      offset += BEGIN.length();
      try {
        byte[] encoded =
            Base64.getMimeDecoder()
                .decode(pem.substring(offset, Math.max(offset, pem.indexOf('-', offset))));
        if (filter.test(latin1(encoded))) {
          certificates.add(
              (X509Certificate)
                  CertificateFactory.getInstance("X.509")
                      .generateCertificate(new ByteArrayInputStream(encoded)));
        }
      } catch (CertificateException | IllegalArgumentException e) {
        // Skip a certificate that Java, which is stricter than OpenSSL, cannot parse. The others
        // stay usable.
      }
    }
    return certificates;
  }

  private static String latin1(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  /** Omits the environment, which may contain secrets. */
  @Override
  public String toString() {
    return "SystemTrustStore";
  }
}
