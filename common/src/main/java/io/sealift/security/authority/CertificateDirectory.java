package io.sealift.security.authority;

import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.security.tls.CertificateExpiryLog;
import io.sealift.security.tls.ClusterSocketFactory;
import io.sealift.security.tls.Pem;
import io.sealift.security.tls.TlsCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A cluster's certificates: the authority in {@code ca/}, and a directory for each role. While an
 * authority is replaced, {@code ca.pem} contains the new one and the old one, in this order. All
 * roles trust both until every role has a certificate of the new one.
 */
public final class CertificateDirectory {
  /**
   * The name of the certificate authority, as used in command-line options and as its directory
   * name.
   */
  public static final String AUTHORITY = "ca";

  /**
   * The expiry date of a CA certificate: RFC 5280's value for "never". A date computed from a wrong
   * clock could be in the past once the clock is corrected.
   */
  private static final Instant AUTHORITY_EXPIRY = Instant.parse("9999-12-31T23:59:59Z");

  private final Path root;
  private final Instant now;
  private final Duration validity;
  private final List<String> changes = new ArrayList<>();

  public CertificateDirectory(Path root, Instant now, Duration validity) {
    this.root = root;
    this.now = now;
    this.validity = validity;
  }

  /** Returns a human-readable line for each change that this object has made. */
  public List<String> changes() {
    return List.copyOf(changes);
  }

  public RoleCertificateFiles role(String name) {
    return new RoleCertificateFiles(root.resolve(name));
  }

  public boolean hasAuthority() {
    return Files.exists(authoritiesFile());
  }

  /** Returns the trusted CA certificates: the current one first, followed by the older ones. */
  public List<X509Certificate> authorities() throws IOException {
    return Pem.certificates(authoritiesFile());
  }

  /** Creates an authority. The old ones stay trusted until they are removed. */
  public void createAuthority() throws IOException {
    Path directory = root.resolve(AUTHORITY);
    Directories.create(root);
    if (!Files.exists(directory)) {
      Directories.create(directory, PosixFilePermissions.asFileAttribute(Directories.OWNER_ONLY));
    }
    List<X509Certificate> trusted = new ArrayList<>();
    TlsCertificate newAuthority =
        CertificateAuthority.create(
            ClusterSocketFactory.AUTHORITY_PREFIX + now.getEpochSecond(),
            now,
            Duration.between(now, AUTHORITY_EXPIRY));
    trusted.add(newAuthority.certificate());
    if (hasAuthority()) {
      trusted.addAll(authorities());
    }
    AtomicFile.writePrivate(directory.resolve("ca.key"), Pem.of(newAuthority.key()));
    AtomicFile.writePublic(authoritiesFile(), Pem.of(trusted));
    changes.add(trusted.size() == 1 ? "created " + AUTHORITY : "replaced " + AUTHORITY);
  }

  /** Removes all certificate authorities except the current one from the trusted list. */
  public void removeOldAuthorities() throws IOException {
    List<X509Certificate> authorities = authorities();
    if (authorities.size() > 1) {
      AtomicFile.writePublic(authoritiesFile(), Pem.of(authorities.subList(0, 1)));
      changes.add("removed the old " + AUTHORITY);
    }
  }

  public void issue(String name, Set<String> hosts) throws IOException {
    RoleCertificateFiles role = role(name);
    changes.add((role.isPresent() ? "replaced " : "created ") + name);
    issue(role, name, hosts);
  }

  /** Creates a new key and certificate, and writes them into the role's directory. */
  public void issue(RoleCertificateFiles role, String commonName, Set<String> hosts)
      throws IOException {
    role.write(authority().issue(commonName, hosts, now, validity));
  }

  /**
   * Creates a role's key and certificate, unless the role already has a certificate from the
   * current authority that covers these hosts.
   *
   * @param name the name of the role's subdirectory
   * @param commonName the certificate's CN
   */
  public void ensureCertificate(String name, String commonName, Set<String> hosts)
      throws IOException {
    RoleCertificateFiles role = role(name);
    if (!role.isPresent() || !hasIssued(role.read()) || !role.hosts().containsAll(hosts)) {
      issue(role, commonName, hosts);
    }
  }

  public void writeAuthorities(Iterable<String> names) throws IOException {
    List<X509Certificate> authorities = authorities();
    Set<String> changedRoles = new TreeSet<>();
    for (String name : names) {
      if (role(name).writeAuthorities(authorities)) {
        changedRoles.add(name);
      }
    }
    if (!changedRoles.isEmpty()) {
      changes.add("wrote ca.pem for " + String.join(", ", changedRoles));
    }
  }

  /** Loads the current certificate authority, including its private key. */
  public CertificateAuthority authority() throws IOException {
    return new CertificateAuthority(
        new TlsCertificate(
            authorities().subList(0, 1),
            Pem.privateKey(root.resolve(AUTHORITY).resolve("ca.key"))));
  }

  /**
   * Whether the current authority has signed the certificate. Replaced authorities do not count,
   * because their keys may be stolen.
   */
  public boolean hasIssued(X509Certificate certificate) throws IOException {
    return TlsCertificate.isSignedBy(certificate, authorities().subList(0, 1));
  }

  /**
   * Returns a renewed certificate for the same key. Empty unless the current authority has issued
   * the old certificate, and it is due for renewal.
   */
  public Optional<X509Certificate> renewIfDue(X509Certificate certificate) throws IOException {
    return hasIssued(certificate)
        ? authority().renewIfDue(certificate, now, validity)
        : Optional.empty();
  }

  /** The names of all roles that have a certificate here, sorted. */
  private List<String> roleNames() throws IOException {
    try (Stream<Path> paths = Files.list(root)) {
      return paths
          .map(path -> String.valueOf(path.getFileName()))
          .filter(name -> role(name).isPresent())
          .sorted()
          .toList();
    }
  }

  /** Renews every role certificate in this directory that is due for renewal. */
  public void renewAll() throws IOException {
    roleNames().forEach(name -> renew(role(name)));
  }

  /**
   * Renews the role's certificate if it is due for renewal or has expired. Failures are logged, not
   * thrown.
   */
  public void renew(RoleCertificateFiles role) {
    try {
      Optional<X509Certificate> renewed = renewIfDue(role.read());
      if (renewed.isPresent() && role.renew(renewed.get())) {
        changes.add("renewed " + role.directory().getFileName());
        CertificateExpiryLog.logRenewed(role.directory(), role.expiresAt());
      }
    } catch (IOException e) {
      CertificateExpiryLog.logRenewalFailure(e);
    }
  }

  private Path authoritiesFile() {
    return root.resolve(AUTHORITY).resolve("ca.pem");
  }
}
