package io.sealift.app.restore;

import io.sealift.app.layout.BackedUpSiteFiles;
import io.sealift.app.layout.MachineLayout;
import io.sealift.app.restore.part.RestoreContext;
import io.sealift.app.restore.part.VerifiedHeadOfficeBackup;
import io.sealift.model.ReadableTime;
import io.sealift.operations.backup.BackupContents;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.security.authority.CertificateDirectory;
import io.sealift.security.authority.RoleCertificateFiles;
import io.sealift.security.tls.Pem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Restores a certificate directory from a backup, including the certificate authority if it was
 * saved. In the backup, the files' names begin with {@code tls/}.
 */
record CertificateRestorer(Path directory) {
  private static final String PREFIX = BackedUpSiteFiles.TLS_PREFIX;
  private static final String AUTHORITIES_FILE =
      PREFIX + CertificateDirectory.AUTHORITY + "/" + RoleCertificateFiles.AUTHORITIES;

  /**
   * The lifetime of reissued certificates: enough to start the processes, which then renew them.
   */
  private static final Duration REISSUED_LIFETIME = Duration.ofDays(1);

  /**
   * Returns the names of the certificate directories in a backup, such as {@code ca} and {@code
   * agent}.
   */
  static List<String> rolesIn(BackupContents saved) {
    return saved.files().keySet().stream()
        .filter(name -> name.matches(PREFIX + "\\w[\\w.-]*/.+"))
        .map(name -> name.split("/", -1)[1])
        .distinct()
        .toList();
  }

  /** Whether both this directory and the backup have an authority, and the two differ. */
  boolean hasOtherAuthority(BackupContents saved, Instant now) throws IOException {
    CertificateDirectory existing = new CertificateDirectory(directory, now, REISSUED_LIFETIME);
    return existing.hasAuthority()
        && saved.files().containsKey(AUTHORITIES_FILE)
        && Collections.disjoint(
            existing.authorities(), Pem.certificates("the backup", saved.text(AUTHORITIES_FILE)));
  }

  /**
   * Writes the missing files, and renews expired certificates. Returns the number of restored
   * files. Never restores a certificate authority that has been replaced according to a newer
   * backup, because its key may have been stolen.
   *
   * @param part the name of the backup's section that holds the certificates, such as {@code
   *     settings}
   * @throws IOException if, for example, files are missing and the newest backup is unreadable
   */
  int restore(String part, RestoreContext context) throws IOException {
    BackupContents saved = withNewestAuthorities(part, context);
    CertificateDirectory existing =
        new CertificateDirectory(directory, context.now(), REISSUED_LIFETIME);
    if (hasOtherAuthority(saved, context.now())) {
      context
          .report()
          .unchanged(
              part,
              "%s has another authority than the backup, and was kept; if sites use the saved one, empty this directory and restore again"
                  .formatted(directory));
      return 0;
    }
    int restoredCount = 0;
    for (Map.Entry<String, byte[]> entry : new TreeMap<>(saved.files()).entrySet()) {
      Path file = directory.resolve(entry.getKey().replaceFirst("^" + PREFIX, "")).normalize();
      if (entry.getKey().startsWith(PREFIX)
          && file.startsWith(directory.normalize())
          && !Files.exists(file)) {
        write(file, entry.getValue());
        restoredCount++;
      }
    }
    // Renew expired certificates, restored or not: the journal's restore needs them for Kafka.
    if (existing.hasAuthority()) {
      existing.renewAll();
    }
    return restoredCount;
  }

  /**
   * Writes a restored file. A file directly in {@code /etc/sealift/tls}, such as an operator's own
   * certificate, is written as root, because only root can write there.
   */
  private void write(Path file, byte[] content) throws IOException {
    if (Directories.parentOf(file).equals(MachineLayout.PACKAGE.certificates())) {
      MachineLayout.PACKAGE.writeSettings(file, content);
    } else {
      Directories.createMissingPrivate(Directories.parentOf(file));
      // Other users, such as that of Prometheus, read the trusted authorities.
      if (file.endsWith(RoleCertificateFiles.AUTHORITIES)) {
        AtomicFile.writePublic(file, new String(content, StandardCharsets.UTF_8));
      } else {
        AtomicFile.writePrivate(file, content);
      }
    }
  }

  /**
   * Returns the section {@code part} of the backup that the user chose. If a newer backup has other
   * certificate authorities, returns its section instead, so that a replaced authority is not
   * restored.
   */
  private BackupContents withNewestAuthorities(String part, RestoreContext context)
      throws IOException {
    BackupContents saved = context.backup().part(part);
    for (Path file : context.newerFiles()) {
      Optional<VerifiedHeadOfficeBackup> newer;
      try {
        newer = context.openNewer(file);
      } catch (IOException e) {
        if (BackedUpSiteFiles.certificatesIn(directory)
            .keySet()
            .containsAll(
                saved.files().keySet().stream().filter(name -> name.startsWith(PREFIX)).toList())) {
          return saved;
        }
        throw new IOException(
            ("%s cannot be read, and may have a newer authority: move it away, and restore again."
                    + " If you have replaced the authority since %s, replace it again afterwards")
                .formatted(file, ReadableTime.withSeconds(context.backup().createdAt())),
            e);
      }
      BackupContents newerContents =
          newer.map(backup -> backup.part(part)).orElse(new BackupContents(Map.of()));
      Set<X509Certificate> trusted = trustedAuthoritiesIn(newerContents);
      if (trusted.isEmpty()) {
        // Skip this backup: it has no certificates, or belongs to another cluster.
        continue;
      }
      if (trusted.equals(trustedAuthoritiesIn(saved))) {
        return saved;
      }
      context
          .report()
          .unchanged(
              part,
              "the authority was replaced, so missing certificates come from the backup of "
                  + ReadableTime.withSeconds(newer.orElseThrow().createdAt()));
      return newerContents;
    }
    return saved;
  }

  /**
   * Collects the CA certificates from every role's trust file in the backup. This also works for
   * sites that have no certificate authority directory.
   */
  private static Set<X509Certificate> trustedAuthoritiesIn(BackupContents saved)
      throws IOException {
    Set<X509Certificate> trusted = new HashSet<>();
    for (String name : saved.files().keySet()) {
      if (name.endsWith("/" + RoleCertificateFiles.AUTHORITIES) && !saved.text(name).isBlank()) {
        trusted.addAll(Pem.certificates(name + " in the backup", saved.text(name)));
      }
    }
    return trusted;
  }
}
