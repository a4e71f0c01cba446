package io.sealift.cli.command.region;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.cli.terminal.Printout;
import io.sealift.client.report.Amounts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Prints the links between regions. */
public final class LinkTable {
  private static final int FEW = 12;

  private LinkTable() {}

  /**
   * One row for each link. If there are many, the unused links of a source share a row for each
   * state.
   */
  public static void print(JsonNode links, Printout printout) {
    Map<List<String>, List<JsonNode>> groups = new LinkedHashMap<>();
    for (JsonNode link : links) {
      groups
          .computeIfAbsent(
              List.of(
                  link.path("source").asText(),
                  link.has("problem") || (links.size() > FEW && !link.has("bytesPerSecond"))
                      ? state(link)
                      : link.path("target").asText()),
              key -> new ArrayList<>())
          .add(link);
    }
    if (!groups.isEmpty()) {
      printout.line("");
      printout.table(
          List.of("COPIES FROM", "TO", "ROUND TRIP", "LAST RATE", "LINK"),
          groups.values().stream().map(LinkTable::row).toList());
    }
  }

  private static List<String> row(List<JsonNode> group) {
    JsonNode link =
        Collections.max(
            group, Comparator.comparingLong(each -> each.path("roundTripMicros").asLong()));
    return List.of(
        link.path("source").asText(),
        group.size() > 3
            ? group.size() + " regions"
            : group.stream()
                .map(each -> each.path("target").asText())
                .collect(Collectors.joining(",")),
        link.has("roundTripMicros")
            ? String.format(
                Locale.ROOT,
                group.size() > 1 ? "up to %.1f ms" : "%.1f ms",
                link.get("roundTripMicros").asLong() / 1000.0)
            : "-",
        link.has("bytesPerSecond")
            ? Amounts.bytes(link.get("bytesPerSecond").asLong()) + "/s"
            : "-",
        state(link));
  }

  private static String state(JsonNode link) {
    if (link.has("problem")) {
      return "closed: %s (%s)"
          .formatted(link.path("address").asText(), link.get("problem").asText());
    }
    return link.has("roundTripMicros") ? "open" : "not probed yet";
  }
}
