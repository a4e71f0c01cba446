package io.sealift.cli.command.backup;

import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.CommandErrorHandler;
import io.sealift.client.ApiClient;
import io.sealift.client.report.ExitCode;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.BackupApi;
import io.sealift.protocol.api.BackupApi.BackupState;
import io.sealift.protocol.api.BackupApi.MachineBackupJson;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code backup create}: triggers the automatic backups at once, and waits for them. */
@Command(
    name = "create",
    description = {
      "Back up the head office and all key rings now.",
      "The cluster also does this by itself, after each change and once a day. A backup contains no"
          + " images.",
      "Administrators only."
    })
public final class BackupCreateCommand extends ClientCommand {
  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException {
    client.call(BackupApi.CREATE_BACKUP);
    BackupApi.BackupsJson backups =
        BackupWaiter.awaitBackups(client, machine -> machine.state() == BackupState.PENDING);
    commandOutput.result(backups);
    if (ShortList.isLong(backups.machines())) {
      commandOutput.line(
          "Backups: %s; see: %s"
              .formatted(BackupTable.summary(backups), hints().command("status", "--all")));
    } else {
      BackupTable.print(backups, commandOutput);
    }
    backups
        .machines()
        .get(0)
        .file()
        .ifPresent(file -> commandOutput.line("The head office's last backup is " + file));
    List<String> failures = new ArrayList<>();
    for (MachineBackupJson machine : backups.machines()) {
      if (machine.state() != BackupState.SAFE && machine.state() != BackupState.LOCAL) {
        failures.add(
            "the backup of %s is not safe: %s"
                .formatted(machine.machine(), machine.reason().orElse("")));
        exitWith(ExitCode.FAILED);
      }
    }
    ShortList.lines(failures).forEach(line -> CommandErrorHandler.print(err(), line));
  }
}
