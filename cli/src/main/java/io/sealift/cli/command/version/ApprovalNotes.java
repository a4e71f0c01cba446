package io.sealift.cli.command.version;

import io.sealift.cli.terminal.CommandHintFormatter;
import io.sealift.client.report.QuantityFormat;
import io.sealift.model.ReadableTime;
import io.sealift.model.RegionId;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.NameJson;
import io.sealift.protocol.api.VersionJson;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Says which version waits for an approval, since when, and what comes next. */
public final class ApprovalNotes {
  private ApprovalNotes() {}

  /** Returns the lines about the newest version that waits; none if no version does. */
  static List<String> of(NameJson imageName, CommandHintFormatter hints, Instant now) {
    Optional<VersionJson> waiting =
        imageName.versions().stream().filter(version -> version.approval().isPresent()).findFirst();
    if (waiting.isEmpty()) {
      return List.of();
    }
    VersionJson.Approval approval = waiting.get().approval().orElseThrow();
    String reference = imageName.name() + ":" + waiting.get().version();
    String since = approval.since().map(at -> " since " + ReadableTime.local(at, now)).orElse("");
    List<String> lines =
        new ArrayList<>(
            List.of(
                reference
                    + " waits for approval"
                    + since
                    + nextStep(reference, waiting.get(), hints, now)));
    lines.addAll(
        ShortList.lines(
            approval.obstacles().stream()
                .filter(obstacle -> obstacle.failed() || approval.releaseAt().isPresent())
                .map(obstacle -> "  " + obstacle.reason())
                .toList()));
    return List.copyOf(lines);
  }

  /** Returns clauses, each after a semicolon, about a ready version's pilots and its release. */
  public static String nextStep(
      String reference, VersionJson version, CommandHintFormatter hints, Instant now) {
    String pilots = version.pilots().isEmpty() ? "" : "; pilots: " + ShortList.of(version.pilots());
    Optional<String> failure =
        version.approval().stream()
            .flatMap(approval -> approval.obstacles().stream())
            .filter(VersionJson.ReleaseObstacle::failed)
            .findFirst()
            .map(obstacle -> "; it fails at a pilot");
    return pilots
        + failure.orElse("")
        + version
            .approval()
            .flatMap(VersionJson.Approval::releaseAt)
            .map(at ->
                "; its release follows when the pilots' hosts report success"
                    + (at.isAfter(now) ? ", but not before " + ReadableTime.local(at, now) : ""))
            .orElse("; after your test: " + hints.command("image release", reference));
  }

  /** Returns the clauses about approvals in the description of a rule. */
  static String ofRule(NameJson.Rule rule) {
    return rule.pilots().map(pilots -> "; pilots: " + ShortList.of(pilots)).orElse("")
        + rule.releaseAfterSeconds()
            .map(seconds ->
                "; release after %s and their hosts' success"
                    .formatted(QuantityFormat.duration(seconds)))
            .orElse(rule.manual() ? "; manual release" : "");
  }

  /** Warns of pilots that would hold each automatic release, before the first version waits. */
  static Optional<String> pilotsWithoutHosts(NameJson imageName) {
    List<RegionId> pilots =
        new ArrayList<>(
            imageName
                .rule()
                .filter(rule -> rule.releaseAfterSeconds().isPresent())
                .flatMap(NameJson.Rule::pilots)
                .orElse(List.of()));
    imageName.hosts().orElse(List.of()).forEach(host -> pilots.remove(host.region()));
    return pilots.isEmpty()
        ? Optional.empty()
        : Optional.of("releases wait until a host runs 'image follow' in " + ShortList.of(pilots));
  }
}
