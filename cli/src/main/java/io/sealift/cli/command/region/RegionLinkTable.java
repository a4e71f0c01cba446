package io.sealift.cli.command.region;

import io.sealift.cli.terminal.CommandOutput;
import io.sealift.client.report.QuantityFormat;
import io.sealift.protocol.api.LinkJson;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Prints the links between regions. */
public final class RegionLinkTable {
  private static final int MAX_UNMERGED_LINKS = 12;

  private RegionLinkTable() {}

  /**
   * Prints a table with a row for each link. Failed links with the same source region and state are
   * merged into one row, and so are unused links if the table is long.
   */
  public static void print(List<LinkJson> links, CommandOutput commandOutput) {
    Map<List<Object>, List<LinkJson>> groups = new LinkedHashMap<>();
    for (LinkJson link : links) {
      boolean isMerged =
          link.problem().isPresent()
              || (links.size() > MAX_UNMERGED_LINKS && link.bytesPerSecond().isEmpty());
      groups
          .computeIfAbsent(
              List.of(link.source(), isMerged ? state(link) : link.target()),
              key -> new ArrayList<>())
          .add(link);
    }
    if (!groups.isEmpty()) {
      commandOutput.line("");
      commandOutput.table(
          List.of("COPIES FROM", "TO", "ROUND TRIP", "LAST RATE PER AGENT", "LINK"),
          groups.values().stream().map(RegionLinkTable::row).toList());
    }
  }

  private static List<String> row(List<LinkJson> group) {
    LinkJson link =
        Collections.max(
            group, Comparator.comparingLong(member -> member.roundTripMicros().orElse(0L)));
    String roundTripFormat = group.size() > 1 ? "up to %.1f ms" : "%.1f ms";
    return List.of(
        link.source().value(),
        group.size() > 3
            ? group.size() + " regions"
            : group.stream()
                .map(member -> member.target().value())
                .collect(Collectors.joining(",")),
        link.roundTripMicros()
            .map(micros -> String.format(Locale.ROOT, roundTripFormat, micros / 1000.0))
            .orElse("-"),
        link.bytesPerSecond().map(QuantityFormat::perSecond).orElse("-"),
        state(link));
  }

  private static String state(LinkJson link) {
    if (link.problem().isPresent()) {
      return "closed: %s (%s)"
          .formatted(link.address().map(Object::toString).orElse(""), link.problem().get());
    }
    if (link.tunnel()) {
      return "open, through the head office's port";
    }
    return link.roundTripMicros().isPresent() ? "open" : "not probed yet";
  }
}
