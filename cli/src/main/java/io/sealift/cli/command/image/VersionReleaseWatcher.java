package io.sealift.cli.command.image;

import io.sealift.cli.command.JobWatcher;
import io.sealift.cli.command.version.ApprovalNotes;
import io.sealift.cli.terminal.CommandHintFormatter;
import io.sealift.cli.terminal.RegionProgress;
import io.sealift.cli.terminal.WaitReasonTracker;
import io.sealift.client.ApiClient;
import io.sealift.client.RestFailure;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ProgressDisplay;
import io.sealift.client.report.QuantityFormat;
import io.sealift.model.RegionId;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.ListFilter;
import io.sealift.protocol.api.NameJson;
import io.sealift.protocol.api.VersionApi;
import io.sealift.protocol.api.VersionJson;
import io.sealift.protocol.api.VersionJson.VersionCopy;
import io.sealift.protocol.api.VersionJson.VersionState;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Watches a version until it has been replicated to all required regions.
 *
 * @param notes receives status messages for the user
 */
record VersionReleaseWatcher(
    ApiClient client,
    String name,
    int number,
    ProgressDisplay display,
    Consumer<String> notes,
    WaitReasonTracker waits,
    CommandHintFormatter program) {

  /** How many versions to fetch from an older coordinator, which cannot select one. */
  private static final int VERSIONS = 100;

  /**
   * Waits until the version is released, and returns it. If the replication rule requires a manual
   * release, waits only until the version is ready.
   *
   * @throws CommandFailure if the version cannot be released without a user's action
   */
  VersionJson await() throws IOException, InterruptedException, CommandFailure {
    Map<String, String> reasons = new HashMap<>();
    RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.POLL);
    ListFilter byName = ListFilter.NONE.name(name.substring(name.indexOf('/') + 1));
    ListFilter filter = byName.version(number);
    while (true) {
      List<NameJson> found;
      try {
        found = client.withTimeout(JobWatcher.TIMEOUT).call(VersionApi.LIST_NAMES, filter).names();
      } catch (RestFailure e) {
        if (!e.isUnknownQuery() || filter.equals(byName.versions(VERSIONS))) {
          throw e;
        }
        filter = byName.versions(VERSIONS);
        continue;
      }
      NameJson named = found.stream().findFirst().orElseThrow(() -> failure("was deleted"));
      VersionJson version =
          named.versions().stream()
              .filter(each -> each.version() == number)
              .findFirst()
              .orElseThrow(() -> failure("was deleted"));
      if (isDone(named.rule(), version, reasons)) {
        // Close the progress bars first, so that the final line appears below them.
        display.remove(name + ":" + number);
        display.close();
        named.rule().ifPresent(this::nameLeftOut);
        notes.accept(end(named, version));
        return version;
      }
      if (version.state().is(VersionState.WAITING)) {
        showTurn(named);
      } else {
        waits.set(unfinished(version));
      }
      retries.pause();
    }
  }

  private void nameLeftOut(NameJson.Rule rule) {
    List<NameJson.RuleRegion> absent =
        rule.regions().stream()
            .filter(region -> region.leftOut() && region.versionsBehind() > 0)
            .toList();
    ShortList.grouped(
            absent, NameJson.RuleRegion::region, region -> "left out; it catches up by itself")
        .forEach(notes);
  }

  /**
   * Prints which other version must be released before the watched version, and why that other
   * version's copies are delayed.
   */
  private void showTurn(NameJson named) {
    StringBuilder line = new StringBuilder("%s:%d waits for its turn".formatted(name, number));
    for (VersionJson other : named.versions()) {
      if (other.state().is(VersionState.CANDIDATE)) {
        line.append(" after %s:%s".formatted(name, other.version()));
        if (hasManyTargets(other)) {
          printReasons(awaited(other));
        } else {
          other.regions().stream()
              .filter(copy -> copy.reason().isPresent())
              .forEach(copy -> line.append("; ").append(reason(copy)));
        }
      }
    }
    waits.print(line.toString());
  }

  private String unfinished(VersionJson version) {
    List<String> regions =
        awaited(version).stream()
            .map(
                copy ->
                    copy.reason().isPresent()
                        ? reason(copy)
                        : "%s: %d %%".formatted(copy.region(), copy.progress()))
            .toList();
    return "%s:%d waits for %s"
        .formatted(name, number, regions.isEmpty() ? "its release" : ShortList.clauses(regions));
  }

  private static List<VersionCopy> awaited(VersionJson version) {
    Set<RegionId> lacking = Set.copyOf(version.waitsFor());
    return version.regions().stream().filter(copy -> lacking.contains(copy.region())).toList();
  }

  private String end(NameJson named, VersionJson version) {
    if (named.rule().isEmpty()) {
      return "%s has no replication rule; to set one: %s"
              .formatted(name, program.command("image replicate", name, "--to", "REGION"))
          + (number == 1 ? "; for a version of another image, import it with --name" : "");
    }
    String reference = name + ":" + number;
    return version.state().is(VersionState.READY)
        ? reference
            + " is ready"
            + totals(version)
            + ApprovalNotes.nextStep(reference, version, program, Instant.now())
        : reference + " is released" + totals(version);
  }

  /** Whether the regions besides the source are too many for a line each. */
  private static boolean hasManyTargets(VersionJson version) {
    return version.regions().size() - 1 > ShortList.MOST_NAMED;
  }

  private static String totals(VersionJson version) {
    long sent = 0;
    long total = 0;
    for (VersionCopy copy : version.regions()) {
      sent += copy.bytesTransferred().orElse(0L);
      total += copy.bytesTransferred().flatMap(known -> copy.bytesTotal()).orElse(0L);
    }
    return hasManyTargets(version)
        ? ": %s; %s".formatted(RegionProgress.summary(version), QuantityFormat.sent(sent, total))
        : "";
  }

  private void printReasons(List<VersionCopy> copies) {
    RegionProgress.byReason(copies, program)
        .forEach(
            (reason, where) ->
                waits.printFirst(
                    reason,
                    ShortList.of(where) + ": " + reason,
                    program.command("image list", name)));
  }

  private boolean isDone(
      Optional<NameJson.Rule> rule, VersionJson version, Map<String, String> reasons)
      throws CommandFailure {

    if (version.state().is(VersionState.SKIPPED)) {
      throw failure("was skipped, because a newer version took its turn");
    }
    if (version.state().is(VersionState.WITHDRAWN)) {
      throw failure("was withdrawn");
    }
    if (version.state().is(VersionState.UNSIGNED)) {
      throw failure(
          "is not released, because no key of its rule has signed it; repeat the import with --sign"
              + " and such a key");
    }
    List<VersionCopy> awaited = awaited(version);
    if (version.needsUser()) {
      throw failure(
          "needs you: "
              + ShortList.clauses(
                  awaited.stream()
                      .filter(copy -> copy.reason().isPresent())
                      .sorted(Comparator.comparing(copy -> copy.remedy().isEmpty()))
                      .map(this::reason)
                      .toList()));
    }
    if (hasManyTargets(version)) {
      printReasons(awaited);
      display.summarize(name + ":" + number, RegionProgress.summary(version));
    } else {
      show(version, awaited, reasons);
    }
    boolean isManual = rule.filter(NameJson.Rule::manual).isPresent();
    boolean waitsOnlyForRule =
        rule.flatMap(NameJson.Rule::pilots).isPresent()
            ? version.state().is(VersionState.CANDIDATE) && awaited.isEmpty()
            : version.state().is(VersionState.READY) && !isManual;
    if (waitsOnlyForRule && rule.filter(NameJson.Rule::held).isPresent()) {
      throw failure(
          "is not released until an administrator runs: " + program.command("confirm-restore"));
    }
    return awaited.isEmpty()
        && (version.state().is(VersionState.RELEASED)
            || (version.state().is(VersionState.READY) && isManual));
  }

  private void show(VersionJson version, List<VersionCopy> awaited, Map<String, String> reasons) {
    long total =
        version.regions().stream().mapToLong(copy -> copy.bytesTotal().orElse(0L)).max().orElse(0);
    for (VersionCopy copy : version.regions()) {
      String region = copy.region().value();
      if (awaited.contains(copy) || reasons.containsKey(region)) {
        String reason = copy.reason().orElse("");
        if (!reason.equals(reasons.put(region, reason)) && !reason.isEmpty()) {
          waits.print(reason(copy));
        }

        display.report(
            region,
            copy.state().is(ImageStatus.MISSING) ? ImageStatus.WAITING.name() : copy.state().text(),
            total * copy.progress() / 100,
            total);
        if (copy.state().is(ImageStatus.AVAILABLE)
            && copy.bytesTransferred().isPresent()
            && reasons.remove(region) != null) {
          display.remove(region);
          notes.accept(region + ": " + QuantityFormat.sent(copy.bytesTransferred().get(), total));
        }
      }
    }
  }

  private String reason(VersionCopy copy) {
    return copy.region() + ": " + program.appendRemedy(copy.reason().orElse(""), copy.remedy());
  }

  private CommandFailure failure(String text) {
    return CommandFailure.failed("%s:%d %s".formatted(name, number, text));
  }
}
