package io.sealift.cli.command.recovery;

import io.sealift.cli.argument.RegionResolver;
import io.sealift.cli.argument.UrlPathIdValidator;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.OperationWaiter;
import io.sealift.client.ApiClient;
import io.sealift.client.RestFailure;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.OperationAccepted;
import io.sealift.protocol.api.OperationJson;
import io.sealift.protocol.api.OperationState;
import io.sealift.protocol.api.RecoveryApi;
import io.sealift.protocol.api.RecoveryApi.Rebuild;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code rebuild}: restores the catalogue from the regions' storage and key rings. */
@Command(
    name = "rebuild",
    description = {
      "Rebuild the list of images from the regions' stores.",
      "Adds missing images, keys and accounts, and marks lost images. Deletes nothing.",
      "Administrators only."
    })
public final class RebuildCommand extends ClientCommand {
  /** The result of one region's rebuild in the {@code --json} output. */
  private record Report(
      RegionId region,
      CopyJobId operationId,
      OperationState state,
      Optional<String> result,
      Optional<String> failure,
      Optional<List<String>> lines) {
    static Report of(OperationJson operation) {
      return new Report(
          operation.region(),
          operation.operationId(),
          operation.state(),
          operation.result(),
          operation.failure(),
          operation.lines());
    }
  }

  @Option(
      names = "--region",
      paramLabel = "REGION",
      description = "Only this region; repeat the option for more.")
  private List<String> regions = new ArrayList<>();

  @Option(names = "--dry-run", description = "List the differences, and change nothing.")
  private boolean dryRun;

  @Option(
      names = "--adopt",
      paramLabel = "ENTRY",
      description = "Believe this unsigned entry of one region, or all of each --region.")
  private List<String> adopt = new ArrayList<>();

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    boolean adoptsAll = adopt.equals(List.of(Rebuild.ALL)) && !regions.isEmpty();
    if (!adopt.isEmpty() && regions.size() != 1 && !adoptsAll) {
      throw CommandFailure.usage(
          "--adopt needs --region: the entry's region, or for \"all\" each region that you trust");
    }
    Rebuild request = new Rebuild(dryRun, adopt.isEmpty() ? Optional.empty() : Optional.of(adopt));
    Map<String, OperationAccepted> startedOperations = new LinkedHashMap<>();
    Map<String, CommandFailure> failures = new LinkedHashMap<>();
    for (String region : selectedRegions(client)) {
      UrlPathIdValidator.require("REGION", region);
      try {
        startedOperations.put(region, client.call(RecoveryApi.REBUILD_REGION.of(region), request));
      } catch (RestFailure e) {
        // Record the refusal and continue, so that the rebuilds in other regions are still
        // reported.
        if (!e.isClientError() || (startedOperations.isEmpty() && !e.isConflict())) {
          throw e;
        }
        failures.put(
            region, CommandFailure.refused(hints().appendRemedy(e.reason(), e.remedy()), e));
      }
    }
    List<OperationJson> reports = new ArrayList<>();
    List<OperationJson> withoutDifferences = new ArrayList<>();
    for (String region : sortBlockedLast(client, startedOperations)) {
      OperationJson operation =
          new OperationWaiter(this, client)
              .awaitEnd(Objects.requireNonNull(startedOperations.get(region)));
      reports.add(operation);
      // Never shorten the differences, because a second rebuild would not find them again.
      if (ShortList.isLong(startedOperations.keySet())
          && operation.result().isPresent()
          && operation.lines().orElse(List.of()).isEmpty()) {
        withoutDifferences.add(operation);
      } else {
        print(operation);
      }
      if (!OperationWaiter.succeeded(operation)) {
        failures.put(region, OperationWaiter.failure(operation));
      }
    }
    ShortList.grouped(
            withoutDifferences, OperationJson::region, report -> report.result().orElseThrow())
        .forEach(commandOutput::line);
    Optional<Boolean> needsConfirmation =
        dryRun ? Optional.empty() : Optional.of(!client.call(RecoveryApi.GET_RESTORE).confirmed());
    if (needsConfirmation.orElse(false)) {
      commandOutput.line(
          "Replication rules release and delete nothing until you run: "
              + hints().command("confirm-restore"));
    }
    commandOutput.result(
        Map.of("regions", reports.stream().map(Report::of).toList()),
        Map.of("needsConfirmation", needsConfirmation));
    if (!failures.isEmpty()) {
      throw mergeFailures(failures);
    }
  }

  /**
   * Orders the regions with blocked rebuilds last, so that an offline region does not delay the
   * other reports.
   */
  private List<String> sortBlockedLast(
      ApiClient client, Map<String, OperationAccepted> startedOperations)
      throws IOException, InterruptedException {
    List<String> ordered = new ArrayList<>();
    List<String> blocked = new ArrayList<>();
    for (Map.Entry<String, OperationAccepted> entry : startedOperations.entrySet()) {
      boolean isBlocked =
          new OperationWaiter(this, client).fetch(entry.getValue()).waitingReason().isPresent();
      (isBlocked ? blocked : ordered).add(entry.getKey());
    }
    ordered.addAll(blocked);
    return ordered;
  }

  /**
   * Merges the regions' failures into one. The exit code is {@code FAILED} unless all failures have
   * the same code.
   */
  private static CommandFailure mergeFailures(Map<String, CommandFailure> failures) {
    List<ExitCode> codes =
        failures.values().stream().map(CommandFailure::exitCode).distinct().toList();
    return new CommandFailure(
        codes.size() == 1 ? codes.get(0) : ExitCode.FAILED,
        String.join(
            "\n",
            ShortList.grouped(
                failures.entrySet(),
                Map.Entry::getKey,
                entry -> String.valueOf(entry.getValue().getMessage()))));
  }

  private List<String> selectedRegions(ApiClient client) throws IOException, InterruptedException {
    if (!regions.isEmpty()) {
      return regions.stream().distinct().toList();
    }
    return RegionResolver.listRegions(client);
  }

  private void print(OperationJson operation) {
    for (String line : operation.lines().orElse(List.of())) {
      commandOutput.line(operation.region() + (dryRun ? " (dry run): " : ": ") + line);
    }
    operation.result().ifPresent(result -> commandOutput.line(operation.region() + ": " + result));
  }
}
