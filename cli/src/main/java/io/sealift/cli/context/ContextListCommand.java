package io.sealift.cli.context;

import io.sealift.cli.command.Subcommand;
import io.sealift.client.ClientSettings;
import io.sealift.client.SavedContexts;
import io.sealift.client.report.CommandFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code context list}: the saved clusters, without their secrets. */
@Command(
    name = "list",
    aliases = "ls",
    description = "List the saved clusters; * marks the current one.")
public final class ContextListCommand extends Subcommand {

  private record Entry(String name, boolean current, String endpoint, String accessKeyId) {}

  @Override
  protected void run() throws CommandFailure {
    SavedContexts contexts = SavedContexts.of(environment());
    List<Entry> entries = new ArrayList<>();
    List<List<String>> rows = new ArrayList<>();
    contexts
        .all()
        .forEach((name, variables) -> {
          boolean isCurrent = contexts.current().filter(name::equals).isPresent();
          String endpoint = variables.getOrDefault(ClientSettings.ENDPOINT, "");
          String accessKey = variables.getOrDefault(ClientSettings.ACCESS_KEY_ID, "");
          entries.add(new Entry(name, isCurrent, endpoint, accessKey));
          rows.add(List.of((isCurrent ? "* " : "  ") + name, endpoint, accessKey));
        });
    commandOutput.result(Map.of("contexts", entries));
    if (rows.isEmpty()) {
      commandOutput.line("No saved clusters. To save one: " + hints().command("login"));
    } else {
      commandOutput.table(List.of("  CONTEXT", "ADDRESS", "ACCESS KEY"), rows);
    }
  }
}
