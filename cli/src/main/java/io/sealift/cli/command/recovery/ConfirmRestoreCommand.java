package io.sealift.cli.command.recovery;

import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.terminal.DisplayText;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.model.RegionId;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.AccessScopeJson;
import io.sealift.protocol.api.OperationJson;
import io.sealift.protocol.api.OperationState;
import io.sealift.protocol.api.RecoveryApi;
import io.sealift.protocol.api.RecoveryApi.Confirmation;
import io.sealift.protocol.api.RestoreJson;
import io.sealift.protocol.api.RestoreJson.RegionComparison;
import io.sealift.protocol.api.RestoreJson.SuspendedAccessKey;
import io.sealift.protocol.api.RestoreJson.SuspendedShare;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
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
 * reactivates them with {@code --yes}.
 */
@Command(
    name = "confirm-restore",
    description = {
      "Confirm a restore or a rebuild.",
      "A head office that has lost decisions asks for this, too.",
      "Lists the access keys, shares and replication rules first. They do not work until you"
          + " confirm.",
      "A withdrawal after the backup stays if a site proves it. Name other withdrawn rights with"
          + " --except.",
      "Administrators only."
    })
public final class ConfirmRestoreCommand extends ClientCommand {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Option(
      names = "--except",
      split = ",",
      paramLabel = "NAME",
      description = "An access key, share or region from the list that stays withdrawn.")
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
    Confirmation confirmation = new Confirmation(Optional.of(except), Optional.empty());
    if (restore.confirmed() && (yes || except.isEmpty())) {
      if (!except.isEmpty()) {
        // The restore is already confirmed, so --except comes too late. Send it anyway, to get an
        // error if a key, share or region that the user wants excluded is active.
        client.call(RecoveryApi.CONFIRM_RESTORE, confirmation);
      }
      commandOutput.line("No restore waits for a confirmation.");
      commandOutput.result(restore);
      return;
    }
    List<List<String>> rights = suspendedRightRows(restore);
    if (!rights.isEmpty()) {
      commandOutput.line("");
      commandOutput.table(
          List.of("SUSPENDED", "NAME", "ACCOUNT", "GIVES", "PROOF"),
          RestoreEffects.withProofColumn(rights, 1, restore));
      commandOutput.line("");
    }
    printAdvice();
    RestoreEffects effects = new RestoreEffects(restore);
    effects.print(commandOutput);
    if (!yes) {
      commandOutput.result(restore);
      throw CommandFailure.refused(
          "nothing was confirmed: check the list, then add --yes, and --except NAME for each right"
              + " that was withdrawn after the backup");
    }

    RestoreJson updatedRestore = confirm(client, restore);
    // Sites that the confirmation has admitted may have brought further versions.
    printComparisons(
        updatedRestore.regions().stream()
            .filter(site -> site.compared() && !restore.regions().contains(site))
            .toList());
    if (!updatedRestore.confirmed() && !new RestoreEffects(updatedRestore).isSameAs(effects)) {
      commandOutput.line("With the sites' reports, this is the result:");
      new RestoreEffects(updatedRestore).print(commandOutput);
    }
    printRecovered(updatedRestore);
    Set<String> withdrawnNames = new HashSet<>(except);
    updatedRestore.recovered().orElse(List.of()).forEach(proof -> withdrawnNames.add(proof.name()));
    int withdrawnCount = withdrawnNames.size();
    commandOutput.line(
        "The restore is confirmed. Rights that work again: %d. Withdrawn: %d."
            .formatted(
                rights.stream().filter(row -> !withdrawnNames.contains(row.get(1))).count(),
                withdrawnCount));
    commandOutput.result(
        restore,
        Map.of("confirmed", true),
        Map.of("recovered", updatedRestore.recovered().orElse(List.of())),
        confirmation,
        siteSync()
            .warnOfLaggingSites(
                region -> withdrawnCount > 0, "may still honour the withdrawn rights"));
  }

  /**
   * Confirms the restore in two steps: first readmits the sites, then reactivates access keys and
   * shares. In between, the sites can prove which keys were revoked after the backup, so that these
   * keys never work again.
   */
  private RestoreJson confirm(ApiClient client, RestoreJson restore)
      throws IOException, InterruptedException {
    // Readmit the sites in a separate first step only if the coordinator supports that. A missing
    // "doubtful" field reveals an older coordinator, which does not.
    boolean sitesFirst = restore.doubtful().isPresent() && !restore.suspendedRegions().isEmpty();
    client.call(
        RecoveryApi.CONFIRM_RESTORE,
        new Confirmation(Optional.of(except), sitesFirst ? Optional.of(true) : Optional.empty()));
    RestoreJson updatedRestore = awaitSites(client, restore.suspendedRegions());
    if (sitesFirst) {
      client.call(
          RecoveryApi.CONFIRM_RESTORE, new Confirmation(Optional.of(except), Optional.empty()));
    }
    return updatedRestore;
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
    for (RestoreJson.RecoveredRevocation proof : restore.recovered().orElse(List.of())) {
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
        .filter(operation -> operation.state().is(OperationState.RUNNING))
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
        "Doubtful: the sites have not shown whether it was withdrawn after the backup. A later"
            + " proof still counts.");
    commandOutput.line(
        "If the journal was lost, so are recent pins, changes of rules, and withdrawals without a"
            + " proof: repeat them first.");
    commandOutput.line(
        "Recent holds may be lost, too: pin the versions of such linked disks first.");
    commandOutput.line(
        "Without a rule, the newest released version that came back is the latest already.");
  }

  private static String describeRights(SuspendedAccessKey key) {
    return key.scope()
            .map(AccessScopeJson::describe)
            .orElse("all rights, role " + DisplayText.constant(key.role()))
        + key.expiresAt().map(at -> ", expiry: " + DisplayText.expiry(at, Instant.now())).orElse("")
        + key.description().map(text -> " (" + text + ")").orElse("");
  }

  private static List<List<String>> suspendedRightRows(RestoreJson restore) {
    List<List<String>> rows = new ArrayList<>();
    for (SuspendedAccessKey key : restore.accessKeys()) {
      rows.add(
          List.of("access key", key.accessKeyId(), key.accountId().value(), describeRights(key)));
    }
    for (SuspendedShare share : restore.shares()) {
      String regionLabel = share.region().map(RegionId::value).orElse("all regions");
      String image = "image %s of %s in %s".formatted(share.name(), share.owner(), regionLabel);
      rows.add(List.of("share", share.share(), share.sharedWith().value(), image));
    }
    for (RegionId region : restore.suspendedRegions()) {
      rows.add(List.of("region", "region:" + region, "-", "its site's access to the cluster"));
    }
    return rows;
  }
}
