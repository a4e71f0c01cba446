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
import io.sealift.protocol.api.OpenEnum;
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
      OpenEnum<OperationState> state,
      Optional<String> result,
      Optional<String> failure,
      Optional<List<String>> lines) {
    static Report of(OperationJson op) {
      return new Report(
          op.region(), op.operationId(), op.state(), op.result(), op.failure(), op.lines());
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
    boolean adoptsAllOfNamed = adopt.equals(List.of(Rebuild.ALL)) && !regions.isEmpty();
    if (!adopt.isEmpty() && regions.size() != 1 && !adoptsAllOfNamed) {
      throw CommandFailure.usage(
          "--adopt needs --region: the entry's region, or for \"all\" each region that you trust");
    }
    Rebuild request =
        new Rebuild(Optional.of(dryRun), adopt.isEmpty() ? Optional.empty() : Optional.of(adopt));
    Map<String, OperationAccepted> begun = new LinkedHashMap<>();
    Map<String, CommandFailure> failed = new LinkedHashMap<>();
    for (String region : wanted(client)) {
      UrlPathIdValidator.require("REGION", region);
      try {
        begun.put(region, client.call(RecoveryApi.REBUILD_REGION.of(region), request));
      } catch (RestFailure e) {
        // Record the refusal and continue, so that the rebuilds in other regions are still
        // reported.
        if (!e.isClientError() || (begun.isEmpty() && !e.isConflict())) {
          throw e;
        }
        failed.put(
            region, CommandFailure.refused(program().appendRemedy(e.reason(), e.remedy()), e));
      }
    }
    List<OperationJson> reports = new ArrayList<>();
    List<OperationJson> uneventful = new ArrayList<>();
    for (String region : waitingLast(client, begun)) {
      OperationJson operation =
          new OperationWaiter(this, client).awaitEnd(Objects.requireNonNull(begun.get(region)));
      reports.add(operation);
      // Never shorten the differences, because a second rebuild would not find them again.
      if (ShortList.isLong(begun.keySet())
          && operation.result().isPresent()
          && operation.lines().orElse(List.of()).isEmpty()) {
        uneventful.add(operation);
      } else {
        print(operation);
      }
      if (!OperationWaiter.succeeded(operation)) {
        failed.put(region, OperationWaiter.failure(operation));
      }
    }
    ShortList.grouped(uneventful, OperationJson::region, each -> each.result().orElseThrow())
        .forEach(printout::line);
    Optional<Boolean> waits =
        dryRun ? Optional.empty() : Optional.of(!client.call(RecoveryApi.GET_RESTORE).confirmed());
    if (waits.orElse(false)) {
      printout.line(
          "Replication rules release and delete nothing until you run: "
              + program().command("confirm-restore"));
    }
    printout.result(
        Map.of("regions", reports.stream().map(Report::of).toList()),
        Map.of("needsConfirmation", waits));
    if (!failed.isEmpty()) {
      throw together(failed);
    }
  }

  /**
   * Orders the regions with blocked rebuilds last, so that an offline region does not delay the
   * other reports.
   */
  private List<String> waitingLast(ApiClient client, Map<String, OperationAccepted> begun)
      throws IOException, InterruptedException {
    List<String> first = new ArrayList<>();
    List<String> last = new ArrayList<>();
    for (Map.Entry<String, OperationAccepted> each : begun.entrySet()) {
      boolean waits =
          new OperationWaiter(this, client).current(each.getValue()).waitingReason().isPresent();
      (waits ? last : first).add(each.getKey());
    }
    first.addAll(last);
    return first;
  }

  /**
   * Merges the regions' failures into one. The exit code is {@code FAILED} unless all failures have
   * the same code.
   */
  private static CommandFailure together(Map<String, CommandFailure> failed) {
    List<ExitCode> codes =
        failed.values().stream().map(CommandFailure::exitCode).distinct().toList();
    return new CommandFailure(
        codes.size() == 1 ? codes.get(0) : ExitCode.FAILED,
        String.join(
            "\n",
            ShortList.grouped(
                failed.entrySet(),
                Map.Entry::getKey,
                each -> String.valueOf(each.getValue().getMessage()))));
  }

  private List<String> wanted(ApiClient client) throws IOException, InterruptedException {
    if (!regions.isEmpty()) {
      return regions.stream().distinct().toList();
    }
    return RegionResolver.all(client);
  }

  private void print(OperationJson operation) {
    for (String line : operation.lines().orElse(List.of())) {
      printout.line(operation.region() + (dryRun ? " (dry run): " : ": ") + line);
    }
    operation.result().ifPresent(result -> printout.line(operation.region() + ": " + result));
  }
}
