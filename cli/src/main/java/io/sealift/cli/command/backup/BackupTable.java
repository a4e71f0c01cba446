package io.sealift.cli.command.backup;

import io.sealift.cli.terminal.CommandOutput;
import io.sealift.cli.terminal.DisplayText;
import io.sealift.client.report.QuantityFormat;
import io.sealift.protocol.api.BackupApi;
import io.sealift.protocol.api.BackupApi.MachineBackupJson;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Prints each machine's last backup, and the other machines that keep a copy of it. */
public final class BackupTable {
  private static final int NAMED_PLACES = 3;

  private BackupTable() {}

  public static void print(BackupApi.BackupsJson backups, CommandOutput printout) {

    printout.table(
        List.of("BACKUP OF", "LAST", "STATE", "ON ANOTHER MACHINE"),
        backups.machines().stream().map(BackupTable::row).toList());
  }

  /** Counts the machines in each state, as in {@code 29 safe, 1 outdated}. */
  public static String summary(BackupApi.BackupsJson backups) {
    Map<String, Integer> counts = new LinkedHashMap<>();
    backups
        .machines()
        .forEach(machine -> counts.merge(DisplayText.constant(machine.state()), 1, Integer::sum));
    return DisplayText.list(
        counts.entrySet().stream().map(each -> each.getValue() + " " + each.getKey()).toList());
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
