package io.sealift.cli.command.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.argument.PathSteps;
import io.sealift.cli.argument.Regions;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.Operations;
import io.sealift.cli.terminal.Printout;
import io.sealift.client.ApiClient;
import io.sealift.client.RestFailure;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code rebuild}: restores the catalogue from the regions' storage and key rings. */
@Command(
    name = "rebuild",
    description = {
      "Rebuild the catalogue from the regions' storage.",
      "Adds missing images, keys and accounts, and marks lost images. Deletes nothing.",
      "Administrators only."
    })
public final class RebuildCommand extends ClientCommand {
  private static final int CONFLICT = 409;

  @Option(
      names = "--region",
      paramLabel = "REGION",
      description = "Only this region; repeat the option for more.")
  private List<String> regions = new ArrayList<>();

  @Option(names = "--dry-run", description = "List the differences, and change nothing.")
  private boolean dryRun;

  /** Creates a command that finds its cluster in this environment. */
  public RebuildCommand(Map<String, String> environment) {
    super(environment);
  }

  @Override
  protected ExitCode run(ApiClient client, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    Map<String, JsonNode> begun = new LinkedHashMap<>();
    Map<String, CommandFailure> failed = new LinkedHashMap<>();
    for (String region : wanted(client)) {
      ObjectNode body = StrictJson.mapper().createObjectNode().put("dryRun", dryRun);
      String path = "/v1/regions/%s/rebuild".formatted(PathSteps.require("REGION", region));
      try {
        begun.put(region, client.post(path, body));
      } catch (RestFailure e) {
        // Other regions may have begun, and their reports must not be lost.
        if (!e.refused() || (begun.isEmpty() && e.status() != CONFLICT)) {
          throw e;
        }
        failed.put(region, new CommandFailure(ExitCode.REFUSED, e.reason(), e));
      }
    }
    ObjectNode result = StrictJson.mapper().createObjectNode();
    ArrayNode reports = result.putArray("regions");
    for (String region : waitingLast(client, begun)) {
      JsonNode operation =
          Operations.ended(this, client, Objects.requireNonNull(begun.get(region)), printout);
      reports.add(report(region, operation, printout));
      if (!Operations.succeeded(operation)) {
        failed.put(region, Operations.failure(operation));
      }
    }
    if (!dryRun) {
      boolean waits = !client.get("/v1/restore", Map.of()).path("confirmed").asBoolean();
      result.put("needsConfirmation", waits);
      if (waits) {
        printout.line(
            "Replication rules release and delete nothing until you run: %s confirm-restore"
                .formatted(spec().root().name()));
      }
    }
    printout.result(result);
    if (!failed.isEmpty()) {
      throw together(failed);
    }
    return ExitCode.DONE;
  }

  /** A region without an agent must not hide the reports of the others. */
  private List<String> waitingLast(ApiClient client, Map<String, JsonNode> begun)
      throws IOException, InterruptedException, CommandFailure {
    List<String> first = new ArrayList<>();
    List<String> last = new ArrayList<>();
    for (Map.Entry<String, JsonNode> each : begun.entrySet()) {
      boolean waits = Operations.current(this, client, each.getValue()).has("waitingReason");
      (waits ? last : first).add(each.getKey());
    }
    first.addAll(last);
    return first;
  }

  /** Has a line for each region, and their exit code if they have the same one. */
  private static CommandFailure together(Map<String, CommandFailure> failed) {
    List<ExitCode> codes =
        failed.values().stream().map(CommandFailure::exitCode).distinct().toList();
    return new CommandFailure(
        codes.size() == 1 ? codes.get(0) : ExitCode.FAILED,
        failed.entrySet().stream()
            .map(each -> each.getKey() + ": " + each.getValue().getMessage())
            .collect(Collectors.joining("\n")));
  }

  private List<String> wanted(ApiClient client) throws IOException, InterruptedException {
    if (!regions.isEmpty()) {
      return regions.stream().distinct().toList();
    }
    return Regions.all(client);
  }

  private ObjectNode report(String region, JsonNode operation, Printout printout) {
    ObjectNode report = StrictJson.mapper().createObjectNode().put("region", region);
    for (String field : List.of("operationId", "state", "result", "failure", "lines")) {
      if (operation.hasNonNull(field)) {
        report.set(field, operation.get(field));
      }
    }
    operation
        .path("lines")
        .forEach(line -> printout.line(region + (dryRun ? " (dry run): " : ": ") + line.asText()));
    if (operation.hasNonNull("result")) {
      printout.line(region + ": " + operation.path("result").asText());
    }
    return report;
  }
}
