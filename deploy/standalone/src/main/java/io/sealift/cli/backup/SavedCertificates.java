package io.sealift.cli.backup;

import io.sealift.authority.CertificateDirectory;
import io.sealift.authority.RoleCertificate;
import io.sealift.cli.backup.series.Backup;
import io.sealift.cli.backup.series.BackupContents;
import io.sealift.cli.backup.series.BackupSeries;
import io.sealift.cli.backup.series.Owners;
import io.sealift.cli.backup.series.RestoreRun;
import io.sealift.file.AtomicFile;
import io.sealift.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A directory of certificates in a backup, with the authority if it is there. The files' names
 * begin with {@code tls/}.
 */
record SavedCertificates(Path directory) {
  private static final String PREFIX = "tls/";
  private static final String AUTHORITIES =
      PREFIX + CertificateDirectory.AUTHORITY + "/" + RoleCertificate.AUTHORITIES;

  /** Enough for the processes to start. They then renew their certificates as usual. */
  private static final Duration UNTIL_RENEWAL = Duration.ofDays(1);

  /** Returns the files by name, without locks and unfinished ones. */
  Map<String, byte[]> read() throws IOException {
    Map<String, byte[]> files = new HashMap<>();
    if (Files.isDirectory(directory)) {
      try (Stream<Path> all = Files.walk(directory)) {
        for (Path file : all.filter(Files::isRegularFile).toList()) {
          if (!String.valueOf(file.getFileName()).startsWith(".")) {
            files.put(PREFIX + directory.relativize(file), Files.readAllBytes(file));
          }
        }
      }
    }
    return files;
  }

  /**
   * Writes the missing files, and renews expired certificates. Returns the number of restored
   * files.
   */
  int restore(BackupContents saved, RestoreRun run) throws IOException {
    CertificateDirectory present = new CertificateDirectory(directory, run.now(), UNTIL_RENEWAL);
    if (present.hasAuthority()
        && saved.files().containsKey(AUTHORITIES)
        && Collections.disjoint(
            present.authorities(), Pem.certificates("the backup", saved.text(AUTHORITIES)))) {
      run.report()
          .unchanged(
              saved.part(),
              "%s has another authority than the backup, and was kept; if sites use the saved one, empty this directory and restore again"
                  .formatted(directory));
      return 0;
    }
    int restored = 0;
    for (Map.Entry<String, byte[]> entry : new TreeMap<>(saved.files()).entrySet()) {
      Path file = directory.resolve(entry.getKey().replaceFirst("^" + PREFIX, "")).normalize();
      if (entry.getKey().startsWith(PREFIX)
          && file.startsWith(directory.normalize())
          && !Files.exists(file)) {
        Owners.createDirectory(file.resolveSibling(""));
        AtomicFile.writePrivate(file, entry.getValue());
        restored++;
      }
    }
    if (restored > 0 && present.hasAuthority()) {
      present.renewAll();
    }
    Owners.inheritAll(directory);
    return restored;
  }

  /**
   * Warns if the directory has an authority that a newer backup than the chosen one has replaced.
   */
  void warnIfReplaced(BackupSeries series, Backup chosen, RestoreRun run) throws IOException {
    Backup newest = series.list().get(0);
    CertificateDirectory present = new CertificateDirectory(directory, run.now(), UNTIL_RENEWAL);
    if (newest.equals(chosen) || !present.hasAuthority()) {
      return;
    }
    String later;
    try {
      later = series.read(newest, run.passphrase()).text(AUTHORITIES);
    } catch (IOException e) {
      run.report()
          .unchanged(
              series.part(),
              "warning: the newest backup cannot be read; if you have replaced the authority since %s, replace it again"
                  .formatted(chosen.at()));
      return;
    }
    if (!later.isEmpty()
        && !Pem.certificates("the backup", later).containsAll(present.authorities())) {
      run.report()
          .unchanged(
              series.part(),
              "warning: %s has an authority that was replaced after this backup. For the newest one, move this directory away, and restore again without --at"
                  .formatted(directory));
    }
  }
}
