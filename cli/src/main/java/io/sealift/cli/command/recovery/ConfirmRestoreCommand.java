package io.sealift.cli.command.recovery;

import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.terminal.DisplayText;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.model.RegionId;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.OperationJson;
import io.sealift.protocol.api.OperationState;
import io.sealift.protocol.api.RecoveryApi;
import io.sealift.protocol.api.RecoveryApi.Confirmation;
import io.sealift.protocol.api.RestoreJson;
import io.sealift.protocol.api.RestoreJson.RegionComparison;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code confirm-restore}: lists the access keys and shares that are suspended after a restore, and
 * confirms the restore with {@code --yes}.
 */
@Command(
    name = "confirm-restore",
    description = {
      "Confirm a restore or a rebuild.",
      "A head office that has lost decisions asks for this, too.",
      "Lists the suspended rights and the waiting rules first.",
      "A right works again if the sites' lists clear it. A doubtful one stays suspended until you"
          + " name it with --enable, now or later.",
      "Administrators only."
    })
public final class ConfirmRestoreCommand extends ClientCommand {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Option(
      names = "--enable",
      split = ",",
      paramLabel = "NAME",
      description =
          "An access key, share, region or webhook from the list that works again. 'regions' names"
              + " all regions, and 'all' the whole list.")
  private List<String> enable = new ArrayList<>();

  @Option(
      names = "--except",
      split = ",",
      paramLabel = "NAME",
      description = "An access key, share, region or webhook from the list to withdraw for good.")
  private List<String> except = new ArrayList<>();

  @Option(
      names = {"-y", "--yes"},
      description = "Confirm. Without this option, the command only lists.")
  private boolean yes;

  private final Set<RestoreJson.RecoveredRevocation> printedRevocations = new HashSet<>();

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    RestoreJson restore = await(client, ConfirmRestoreCommand::isRunning);
    restore.loss().ifPresent(commandOutput::line);
    if (restore.restoredAt().isEmpty() && !restore.regions().isEmpty()) {
      commandOutput.line(
          "The report of the last restore; %s shows the present state:"
              .formatted(hints().command("status")));
    }
    printComparisons(restore.regions());
    for (OperationJson change : restore.keyChanges()) {
      commandOutput.line(
          "%s: \"%s %s\" of account %s was unfinished; check the key, and repeat the change"
              .formatted(
                  change.region(),
                  DisplayText.constant(change.kind()),
                  change.subject().orElse(""),
                  change.account()));
    }
    printRecovered(restore);
    if (restore.confirmed() && enable.isEmpty() && except.isEmpty()) {
      commandOutput.line("No restore waits for a confirmation.");
      new SuspendedRightsTable(restore).print(commandOutput);
      commandOutput.result(restore);
      return;
    }
    if (!yes) {
      new SuspendedRightsTable(restore).print(commandOutput);
    }
    if (!restore.confirmed()) {
      printAdvice();
      new RestoreEffects(restore).print(commandOutput);
    }
    if (!yes) {
      commandOutput.result(restore);
      throw CommandFailure.refused("nothing was confirmed: check the list, then add --yes");
    }
    confirm(client, restore);
    printResult(restore, client.call(RecoveryApi.GET_RESTORE));
  }

  /**
   * Admits the named sites first, and waits for their lists. So no named key works, and no rule
   * releases a version, before these sites could prove its withdrawal.
   */
  private void confirm(ApiClient client, RestoreJson restore)
      throws IOException, InterruptedException {
    List<RegionId> admitted = new ArrayList<>(restore.suspendedRegions());
    if (!admitted.isEmpty()) {
      client.call(RecoveryApi.CONFIRM_RESTORE, confirmation(true));
      admitted.removeAll(client.call(RecoveryApi.GET_RESTORE).suspendedRegions());
    }
    RestoreJson reported = awaitSites(client, admitted);
    printComparisons(
        reported.regions().stream()
            .filter(site -> site.compared() && !restore.regions().contains(site))
            .toList());
    RestoreEffects effects = new RestoreEffects(reported);
    if (!reported.confirmed() && !effects.isSameAs(new RestoreEffects(restore))) {
      commandOutput.line("With the sites' reports, this is the result:");
      effects.print(commandOutput);
    }
    client.call(RecoveryApi.CONFIRM_RESTORE, confirmation(false));
  }

  private Confirmation confirmation(boolean onlyRegions) {
    return new Confirmation(Optional.of(except), onlyRegions, Optional.of(enable));
  }

  private void printResult(RestoreJson before, RestoreJson after)
      throws IOException, InterruptedException {
    printRecovered(after);
    Set<String> withdrawn = new HashSet<>(except);
    after.recovered().forEach(proof -> withdrawn.add(proof.name()));
    SuspendedRightsTable remaining = new SuspendedRightsTable(after);
    commandOutput.line(
        "The restore is confirmed. Withdrawn: %d. Still suspended: %d."
            .formatted(withdrawn.size(), remaining.names().size()));
    remaining.print(commandOutput);
    commandOutput.result(
        before,
        Map.of(
            "confirmed", true,
            "recovered", after.recovered(),
            "stillSuspended", remaining.names()),
        confirmation(false),
        siteSync()
            .warnOfLaggingSites(
                region -> !withdrawn.isEmpty(), "may still honour the withdrawn rights"));
  }

  /**
   * Waits until the given sites have reported their images after the restore. While a report is
   * missing, imports leave a gap in the version numbers, to avoid reusing a number that only that
   * site knows.
   */
  private RestoreJson awaitSites(ApiClient client, List<RegionId> suspended)
      throws IOException, InterruptedException {
    RestoreJson restore =
        await(client, site -> !site.compared() && suspended.contains(site.region()));
    List<RegionId> unreportedRegions =
        restore.regions().stream()
            .filter(site -> !site.compared())
            .map(RegionComparison::region)
            .toList();
    if (!unreportedRegions.isEmpty()) {
      commandOutput.line(
          "No list of images has come from %s yet. Until then, new versions skip 1,000 numbers, because a site may have versions that the head office does not know."
              .formatted(ShortList.of(unreportedRegions)));
    }
    return restore;
  }

  private void printRecovered(RestoreJson restore) {
    for (RestoreJson.RecoveredRevocation proof : restore.recovered()) {
      if (printedRevocations.add(proof)) {
        commandOutput.line(
            "%s: has proved that %s %s was withdrawn, so it stays withdrawn"
                .formatted(proof.provedBy(), proof.kind(), proof.name()));
      }
    }
  }

  private static boolean isRunning(RegionComparison region) {
    return region
        .operation()
        .filter(operation -> operation.state() == OperationState.RUNNING)
        .isPresent();
  }

  /** Polls the restore's status until no region matches {@code isAwaited}, or the timeout ends. */
  private RestoreJson await(ApiClient client, Predicate<RegionComparison> isAwaited)
      throws IOException, InterruptedException {
    RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.POLL, TIMEOUT);
    for (boolean isFirst = true; ; isFirst = false) {
      RestoreJson restore = client.call(RecoveryApi.GET_RESTORE);
      List<RegionId> awaited =
          restore.regions().stream().filter(isAwaited).map(RegionComparison::region).toList();
      if (awaited.isEmpty() || retries.isTimedOut()) {
        return restore;
      }
      if (isFirst) {
        printNote(
            "Waiting up to %d s for the list of images from %s ..."
                .formatted(TIMEOUT.toSeconds(), ShortList.of(awaited)));
      }
      retries.pause();
    }
  }

  /**
   * Prints every difference, because the administrator must review it. Sums up the other regions.
   */
  private void printComparisons(List<RegionComparison> regions) {
    List<RegionComparison> unchangedRegions = new ArrayList<>();
    for (RegionComparison region : regions) {
      List<String> lines = region.operation().flatMap(OperationJson::lines).orElse(List.of());
      if (lines.isEmpty() && ShortList.isLong(regions)) {
        unchangedRegions.add(region);
      } else {
        Stream.concat(lines.stream(), Stream.of(outcome(region)))
            .forEach(line -> commandOutput.line(region.region() + ": " + line));
      }
    }
    unchangedRegions.sort(Comparator.comparing(RegionComparison::compared));
    ShortList.grouped(unchangedRegions, RegionComparison::region, ConfirmRestoreCommand::outcome)
        .forEach(commandOutput::line);
  }

  private static String outcome(RegionComparison region) {
    Optional<OperationJson> operation = region.operation();
    String unfinished =
        operation.isEmpty()
            ? "has not reported its images yet; it does so when its agent runs, and you have"
                + " confirmed"
            : "is reporting its images; run this command again later";
    return region.compared()
        ? operation.flatMap(OperationJson::result).orElse("has reported its images")
        : operation.flatMap(OperationJson::failure).orElse(unfinished);
  }

  private void printAdvice() {
    commandOutput.line(
        "If the journal was lost, so are recent pins, changes of rules, and withdrawals without a"
            + " proof: repeat them first.");
    commandOutput.line(
        "Recent holds may be lost, too: pin the versions of such linked disks first.");
    commandOutput.line(
        "Without a rule, the newest released version that came back is the latest already.");
  }
}
