package io.sealift.app.restore;

import io.sealift.app.broker.KafkaAdminOptions;
import io.sealift.app.layout.BackedUpSiteFiles;
import io.sealift.app.layout.MachineLayout;
import io.sealift.app.layout.Role;
import io.sealift.app.layout.TrialClusterLayout;
import io.sealift.app.layout.TrialDirectoryGuard;
import io.sealift.app.restore.part.BackupPartRestorer;
import io.sealift.app.restore.part.RestoreContext;
import io.sealift.app.restore.part.RestoreReport;
import io.sealift.app.restore.part.VerifiedHeadOfficeBackup;
import io.sealift.app.setup.HostOptionParser;
import io.sealift.app.setup.ServerSetup;
import io.sealift.cli.argument.PathConverter;
import io.sealift.cli.argument.RecoveryKeyOption;
import io.sealift.cli.command.CommandErrorHandler;
import io.sealift.cli.command.Subcommand;
import io.sealift.cli.terminal.GracefulStop;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.client.report.QuantityFormat;
import io.sealift.model.ReadableTime;
import io.sealift.model.RegionId;
import io.sealift.operations.backup.BackupDirectory;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.privilege.EffectiveUser;
import io.sealift.security.recovery.RecoveryKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code restore}: restores the head office's missing settings, journal and keys from a backup. */
@Command(
    name = "restore",
    description = {
      "Bring the head office back from a backup.",
      "For a remote site, use 'region add'.",
      "It keeps an intact journal and every key of a newer key ring. It can be repeated."
    })
public final class RestoreCommand extends Subcommand {

  @Parameters(
      paramLabel = "FILE",
      description =
          "A backup of the head office; for a directory, its newest one. Each remote site has them"
              + " in /var/lib/sealift/keys/backups.",
      converter = PathConverter.Unrestricted.class)
  private Path source = Path.of("");

  @Mixin private RecoveryKeyOption recoveryKey = new RecoveryKeyOption();

  @Mixin private RestoreOptions options = new RestoreOptions();

  @Option(
      names = "--replace-journal",
      description = "Replace the journal even if it is intact. Changes after the backup are lost.")
  private boolean replaceJournal;

  @Option(
      names = "--host",
      paramLabel = "HOST",
      description = "New name or address of the server, if this machine does not have the old one.")
  private @Nullable String host;

  @Override
  @SuppressWarnings("try") // The try block never refers to its resources.
  protected void run() throws IOException, InterruptedException, CommandFailure {

    host = host == null ? null : HostOptionParser.parseServerHost(host, commandOutput::line);
    RestoreReport report = new RestoreReport(commandOutput, err());
    RecoveryKey key = recoveryKey.require(input());
    VerifiedHeadOfficeBackup backup = VerifiedHeadOfficeBackup.of(resolveBackupFile(), key);
    report.unchanged(
        "backup",
        "the head office made it at %s (%s)"
            .formatted(
                ReadableTime.withSeconds(backup.createdAt()),
                QuantityFormat.age(backup.createdAt(), Instant.now())));
    RestoreContext context = new RestoreContext(backup, replaceJournal, Instant.now(), report);
    LocalInstallation localInstallation =
        options.installation(environment(), backup.has(BackedUpSiteFiles.SETTINGS_PART));
    try (GracefulStop stop = GracefulStop.ofThisThread();
        EffectiveUser.Scope services = localInstallation.actAsServices()) {
      LocalInstallation installation = restoreSettings(localInstallation, context);
      if (host != null) {
        changeHost(installation, host);
      }
      for (BackupPartRestorer part : installation.partRestorers()) {
        report.attempt(part.name(), () -> part.restore(context));
      }
      boolean hasSteps = report.needsConfirmation() || (!report.hasFailed() && report.hasChanged());
      exitWith(
          report.finish(
              hasSteps
                  ? installation.nextSteps(spec().root().name(), report.needsConfirmation())
                  : List.of()));
    }
  }

  /**
   * Changes the head office's host name in the restored settings and certificates to the value of
   * {@code --host}. Must run before the journal's restore, which connects to Kafka at that host.
   */
  private void changeHost(LocalInstallation installation, String host)
      throws IOException, InterruptedException, CommandFailure {
    Optional<MachineLayout> site =
        installation.sites().stream().map(SettingsRestorer::layout).findFirst();
    if (installation.trial().isPresent()
        || site.isEmpty()
        || !Role.configuredIn(site.get().settings()).keySet().containsAll(Set.of(Role.values()))) {
      throw CommandFailure.usage("--host: is only for the machine of 'server init'; leave it out");
    }
    RegionId region = ServerSetup.regionOf(site.get()).orElseThrow();
    ServerSetup.of(site.get(), host, region)
        .changeHost(region, spec().root().name())
        .forEach(commandOutput::line);
  }

  /**
   * Restores the sites' settings, and returns the installation that they describe. On a new
   * machine, only these settings tell which roles to restore.
   */
  private LocalInstallation restoreSettings(
      LocalInstallation localInstallation, RestoreContext context)
      throws IOException, InterruptedException, CommandFailure {
    LocalInstallation installation = localInstallation;
    if (installation.trial().isPresent()) {
      installation = withSavedSites(installation.trial().get(), installation.options(), context);
    }
    for (SettingsRestorer restorer : installation.sites()) {
      if (context.backup().has(restorer.name())) {
        restorer.restore(context);
      } else if (Role.configuredIn(restorer.directory()).isEmpty()) {

        // Record the failure and continue, because the other regions can still be restored.
        context
            .report()
            .failed(restorer.name(), ExitCode.NOT_FOUND, "the backup does not have these settings");
      }
    }
    if (installation.sites().isEmpty() && installation.partRestorers().isEmpty()) {
      throw CommandFailure.usage(
          "nothing to restore: the settings name no coordinator and no agent");
    }
    return installation;
  }

  /**
   * Describes a trial cluster's installation, including sites that now exist only in the backup.
   * Omits regions that were removed before the backup was made.
   */
  private LocalInstallation withSavedSites(
      TrialClusterLayout trial, KafkaAdminOptions kafka, RestoreContext context)
      throws IOException, CommandFailure {
    Set<RegionId> regions = new TreeSet<>(trial.regions());
    context.backup().parts().parts().keySet().stream()
        .filter(part -> part.startsWith(BackedUpSiteFiles.TRIAL_PART_PREFIX))
        .forEach(part ->
            regions.add(
                new RegionId(part.substring(BackedUpSiteFiles.TRIAL_PART_PREFIX.length()))));
    if (trial.headOfficeRegion().isPresent() && !trial.regions().containsAll(regions)) {
      requireSameCluster(trial, regions, context);
    } else if (!regions.isEmpty() && trial.headOfficeRegion().isEmpty()) {
      TrialDirectoryGuard guard = new TrialDirectoryGuard(trial);
      guard.makePrivate();
      Directories.createMissingPrivate(trial.sites());
      guard.markTrusted(environment()).ifPresent(line -> CommandErrorHandler.print(err(), line));
    }
    return LocalInstallation.ofTrial(trial, regions, kafka);
  }

  /**
   * Refuses a backup of another cluster. Its sites would not work in this trial cluster, and a
   * second head office would keep the cluster from starting.
   */
  private void requireSameCluster(
      TrialClusterLayout trial, Set<RegionId> regions, RestoreContext context)
      throws IOException, CommandFailure {
    CertificateRestorer restorer =
        new CertificateRestorer(trial.site(trial.headOfficeRegion().orElseThrow()).certificates());
    for (RegionId region : regions) {
      if (restorer.hasOtherAuthority(
          context.backup().part(BackedUpSiteFiles.TRIAL_PART_PREFIX + region), context.now())) {
        throw CommandFailure.refused(
            "the backup is of another cluster than the one in %s: name a new directory with --dir"
                .formatted(trial.root()));
      }
    }
  }

  private Path resolveBackupFile() throws IOException, CommandFailure {
    if (Files.exists(source) && !Files.isDirectory(source)) {
      return source;
    }
    BackupDirectory directory = new BackupDirectory(source);
    Path newest =
        directory.files().stream()
            .findFirst()
            .orElseThrow(() -> CommandFailure.notFound("no backups in " + source));
    try {
      SealedBackup.read(newest);
      return newest;
    } catch (IOException e) {
      // Only suggest the older backup instead of using it, because it lacks recent changes.
      Path intact = directory.list().stream().findFirst().orElseThrow(() -> e).file();
      throw new IOException("%s; the newest intact one is %s".formatted(e.getMessage(), intact), e);
    }
  }
}
