package io.sealift.cli.command.image;

import io.sealift.cli.command.version.ApprovalNotes;
import io.sealift.cli.terminal.CommandHintFormatter;
import io.sealift.cli.terminal.RegionProgress;
import io.sealift.cli.terminal.WaitReasonTracker;
import io.sealift.client.ApiClient;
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
 * @param messages receives status messages for the user
 */
record VersionReleaseWatcher(
    ApiClient client,
    String name,
    int versionNumber,
    ProgressDisplay display,
    Consumer<String> messages,
    WaitReasonTracker waitReasons,
    CommandHintFormatter hints) {

  /**
   * Waits until the version is released, and returns it. If the replication rule requires a manual
   * release, waits only until the version is ready.
   *
   * @throws CommandFailure if the version cannot be released without a user's action
   */
  VersionJson await() throws IOException, InterruptedException, CommandFailure {
    Map<String, String> lastReasonByRegion = new HashMap<>();
    RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.POLL);
    ListFilter filter =
        ListFilter.NONE.name(name.substring(name.indexOf('/') + 1)).version(versionNumber);
    while (true) {
      List<NameJson> names =
          client.withTimeout(ApiClient.JOB_TIMEOUT).call(VersionApi.LIST_NAMES, filter).names();
      NameJson imageName = names.stream().findFirst().orElseThrow(() -> failure("was deleted"));
      VersionJson version =
          imageName.versions().stream()
              .filter(candidate -> candidate.version() == versionNumber)
              .findFirst()
              .orElseThrow(() -> failure("was deleted"));
      if (isDone(imageName.rule(), version, lastReasonByRegion)) {
        // Close the progress bars first, so that the final line appears below them.
        display.remove(name + ":" + versionNumber);
        display.close();
        imageName.rule().ifPresent(this::printLeftOutRegions);
        messages.accept(finalMessage(imageName, version));
        return version;
      }
      if (version.state() == VersionState.WAITING) {
        printBlockingVersion(imageName);
      } else {
        waitReasons.set(formatWaitReason(version));
      }
      retries.pause();
    }
  }

  private void printLeftOutRegions(NameJson.Rule rule) {
    List<NameJson.RuleRegion> absent =
        rule.regions().stream()
            .filter(region -> region.leftOut() && region.versionsBehind() > 0)
            .toList();
    ShortList.grouped(
            absent, NameJson.RuleRegion::region, region -> "left out; it catches up by itself")
        .forEach(messages);
  }

  /**
   * Prints which other version must be released before the watched version, and why that other
   * version's copies are delayed.
   */
  private void printBlockingVersion(NameJson imageName) {
    StringBuilder line =
        new StringBuilder("%s:%d waits for its turn".formatted(name, versionNumber));
    for (VersionJson other : imageName.versions()) {
      if (other.state() == VersionState.CANDIDATE) {
        line.append(" after %s:%s".formatted(name, other.version()));
        if (hasManyTargets(other)) {
          printReasons(pendingCopies(other));
        } else {
          other.regions().stream()
              .filter(copy -> copy.reason().isPresent())
              .forEach(copy -> line.append("; ").append(reason(copy)));
        }
      }
    }
    waitReasons.print(line.toString());
  }

  private String formatWaitReason(VersionJson version) {
    List<String> regions =
        pendingCopies(version).stream()
            .map(copy ->
                copy.reason().isPresent()
                    ? reason(copy)
                    : "%s: %d %%".formatted(copy.region(), copy.progress()))
            .toList();
    return "%s:%d waits for %s"
        .formatted(
            name, versionNumber, regions.isEmpty() ? "its release" : ShortList.clauses(regions));
  }

  private static List<VersionCopy> pendingCopies(VersionJson version) {
    Set<RegionId> pendingRegions = Set.copyOf(version.waitsFor());
    return version.regions().stream()
        .filter(copy -> pendingRegions.contains(copy.region()))
        .toList();
  }

  private String finalMessage(NameJson imageName, VersionJson version) {
    if (imageName.rule().isEmpty()) {
      return "%s has no replication rule; to set one: %s"
              .formatted(name, hints.command("image replicate", name, "--to", "REGION"))
          + (versionNumber == 1 ? "; for a version of another image, import it with --name" : "");
    }
    String reference = name + ":" + versionNumber;
    return version.state() == VersionState.READY
        ? reference
            + " is ready"
            + totals(version)
            + ApprovalNotes.nextStep(reference, version, hints, Instant.now())
        : reference + " is released" + totals(version);
  }

  /** Whether the regions besides the source are too many for a line each. */
  private static boolean hasManyTargets(VersionJson version) {
    return version.regions().size() - 1 > ShortList.MAX_LISTED;
  }

  private static String totals(VersionJson version) {
    long sent = 0;
    long total = 0;
    for (VersionCopy copy : version.regions()) {
      sent += copy.bytesTransferred().orElse(0L);
      total += copy.bytesTransferred().flatMap(transferred -> copy.bytesTotal()).orElse(0L);
    }
    return hasManyTargets(version)
        ? ": %s; %s".formatted(RegionProgress.summary(version), QuantityFormat.sent(sent, total))
        : "";
  }

  private void printReasons(List<VersionCopy> copies) {
    RegionProgress.byReason(copies, hints)
        .forEach((reason, regions) ->
            waitReasons.printFirst(
                reason, ShortList.of(regions) + ": " + reason, hints.command("image list", name)));
  }

  private boolean isDone(
      Optional<NameJson.Rule> rule, VersionJson version, Map<String, String> lastReasonByRegion)
      throws CommandFailure {

    if (version.state() == VersionState.SKIPPED) {
      throw failure("was skipped, because a newer version took its turn");
    }
    if (version.state() == VersionState.WITHDRAWN) {
      throw failure("was withdrawn");
    }
    if (version.state() == VersionState.UNSIGNED) {
      throw failure(
          "is not released, because no key of its rule has signed it; repeat the import with --sign"
              + " and such a key");
    }
    List<VersionCopy> pendingCopies = pendingCopies(version);
    if (version.needsUser()) {
      throw failure(
          "needs you: "
              + ShortList.clauses(
                  pendingCopies.stream()
                      .filter(copy -> copy.reason().isPresent())
                      .sorted(Comparator.comparing(copy -> copy.remedy().isEmpty()))
                      .map(this::reason)
                      .toList()));
    }
    if (hasManyTargets(version)) {
      printReasons(pendingCopies);
      display.summarize(name + ":" + versionNumber, RegionProgress.summary(version));
    } else {
      showProgress(version, pendingCopies, lastReasonByRegion);
    }
    boolean isManual = rule.filter(NameJson.Rule::manual).isPresent();
    if (rule.isEmpty()
        ? version.state() == VersionState.WAITING
        : version.approval().isPresent() && !isManual) {
      throw failure(
          "is not released until you run: "
              + hints.command("image release", name + ":" + versionNumber));
    }
    boolean waitsOnlyForRule =
        rule.flatMap(NameJson.Rule::pilots).isPresent()
            ? version.state() == VersionState.CANDIDATE && pendingCopies.isEmpty()
            : version.state() == VersionState.READY && !isManual;
    if (waitsOnlyForRule && rule.filter(NameJson.Rule::held).isPresent()) {
      throw failure(
          "is not released until an administrator runs: " + hints.command("confirm-restore"));
    }
    return pendingCopies.isEmpty()
        && (version.state() == VersionState.RELEASED
            || (version.state() == VersionState.READY && isManual));
  }

  private void showProgress(
      VersionJson version,
      List<VersionCopy> pendingCopies,
      Map<String, String> lastReasonByRegion) {
    long total =
        version.regions().stream().mapToLong(copy -> copy.bytesTotal().orElse(0L)).max().orElse(0);
    for (VersionCopy copy : version.regions()) {
      String region = copy.region().value();
      if (pendingCopies.contains(copy) || lastReasonByRegion.containsKey(region)) {
        String reason = copy.reason().orElse("");
        if (!reason.equals(lastReasonByRegion.put(region, reason)) && !reason.isEmpty()) {
          waitReasons.print(reason(copy));
        }

        display.report(
            region,
            copy.state() == ImageStatus.MISSING ? ImageStatus.WAITING.name() : copy.state().name(),
            total * copy.progress() / 100,
            total);
        if (copy.state() == ImageStatus.AVAILABLE
            && copy.bytesTransferred().isPresent()
            && lastReasonByRegion.remove(region) != null) {
          display.remove(region);
          messages.accept(
              region + ": " + QuantityFormat.sent(copy.bytesTransferred().get(), total));
        }
      }
    }
  }

  private String reason(VersionCopy copy) {
    return copy.region() + ": " + hints.appendRemedy(copy.reason().orElse(""), copy.remedy());
  }

  private CommandFailure failure(String text) {
    return CommandFailure.failed("%s:%d %s".formatted(name, versionNumber, text));
  }
}
