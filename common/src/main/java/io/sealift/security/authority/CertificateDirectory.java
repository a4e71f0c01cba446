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
  private static final Instant AUTHORITY_END = Instant.parse("9999-12-31T23:59:59Z");

  private final Path root;
  private final Instant now;
  private final Duration valid;
  private final List<String> done = new ArrayList<>();

  public CertificateDirectory(Path root, Instant now, Duration valid) {
    this.root = root;
    this.now = now;
    this.valid = valid;
  }

  /** Returns a human-readable line for each change that this object has made. */
  public List<String> done() {
    return List.copyOf(done);
  }

  public RoleCertificateFiles role(String name) {
    return new RoleCertificateFiles(root.resolve(name));
  }

  public boolean hasAuthority() {
    return Files.exists(authorityCertificates());
  }

  /** Returns the trusted CA certificates: the current one first, followed by the older ones. */
  public List<X509Certificate> authorities() throws IOException {
    return Pem.certificates(authorityCertificates());
  }

  /** Creates an authority. The old ones stay trusted until they are removed. */
  public void createAuthority() throws IOException {
    Path directory = root.resolve(AUTHORITY);
    Directories.create(root);
    if (!Files.exists(directory)) {
      Directories.create(directory, PosixFilePermissions.asFileAttribute(Directories.OWNER_ONLY));
    }
    List<X509Certificate> trusted = new ArrayList<>();
    TlsCertificate created =
        CertificateAuthority.create(
            ClusterSocketFactory.AUTHORITY_PREFIX + now.getEpochSecond(),
            now,
            Duration.between(now, AUTHORITY_END));
    trusted.add(created.certificate());
    if (hasAuthority()) {
      trusted.addAll(authorities());
    }
    AtomicFile.writePrivate(directory.resolve("ca.key"), Pem.of(created.key()));
    AtomicFile.writePublic(authorityCertificates(), Pem.of(trusted));
    done.add(trusted.size() == 1 ? "created " + AUTHORITY : "replaced " + AUTHORITY);
  }

  /** Removes all certificate authorities except the current one from the trusted list. */
  public void removeOldAuthorities() throws IOException {
    List<X509Certificate> authorities = authorities();
    if (authorities.size() > 1) {
      AtomicFile.writePublic(authorityCertificates(), Pem.of(authorities.subList(0, 1)));
      done.add("removed the old " + AUTHORITY);
    }
  }

  public void issue(String name, Set<String> hosts) throws IOException {
    RoleCertificateFiles role = role(name);
    done.add((role.isPresent() ? "replaced " : "created ") + name);
    issue(role, name, hosts);
  }

  /** Creates a new key and certificate, and writes them into the role's directory. */
  public void issue(RoleCertificateFiles role, String commonName, Set<String> hosts)
      throws IOException {
    role.write(authority().issue(commonName, hosts, now, valid));
  }

  /**
   * Creates a role's key and certificate, unless the role already has a certificate from the
   * current authority that covers these hosts.
   *
   * @param name the name of the role's subdirectory
   * @param commonName the certificate's CN
   */
  public void ensure(String name, String commonName, Set<String> hosts) throws IOException {
    RoleCertificateFiles role = role(name);
    if (!role.isPresent() || !hasIssued(role.read()) || !role.hosts().containsAll(hosts)) {
      issue(role, commonName, hosts);
    }
  }

  public void writeAuthorities(Iterable<String> names) throws IOException {
    List<X509Certificate> authorities = authorities();
    Set<String> changed = new TreeSet<>();
    for (String name : names) {
      if (role(name).trust(authorities)) {
        changed.add(name);
      }
    }
    if (!changed.isEmpty()) {
      done.add("wrote ca.pem for " + String.join(", ", changed));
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
  public Optional<X509Certificate> renewed(X509Certificate old) throws IOException {
    return hasIssued(old) ? authority().renewed(old, now, valid) : Optional.empty();
  }

  /** The names of all roles that have a certificate here, sorted. */
  private List<String> roles() throws IOException {
    try (Stream<Path> all = Files.list(root)) {
      return all.map(path -> String.valueOf(path.getFileName()))
          .filter(name -> role(name).isPresent())
          .sorted()
          .toList();
    }
  }

  /** Renews every role certificate in this directory that is due for renewal. */
  public void renewAll() throws IOException {
    roles().forEach(name -> renew(role(name)));
  }

  /**
   * Renews the role's certificate if it is due for renewal or has expired. Failures are logged, not
   * thrown.
   */
  public void renew(RoleCertificateFiles role) {
    try {
      Optional<X509Certificate> renewed = renewed(role.read());
      if (renewed.isPresent() && role.renew(renewed.get())) {
        done.add("renewed " + role.directory().getFileName());
        CertificateExpiryLog.renewed(role.directory(), role.expiresAt());
      }
    } catch (IOException e) {
      CertificateExpiryLog.notRenewed(e);
    }
  }

  private Path authorityCertificates() {
    return root.resolve(AUTHORITY).resolve("ca.pem");
  }
}
