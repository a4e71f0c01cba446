package io.sealift.app.restore;

import io.sealift.app.layout.BackedUpSiteFiles;
import io.sealift.app.layout.MachineLayout;
import io.sealift.app.layout.Role;
import io.sealift.app.layout.SystemdServices;
import io.sealift.app.layout.TrialClusterLayout;
import io.sealift.app.restore.part.BackupPartRestorer;
import io.sealift.app.restore.part.RestoreContext;
import io.sealift.client.report.CommandFailure;
import io.sealift.model.RegionId;
import io.sealift.model.digest.Hashes;
import io.sealift.operations.backup.BackupContents;
import io.sealift.security.authority.RoleCertificateFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * Restores the settings and certificates of a machine's roles, including the certificate authority
 * if the machine had one.
 */
record SettingsRestorer(MachineLayout layout, String name) implements BackupPartRestorer {
  static SettingsRestorer of(TrialClusterLayout trial, RegionId region) {
    return new SettingsRestorer(trial.site(region), BackedUpSiteFiles.TRIAL_PART_PREFIX + region);
  }

  /**
   * Restores the missing settings and certificates. A settings file that is still the Debian
   * package's unconfigured template counts as missing.
   */
  @Override
  public void restore(RestoreContext context) throws IOException, CommandFailure {
    BackupContents saved = context.backup().part(name);
    requireSameMachine(saved);
    Collection<Path> configured = BackedUpSiteFiles.settingsOf(layout);
    layout.createDirectories(List.of());
    layout.createCertificateDirectories(CertificateRestorer.rolesIn(saved));
    int restoredCount = new CertificateRestorer(layout.certificates()).restore(name, context);

    for (Path file :
        Stream.concat(Stream.of(layout.s3Credentials()), Role.filesIn(directory()).stream())
            .toList()) {
      String text = saved.text(String.valueOf(file.getFileName()));
      if (!text.isEmpty() && !configured.contains(file)) {
        layout.writeSettings(
            file, canMove() ? layout.rewritePaths(agentSettings(saved), text) : text);
        restoredCount++;
      }
    }
    new SystemdServices(layout).allowDirectories();
    context.report().restoredFiles(name(), restoredCount, directory());
  }

  /**
   * Refuses to restore the head office's backup onto a machine that is set up as another site,
   * which must not receive the certificate authority's private key. The check passes if the restore
   * would add no file, for example on a reinstalled head office.
   */
  private void requireSameMachine(BackupContents saved) throws IOException, CommandFailure {
    if (Role.configuredIn(directory()).isEmpty()) {
      if (!canMove()) {
        layout.requireOwnPaths(agentSettings(saved), "the settings of the backup");
      }
      return;
    }
    BackupContents existing = BackedUpSiteFiles.contentsOf(layout);
    if (Collections.disjoint(fileHashes(saved), fileHashes(existing))
        && !existing.files().keySet().containsAll(saved.files().keySet())) {
      throw CommandFailure.refused(
          "the backup is of the head office, but %s seems to be of another machine; to make this machine the head office, first move its settings and certificates away"
              .formatted(directory()));
    }
  }

  /**
   * Whether the site may be restored to another directory. Only a site of a trial cluster may,
   * because it has no systemd services.
   */
  private boolean canMove() {
    return name.startsWith(BackedUpSiteFiles.TRIAL_PART_PREFIX);
  }

  private String agentSettings(BackupContents saved) {
    return saved.text(String.valueOf(Role.AGENT.fileIn(directory()).getFileName()));
  }

  /**
   * Returns the hashes of the settings and certificate files, to tell whether a backup comes from
   * this machine. Omits CA certificates and S3 credentials, which different machines have in
   * common.
   */
  private List<String> fileHashes(BackupContents contents) {
    return contents.files().keySet().stream()
        .filter(file ->
            !file.endsWith(RoleCertificateFiles.AUTHORITIES)
                && !layout.s3Credentials().endsWith(file))
        .map(file -> Hashes.sha256Hex(contents.bytes(file)))
        .toList();
  }

  Path directory() {
    return layout.settings();
  }
}
