package io.sealift.cli.command.backup;

import io.sealift.cli.argument.RecoveryKeyOption;
import io.sealift.cli.command.ClientCommand;
import io.sealift.client.ApiClient;
import io.sealift.client.BackupDownloader;
import io.sealift.client.NoCoordinatorException;
import io.sealift.client.RestFailure;
import io.sealift.client.failure.FailureClassifier;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.QuantityFormat;
import io.sealift.model.RegionId;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.BackupApi;
import io.sealift.protocol.api.BackupApi.BackupFileJson;
import io.sealift.protocol.api.BackupApi.BackupState;
import io.sealift.protocol.api.BackupApi.MachineBackupJson;
import io.sealift.protocol.api.Remedy;
import io.sealift.security.recovery.RecoveryKey;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * {@code backup check}: verifies that the user's recovery key decrypts the last backup of each
 * machine.
 */
@Command(
    name = "check",
    description = {
      "Check that your recovery key opens the last backup of each machine.",
      "The key is not sent, and no backup changes. The head office then deletes its copy.",
      "Administrators only."
    })
public final class BackupCheckCommand extends ClientCommand {
  @Mixin private RecoveryKeyOption recoveryKey = new RecoveryKeyOption();

  private record Checked(
      Optional<RegionId> region, Optional<Instant> lastAt, Optional<String> failure) {
    List<String> row() {
      return List.of(
          region.map(RegionId::value).orElse(MachineBackupJson.HEAD_OFFICE),
          lastAt.map(at -> QuantityFormat.age(at, Instant.now())).orElse("never"),
          failure.orElse("opens"));
    }
  }

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    RecoveryKey key = recoveryKey.requireCopy(input(), client.call(BackupApi.GET_BACKUPS));
    // Wait for machines that have no backup yet, because users run this command right after the
    // setup.
    BackupApi.BackupsJson status =
        BackupWaiter.awaitBackups(
            client,
            machine ->
                machine.lastAt().isEmpty()
                    && (machine.state() == BackupState.PENDING
                        || machine.state() == BackupState.OFF));
    BackupDownloader downloader = BackupDownloader.of(client, key).requireCurrentKey();
    List<Checked> results = new ArrayList<>();
    for (MachineBackupJson machine : status.machines()) {
      results.add(check(downloader, machine));
    }
    commandOutput.result(Map.of("machines", results));
    commandOutput.line(
        "This is the cluster's recovery key (fingerprint %s)."
            .formatted(key.publicHalf().fingerprint()));
    if (ShortList.isLong(results)) {
      List<Checked> failed =
          results.stream().filter(result -> result.failure().isPresent()).toList();
      commandOutput.line(
          "%d of %d backups open; --json shows each."
              .formatted(results.size() - failed.size(), results.size()));
      ShortList.grouped(
              failed, result -> result.row().get(0), result -> result.failure().orElseThrow())
          .forEach(commandOutput::line);
    } else {
      commandOutput.table(
          List.of("BACKUP OF", "LAST", "RESULT"), results.stream().map(Checked::row).toList());
    }
    if (results.stream().anyMatch(result -> result.failure().isPresent())) {
      throw CommandFailure.failed("not every machine has a backup that opens")
          .with(Remedy.of("to make new ones", "backup create"));
    }
    client.call(BackupApi.NOTE_RECOVERY_KEY_CHECK, new BackupApi.RecoveryKeyProof(key.proof()));
    status
        .recoveryKeyFile()
        .ifPresent(file -> commandOutput.line("The head office has deleted %s.".formatted(file)));
    commandOutput.line("It opens all of them. Keep it away from the cluster.");
  }

  private static Checked check(BackupDownloader downloader, MachineBackupJson machine)
      throws IOException, InterruptedException {
    Optional<BackupFileJson> lastBackup =
        downloader.ofMachine(machine.region()).filter(BackupFileJson::inUse).findFirst();
    Optional<String> failure = Optional.empty();
    try {
      downloader.open(
          lastBackup.orElseThrow(
              () -> new IOException(machine.reason().orElse("there is no backup"))),
          OutputStream.nullOutputStream());
    } catch (IOException e) {
      // If the coordinator is unavailable, fail the command instead of reporting the backup as
      // broken.
      if (e instanceof NoCoordinatorException
          || (e instanceof RestFailure response && !response.isFinalRefusal())) {
        throw e;
      }
      failure = Optional.of(FailureClassifier.message(e));
    }
    return new Checked(machine.region(), lastBackup.map(BackupFileJson::storedAt), failure);
  }
}
