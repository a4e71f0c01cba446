package io.sealift.app.layout;

import io.sealift.coordinator.CoordinatorSettings;
import io.sealift.coordinator.account.CoordinatorDataDirectory;
import io.sealift.coordinator.backup.HeadOfficeBackupSource;
import io.sealift.coordinator.certificate.CertificateAuthoritySettings;
import io.sealift.operations.backup.BackupContents;
import io.sealift.security.authority.CertificateDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings and certificates that the head office's backup contains.
 *
 * @param sites the sites to back up, keyed by the name of their section in the backup
 * @param authority the directory of the online authority, if the coordinator has one
 */
public record BackedUpSiteFiles(Map<String, MachineLayout> sites, Optional<Path> authority)
    implements HeadOfficeBackupSource.MachineFiles {
  /** The name of the backup part with an installed site's settings. */
  public static final String SETTINGS_PART = "settings";

  /**
   * In the backup of a trial cluster, each site's section is named by this prefix plus the region.
   */
  public static final String TRIAL_PART_PREFIX = SETTINGS_PART + "-";

  /**
   * The name of the backup's section for a certificate authority that is saved without a site's
   * settings, as for a coordinator in a container.
   */
  public static final String AUTHORITY_PART = "authority";

  /** The prefix of certificate files within a backup part. */
  public static final String TLS_PREFIX = "tls/";

  /**
   * Selects the files that a coordinator backs up: its site's settings and certificates. If it has
   * no standard settings file, as in a container, only its certificate authority is selected.
   */
  public static BackedUpSiteFiles of(CoordinatorSettings coordinator, Optional<Path> config) {
    return new BackedUpSiteFiles(
        config
            .flatMap(Role.COORDINATOR::siteOf)
            .map(layout -> Map.of(SETTINGS_PART, layout))
            .orElse(Map.of()),
        coordinator.authority().map(CertificateAuthoritySettings::directory));
  }

  /**
   * Selects the files to back up for a trial cluster. Includes every site, because all sites share
   * the head office's machine.
   */
  public static BackedUpSiteFiles of(CoordinatorSettings coordinator, TrialClusterLayout trial) {
    return new BackedUpSiteFiles(
        coordinator.regions().stream()
            .collect(Collectors.toMap(region -> TRIAL_PART_PREFIX + region, trial::site)),
        coordinator.authority().map(CertificateAuthoritySettings::directory));
  }

  /**
   * Reads the files to back up. Fails if the machine has lost its settings or its authority, so
   * that an incomplete backup cannot displace the good ones.
   */
  @Override
  public Map<String, BackupContents> read() throws IOException {
    Map<String, BackupContents> parts = new HashMap<>();
    for (Map.Entry<String, MachineLayout> site : sites.entrySet()) {
      if (!Files.exists(Role.COORDINATOR.fileIn(site.getValue().settings()))
          && settingsOf(site.getValue()).isEmpty()) {
        throw new IOException(site.getValue().settings() + " has no settings");
      }
      parts.put(site.getKey(), contentsOf(site.getValue()));
    }
    if (authority.isPresent()) {
      var _ = new CertificateDirectory(authority.get(), Instant.now(), Duration.ZERO).authority();
      if (sites.values().stream()
          .noneMatch(layout -> layout.certificates().equals(authority.get()))) {
        parts.put(AUTHORITY_PART, new BackupContents(certificatesIn(authority.get())));
      }
    }
    return parts;
  }

  public static BackupContents contentsOf(MachineLayout layout) throws IOException {
    Map<String, byte[]> files = certificatesIn(layout.certificates());
    for (Path file : settingsOf(layout)) {
      files.put(String.valueOf(file.getFileName()), Files.readAllBytes(file));
    }
    return new BackupContents(files);
  }

  /** Returns the paths of the configured roles' settings files, and of the S3 credentials file. */
  public static List<Path> settingsOf(MachineLayout layout) throws IOException {
    return Stream.concat(
            Role.configuredIn(layout.settings()).values().stream(),
            Stream.of(layout.s3Credentials()).filter(Files::exists))
        .toList();
  }

  /**
   * Reads the files of a certificate directory, keyed by their name in the backup. Skips lock
   * files, half-written files, and the recovery key of a data directory inside it.
   */
  public static Map<String, byte[]> certificatesIn(Path directory) throws IOException {
    Map<String, byte[]> files = new HashMap<>();
    if (Files.isDirectory(directory)) {
      try (Stream<Path> paths = Files.walk(directory)) {
        for (Path file : paths.filter(Files::isRegularFile).toList()) {
          if (!String.valueOf(file.getFileName()).matches("\\..*|.*\\.new")
              && !file.endsWith(CoordinatorDataDirectory.SECRET_RECOVERY_FILE)) {
            files.put(TLS_PREFIX + directory.relativize(file), Files.readAllBytes(file));
          }
        }
      } catch (UncheckedIOException e) {
        throw e.getCause();
      }
    }
    return files;
  }
}
