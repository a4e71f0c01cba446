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
  private static final int MAX_LISTED_LOCATIONS = 3;

  private BackupTable() {}

  public static void print(BackupApi.BackupsJson backups, CommandOutput commandOutput) {

    commandOutput.table(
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
        counts.entrySet().stream().map(entry -> entry.getValue() + " " + entry.getKey()).toList());
  }

  private static List<String> row(MachineBackupJson machine) {
    List<String> locations = machine.keptAt();
    String locationsText =
        locations.size() > MAX_LISTED_LOCATIONS
            ? "%s and %d more".formatted(locations.get(0), locations.size() - 1)
            : String.join(", ", locations);
    return List.of(
        machine.machine(),
        machine.lastAt().map(at -> QuantityFormat.age(at, Instant.now())).orElse("never"),
        DisplayText.constant(machine.state()),
        locations.isEmpty() ? "no" : locationsText);
  }
}
