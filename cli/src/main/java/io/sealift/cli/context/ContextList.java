package io.sealift.cli.context;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.terminal.Printout;
import io.sealift.client.ClientSettings;
import io.sealift.client.SavedContexts;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.protocol.StrictJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code context list}: the saved clusters, without their secrets. */
@Command(
    name = "list",
    aliases = "ls",
    description = "List the saved clusters; * marks the current one.")
public final class ContextList implements Callable<Integer> {
  private final Map<String, String> environment;

  @Mixin private Printout printout = new Printout();

  /** Creates a command for the user with this environment. */
  public ContextList(Map<String, String> environment) {
    this.environment = Map.copyOf(environment);
  }

  @Override
  public Integer call() throws CommandFailure {
    SavedContexts contexts = SavedContexts.of(environment);
    ObjectNode result = StrictJson.mapper().createObjectNode();
    List<List<String>> rows = new ArrayList<>();
    contexts
        .all()
        .forEach(
            (name, variables) -> {
              boolean isCurrent = contexts.current().filter(name::equals).isPresent();
              String endpoint = variables.getOrDefault(ClientSettings.ENDPOINT, "");
              String accessKey = variables.getOrDefault(ClientSettings.ACCESS_KEY_ID, "");
              result
                  .withArray("contexts")
                  .addObject()
                  .put("name", name)
                  .put("current", isCurrent)
                  .put("endpoint", endpoint)
                  .put("accessKeyId", accessKey);
              rows.add(List.of((isCurrent ? "* " : "  ") + name, endpoint, accessKey));
            });
    result.withArray("contexts");
    printout.result(result);
    if (rows.isEmpty()) {
      printout.line("No saved clusters. Save one with 'sealift login URL'.");
    } else {
      printout.table(List.of("  CONTEXT", "ADDRESS", "ACCESS KEY"), rows);
    }
    return ExitCode.DONE.value();
  }
}
