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

  private final Set<RestoreJson.RecoveredRevocation> printed = new HashSet<>();

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    RestoreJson restore = await(client, ConfirmRestoreCommand::runs);
    restore.loss().ifPresent(printout::line);
    if (restore.restoredAt().isEmpty() && !restore.regions().isEmpty()) {
      printout.line(
          "The report of the last restore; %s shows the present state:"
              .formatted(program().command("status")));
    }
    print(restore.regions());
    for (OperationJson change : restore.keyChanges()) {
      printout.line(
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
      printout.line("No restore waits for a confirmation.");
      printout.result(restore);
      return;
    }
    List<List<String>> rights = rights(restore);
    if (!rights.isEmpty()) {
      printout.line("");
      printout.table(
          List.of("SUSPENDED", "NAME", "ACCOUNT", "GIVES", "PROOF"),
          RestoreEffects.marked(rights, 1, restore));
      printout.line("");
    }
    printAdvice();
    RestoreEffects effects = new RestoreEffects(restore);
    effects.print(printout);
    if (!yes) {
      printout.result(restore);
      throw CommandFailure.refused(
          "nothing was confirmed: check the list, then add --yes, and --except NAME for each right"
              + " that was withdrawn after the backup");
    }

    RestoreJson answered = confirm(client, restore);
    // Sites that the confirmation has admitted may have brought further versions.
    print(
        answered.regions().stream()
            .filter(site -> site.compared() && !restore.regions().contains(site))
            .toList());
    if (!answered.confirmed() && !new RestoreEffects(answered).isSameAs(effects)) {
      printout.line("With the sites' reports, this is the result:");
      new RestoreEffects(answered).print(printout);
    }
    printRecovered(answered);
    Set<String> ended = new HashSet<>(except);
    answered.recovered().orElse(List.of()).forEach(proof -> ended.add(proof.name()));
    int withdrawn = ended.size();
    printout.line(
        "The restore is confirmed. Rights that work again: %d. Withdrawn: %d."
            .formatted(
                rights.stream().filter(row -> !ended.contains(row.get(1))).count(), withdrawn));
    printout.result(
        restore,
        Map.of("confirmed", true),
        Map.of("recovered", answered.recovered().orElse(List.of())),
        confirmation,
        sites()
            .warnOfLaggingSites(region -> withdrawn > 0, "may still honour the withdrawn rights"));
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
    RestoreJson answered = awaitSites(client, restore.suspendedRegions());
    if (sitesFirst) {
      client.call(
          RecoveryApi.CONFIRM_RESTORE, new Confirmation(Optional.of(except), Optional.empty()));
    }
    return answered;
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
    List<RegionId> silent =
        restore.regions().stream()
            .filter(site -> !site.compared())
            .map(RegionComparison::region)
            .toList();
    if (!silent.isEmpty()) {
      printout.line(
          "No list of images has come from %s yet. Until then, new versions skip 1,000 numbers, because a site may have versions that the head office does not know."
              .formatted(ShortList.of(silent)));
    }
    return restore;
  }

  private void printRecovered(RestoreJson restore) {
    for (RestoreJson.RecoveredRevocation proof : restore.recovered().orElse(List.of())) {
      if (printed.add(proof)) {
        printout.line(
            "%s: has proved that %s %s was withdrawn, so it stays withdrawn"
                .formatted(proof.provedBy(), proof.kind(), proof.name()));
      }
    }
  }

  private static boolean runs(RegionComparison region) {
    return region.operation().filter(found -> found.state().is(OperationState.RUNNING)).isPresent();
  }

  /** Polls the restore's status until no region matches {@code isAwaited}, or the timeout ends. */
  private RestoreJson await(ApiClient client, Predicate<RegionComparison> isAwaited)
      throws IOException, InterruptedException {
    RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.POLL, TIMEOUT);
    for (boolean isFirst = true; ; isFirst = false) {
      RestoreJson restore = client.call(RecoveryApi.GET_RESTORE);
      List<RegionId> awaited =
          restore.regions().stream().filter(isAwaited).map(RegionComparison::region).toList();
      if (awaited.isEmpty() || retries.isOver()) {
        return restore;
      }
      if (isFirst) {
        note(
            "Waiting up to %d s for the list of images from %s ..."
                .formatted(TIMEOUT.toSeconds(), ShortList.of(awaited)));
      }
      retries.pause();
    }
  }

  /**
   * Prints every difference, because the administrator must review it. Sums up the other regions.
   */
  private void print(List<RegionComparison> regions) {
    List<RegionComparison> uneventful = new ArrayList<>();
    for (RegionComparison region : regions) {
      List<String> lines = region.operation().flatMap(OperationJson::lines).orElse(List.of());
      if (lines.isEmpty() && ShortList.isLong(regions)) {
        uneventful.add(region);
      } else {
        Stream.concat(lines.stream(), Stream.of(outcome(region)))
            .forEach(line -> printout.line(region.region() + ": " + line));
      }
    }
    uneventful.sort(Comparator.comparing(RegionComparison::compared));
    ShortList.grouped(uneventful, RegionComparison::region, ConfirmRestoreCommand::outcome)
        .forEach(printout::line);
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
    printout.line(
        "Doubtful: the sites have not shown whether it was withdrawn after the backup. A later"
            + " proof still counts.");
    printout.line(
        "If the journal was lost, so are recent pins, changes of rules, and withdrawals without a"
            + " proof: repeat them first.");
    printout.line("Recent holds may be lost, too: pin the versions of such linked disks first.");
    printout.line(
        "Without a rule, the newest released version that came back is the latest already.");
  }

  private static String gives(SuspendedAccessKey key) {
    return key.scope()
            .map(AccessScopeJson::describe)
            .orElse("all rights, role " + DisplayText.constant(key.role()))
        + key.expiresAt().map(at -> ", expiry: " + DisplayText.expiry(at, Instant.now())).orElse("")
        + key.description().map(text -> " (" + text + ")").orElse("");
  }

  private static List<List<String>> rights(RestoreJson restore) {
    List<List<String>> rows = new ArrayList<>();
    for (SuspendedAccessKey key : restore.accessKeys()) {
      rows.add(List.of("access key", key.accessKeyId(), key.accountId().value(), gives(key)));
    }
    for (SuspendedShare share : restore.shares()) {
      String where = share.region().map(RegionId::value).orElse("all regions");
      String image = "image %s of %s in %s".formatted(share.name(), share.owner(), where);
      rows.add(List.of("share", share.share(), share.sharedWith().value(), image));
    }
    for (RegionId region : restore.suspendedRegions()) {
      rows.add(List.of("region", "region:" + region, "-", "its site's access to the cluster"));
    }
    return rows;
  }
}
