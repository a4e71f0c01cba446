package io.sealift.cli.command.version;

import io.sealift.cli.terminal.SoftwareReleaseSummary;
import io.sealift.client.report.QuantityFormat;
import io.sealift.model.Plurals;
import io.sealift.model.ReadableTime;
import io.sealift.protocol.api.HostReportApi.FollowerJson;
import io.sealift.protocol.api.HostReportApi.FollowerState;
import io.sealift.protocol.api.NameJson;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The notes of {@code image list} about the hosts that follow an image. */
final class HostNotes {
  private HostNotes() {}

  /** Adds a line that counts the hosts with the latest version, and a line for each other host. */
  static void add(
      NameJson imageName, Optional<String> region, List<String> notes, Instant now, int columns) {
    List<FollowerJson> hosts =
        imageName.hosts().orElse(List.of()).stream()
            .filter(host -> region.map(host.region().value()::equals).orElse(true))
            .toList();
    if (hosts.isEmpty()) {
      return;
    }
    // A pilot's host is behind while it has only the latest version, but it still has that one.
    long latestCount =
        hosts.stream()
            .filter(host ->
                host.state() != FollowerState.UNKNOWN && host.state() != FollowerState.SILENT)
            .filter(host -> host.version().isPresent() && host.version().equals(imageName.latest()))
            .count();
    long pilotCount =
        hosts.stream()
            .filter(host ->
                host.state() == FollowerState.CURRENT
                    && host.version().orElse(0) > imageName.latest().orElse(0))
            .count();
    String latest = imageName.latest().map(number -> ":" + number).orElse("");
    long unknownCount =
        hosts.stream().filter(host -> host.state() == FollowerState.UNKNOWN).count();
    notes.add(
        "%s%s is on %d of %s%s%s"
            .formatted(
                imageName.name(),
                latest,
                latestCount,
                Plurals.of(hosts.size(), "host"),
                pilotCount == 0 ? "" : "; the pilot version is on " + pilotCount,
                unknownCount == 0 ? "" : "; %d unknown".formatted(unknownCount)));
    for (FollowerJson host : hosts) {
      if (host.state() == FollowerState.UNKNOWN) {
        notes.add(
            "  %s in %s (%s): unknown since %s"
                .formatted(
                    host.host(),
                    host.region(),
                    host.entry(),
                    ReadableTime.local(host.reportedAt(), now)));
      } else if (host.state() != FollowerState.CURRENT || host.error().isPresent()) {
        String installedVersion =
            host.version().map(number -> imageName.name() + ":" + number).orElse("no version");
        notes.add(
            "  %s in %s (%s) has %s: %s"
                .formatted(
                    host.host(),
                    host.region(),
                    host.entry(),
                    installedVersion,
                    lagReason(host, now)));
      }
    }
    SoftwareReleaseSummary summary = new SoftwareReleaseSummary();
    hosts.forEach(host -> summary.add(host.host() + " in " + host.region(), host.program()));
    notes.addAll(summary.ofHosts(columns));
  }

  private static String lagReason(FollowerJson host, Instant now) {
    if (host.state() == FollowerState.WITHDRAWN && host.error().isEmpty()) {
      return "that version is withdrawn";
    }
    if (host.state() == FollowerState.SILENT) {
      return "its last report came " + QuantityFormat.age(host.reportedAt(), now);
    }
    return host.error()
        .orElse(
            host.state() == FollowerState.WAITING
                ? "its region is behind"
                : "waits for its next pass");
  }
}
