package io.sealift.site.backup;

import io.sealift.cipher.Passphrase;
import io.sealift.cli.command.Subcommand;
import io.sealift.cli.terminal.GracefulStop;
import io.sealift.client.report.Amounts;
import io.sealift.client.report.CommandFailure;
import io.sealift.site.backup.series.BackupSeries;
import io.sealift.site.backup.series.Part;
import io.sealift.site.backup.series.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code backup}: saves the parts of this machine. */
@Command(
    name = "backup",
    description = {
      "Save the cluster state, key rings and secrets of this machine.",
      "The backup is encrypted, and the cluster keeps working. It does not contain the images."
    })
public final class BackupCommand extends Subcommand {

  @Mixin private BackupOptions options = new BackupOptions();

  @Option(
      names = "--keep-days",
      defaultValue = "30",
      paramLabel = "N",
      description = "Keep one backup for each of N days, besides the newest 24; by default 30.")
  private int days;

  @Override
  @SuppressWarnings("try") // The stop only has to be open.
  protected void run() throws IOException, InterruptedException, CommandFailure {
    if (days < 0) {
      throw CommandFailure.usage("--keep-days: must not be negative");
    }
    Passphrase passphrase = options.passphrase(input());
    Report report = new Report(printout, err());
    // One time for all parts, so that --at finds them together.
    Instant now = Instant.now();
    try (GracefulStop stop = GracefulStop.ofThisThread()) {
      for (Part part : parts()) {
        report.attempt(part.name(), () -> backUp(part, passphrase, now, report));
      }
    }
    exitWith(report.end(List.of()));
  }

  private List<Part> parts() throws IOException, CommandFailure {
    Installation installation = options.installation(environment(), false);
    List<Part> parts = new ArrayList<>(installation.parts());
    parts.addAll(installation.sites());
    if (parts.isEmpty() && installation.trial().isPresent()) {
      throw CommandFailure.usage(
          "nothing to back up: %s holds no cluster; name one with --dir, or the settings of a role with --config"
              .formatted(installation.trial().get().root()));
    }
    if (parts.isEmpty()) {
      throw CommandFailure.usage(
          "nothing to back up: the settings name no coordinator and no agent");
    }
    return parts;
  }

  private void backUp(Part part, Passphrase passphrase, Instant now, Report report)
      throws IOException, InterruptedException, CommandFailure {
    BackupSeries series = new BackupSeries(options.backups(), part.name());
    BackupSeries.Written written = part.backUp(series, passphrase, now);
    Path file = written.backup().file();
    report.changed(part.name(), "saved %s (%s)".formatted(file, Amounts.bytes(Files.size(file))));
    written
        .kept()
        .ifPresent(
            kept ->
                report.unchanged(
                    part.name(),
                    "%s has something that the new backup lacks, so it is never deleted"
                        .formatted(kept.file())));
    series.prune(days, now);
    if (written.backup().at().isAfter(now.plus(Duration.ofDays(1)))) {
      report.unchanged(
          part.name(),
          "%s has backups from the future, so the names of new ones are later still: check the clock"
              .formatted(series.directory()));
    }
  }
}
