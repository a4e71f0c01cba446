package io.sealift.cli.command.backup;

import io.sealift.cli.terminal.CommandOutput;
import io.sealift.cli.terminal.DisplayText;
import io.sealift.client.report.QuantityFormat;
import io.sealift.protocol.api.BackupApi;
import io.sealift.protocol.api.BackupApi.MachineBackupJson;
import java.time.Instant;
import java.util.List;

/** Prints each machine's last backup, and the other machines that keep a copy of it. */
public final class BackupTable {
  private static final int NAMED_PLACES = 3;

  private BackupTable() {}

  public static void print(BackupApi.BackupsJson backups, CommandOutput printout) {

    printout.table(
        List.of("BACKUP OF", "LAST", "STATE", "ON ANOTHER MACHINE"),
        backups.machines().stream().map(BackupTable::row).toList());
  }

  private static List<String> row(MachineBackupJson machine) {
    List<String> places = machine.keptAt();
    String named =
        places.size() > NAMED_PLACES
            ? "%s and %d more".formatted(places.get(0), places.size() - 1)
            : String.join(", ", places);
    return List.of(
        machine.machine(),
        machine.lastAt().map(at -> QuantityFormat.age(at, Instant.now())).orElse("never"),
        DisplayText.constant(machine.state()),
        places.isEmpty() ? "no" : named);
  }
}
