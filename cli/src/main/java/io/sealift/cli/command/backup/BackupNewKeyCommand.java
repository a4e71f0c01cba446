package io.sealift.cli.command.backup;

import io.sealift.cli.argument.RecoveryKeyOption;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.terminal.SecretOutput;
import io.sealift.client.ApiClient;
import io.sealift.client.BackupDownloader;
import io.sealift.client.failure.FailureClassifier;
import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.BackupApi;
import io.sealift.protocol.api.Remedy;
import io.sealift.security.recovery.RecoveryKey;
import io.sealift.security.recovery.RecoveryKeys;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * {@code backup new-key}: generates a recovery key locally, and sends its public key to the
 * cluster.
 */
@Command(
    name = "new-key",
    description = {
      "Replace the recovery key.",
      "Name the present key with --recovery-key. It signs the new one, so the sites need no"
          + " command.",
      "Administrators only."
    })
public final class BackupNewKeyCommand extends ClientCommand {
  @Mixin private RecoveryKeyOption recoveryKey = new RecoveryKeyOption();

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    BackupApi.BackupsJson backups = client.call(BackupApi.GET_BACKUPS);
    Optional<RecoveryKey> oldKey = recoveryKey.readCopy(input(), backups);
    if (oldKey.isEmpty() && backups.recoveryKeyFile().isPresent()) {
      throw CommandFailure.refused(
          "the cluster has a recovery key: take it from %s at the head office"
              .formatted(backups.recoveryKeyFile().get()));
    }
    if (oldKey.isEmpty() && client.call(BackupApi.LIST_BACKUP_FILES).recoveryKeys().isPresent()) {
      throw CommandFailure.refused("the cluster has a recovery key: name it with --recovery-key")
          .with(
              Remedy.of(
                  "if it is lost, run at the head office",
                  "server init",
                  "--host",
                  "HOST",
                  "--new-recovery-key"));
    }
    RecoveryKey newKey = RecoveryKey.generate();
    RecoveryKeys keys =
        oldKey.isPresent()
            ? BackupDownloader.of(client, oldKey.get())
                .requireCurrentKey()
                .keys()
                .replacing(oldKey.get(), newKey)
            : RecoveryKeys.of(newKey);
    SecretOutput.protect(messages());
    // Print the key before sending it, because the request can succeed although its response is
    // lost.
    commandOutput.result(
        Map.of("recoveryKey", newKey.text(), "fingerprint", newKey.publicHalf().fingerprint()));
    commandOutput.line(newKey.text());
    if (spec().commandLine().getOut().checkError() || System.out.checkError()) {
      throw CommandFailure.failed("cannot print the new recovery key, so nothing was changed");
    }
    try {
      client.call(
          BackupApi.SET_RECOVERY_KEY,
          new BackupApi.NewRecoveryKey(keys, newKey.headOfficeSigner()));
    } catch (IOException e) {
      throw CommandFailure.failed(
              "the cluster may not have taken this key: " + FailureClassifier.message(e), e)
          .with(Remedy.of("to find out", "backup check", "--recovery-key", "KEYFILE"));
    }
    printNote(
        "This is the new recovery key. No machine keeps it, so put it into your password manager"
            + " now.");
    if (oldKey.isPresent()) {
      printNote("Keep the old key for 30 days, because the head office's earlier backups need it.");
    }
  }
}
