package io.sealift.site.backup;

import io.sealift.authority.CertificateDirectory;
import io.sealift.cipher.Passphrase;
import io.sealift.site.backup.series.Backup;
import io.sealift.site.backup.series.BackupContents;
import io.sealift.site.backup.series.BackupSeries;
import io.sealift.site.backup.series.Part;
import io.sealift.site.backup.series.RestoreRun;
import io.sealift.tls.CertificateTrust;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;

/** The online authority of a coordinator, where no {@link SettingsPart} has it. */
record AuthorityPart(Path directory) implements Part {
  @Override
  public String name() {
    return "authority";
  }

  @Override
  public BackupSeries.Written backUp(BackupSeries series, Passphrase passphrase, Instant now)
      throws IOException {
    // Fails without the key. The last backup of each authority is never deleted.
    X509Certificate authority =
        new CertificateDirectory(directory, now, Duration.ZERO).authority().self().certificate();
    Map<String, Instant> holds = Map.of(CertificateTrust.sha256(authority), BackupContents.FOREVER);
    return series.write(
        new BackupContents(name(), Set.of(), holds, new SavedCertificates(directory).read()),
        rest -> {},
        passphrase,
        now);
  }

  @Override
  public void restore(BackupSeries series, RestoreRun run) throws IOException {
    Backup backup = run.chosenOrOldest(series);
    int restored =
        new SavedCertificates(directory)
            .restore(series, backup, series.read(backup, run.passphrase()), run);
    run.report().restoredFiles(name(), restored, directory, backup);
  }
}
