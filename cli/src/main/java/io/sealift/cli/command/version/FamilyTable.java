package io.sealift.cli.command.version;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.cli.terminal.Printout;
import io.sealift.cli.terminal.TerminalTable;
import io.sealift.cli.terminal.TerminalWidth;
import io.sealift.cli.terminal.Wording;
import io.sealift.client.report.Amounts;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Prints families as the table of versions and regions, with their rules and waiting reasons below
 * it.
 */
final class FamilyTable {

  /** With more regions, one column sums them up. */
  private static final int MOST_COLUMNS = 8;

  private static final int MOST_NAMED = 3;

  /** Keeps the short form of a Git commit. */
  private static final int LEAST_LABEL = 9;

  /** One version, with its copies in the shown regions. */
  private record Row(String name, JsonNode version, Map<String, JsonNode> copies) {}

  private final List<JsonNode> families;
  private final List<Row> rows = new ArrayList<>();

  /**
   * Collects the rows.
   *
   * @param region shows only this region, and only the versions that it has or waits for
   */
  FamilyTable(List<JsonNode> families, Optional<String> region) {
    this.families = List.copyOf(families);
    for (JsonNode family : families) {
      String name = family.path("name").asText();
      for (JsonNode version : family.path("versions")) {
        Map<String, JsonNode> copies = new TreeMap<>();
        version.path("regions").forEach(copy -> copies.put(copy.path("region").asText(), copy));
        region.ifPresent(only -> copies.keySet().retainAll(Set.of(only)));
        if (!copies.isEmpty()) {
          rows.add(new Row(name, version, copies));
        }
      }
    }
  }

  /**
   * Prints the table and its notes. A table that is too wide gets shorter labels, and then one
   * column for all regions.
   */
  void print(Printout printout, Instant now) {
    int columns = printout.columns();
    List<String> regions =
        rows.stream().flatMap(row -> row.copies().keySet().stream()).distinct().sorted().toList();
    int leastLabel = Math.min(LEAST_LABEL, longestLabel());
    boolean summingHelps =
        table(regions, now, leastLabel).width() > columns
            && table(List.of(), now, leastLabel).fits(columns);
    List<String> shown = regions.size() > MOST_COLUMNS || summingHelps ? List.of() : regions;
    int spare = Math.max(0, columns - table(shown, now, leastLabel).width());
    printout.table(table(shown, now, leastLabel + Math.min(spare, longestLabel())));
    List<String> notes = new ArrayList<>();
    families.stream()
        .filter(family -> family.has("rule"))
        .forEach(family -> notes.add(rule(family)));
    families.forEach(family -> addShares(family, notes));
    rows.forEach(row -> addReasons(row, notes, now));
    if (!notes.isEmpty()) {
      printout.line("");
    }
    notes.forEach(printout::line);
  }

  private int longestLabel() {
    return rows.stream().mapToInt(row -> TerminalWidth.of(label(row))).max().orElse(0);
  }

  private static String label(Row row) {
    return row.version().path("label").asText("");
  }

  /** Without regions, one column sums them up. */
  private TerminalTable table(List<String> regions, Instant now, int labelLength) {
    List<String> head = new ArrayList<>(List.of("NAME", "VERSION", "CREATED", "SIZE"));
    head.addAll(regions.isEmpty() && !rows.isEmpty() ? List.of("REGIONS") : regions);
    head.addAll(labelLength > 0 ? List.of("LABEL") : List.of());
    List<List<String>> lines = new ArrayList<>();
    for (Row row : rows) {
      List<String> line =
          new ArrayList<>(
              List.of(
                  row.name(),
                  version(row.version()),
                  Amounts.age(Instant.parse(row.version().path("createdAt").asText()), now),
                  Amounts.bytes(row.version().path("sizeBytes").asLong())));
      line.addAll(
          regions.isEmpty()
              ? List.of(summary(row))
              : regions.stream()
                  .map(
                      region ->
                          row.copies().containsKey(region) ? cell(row.copies().get(region)) : "-")
                  .toList());
      if (labelLength > 0) {
        line.add(TerminalWidth.shortened(label(row), labelLength));
      }
      lines.add(line);
    }
    return new TerminalTable(head, lines);
  }

  private static String version(JsonNode version) {
    List<String> marks = new ArrayList<>();
    String state = version.path("state").asText();
    if (version.path("latest").asBoolean()) {
      marks.add("latest");
    } else if (Set.of("READY", "SKIPPED", "WITHDRAWN").contains(state)) {
      marks.add(Wording.constant(state));
    } else if (state.equals("WAITING")) {
      marks.add("queued");
    }
    if (version.path("pinned").asBoolean()) {
      marks.add("pinned");
    }
    return version.path("version").asText()
        + (marks.isEmpty() ? "" : " (%s)".formatted(String.join(", ", marks)));
  }

  private static String cell(JsonNode copy) {
    return switch (copy.path("state").asText()) {
      case "AVAILABLE" -> "ok";
      case "CREATING" -> copy.has("paused") ? "paused" : copy.path("progress").asText() + " %";
      case "MISSING" -> "waiting";
      default -> Wording.constant(copy.path("state").asText());
    };
  }

  private static String summary(Row row) {
    List<String> others =
        row.copies().entrySet().stream()
            .filter(copy -> !cell(copy.getValue()).equals("ok"))
            .map(copy -> copy.getKey() + " " + cell(copy.getValue()))
            .toList();
    String named = String.join(", ", others.subList(0, Math.min(MOST_NAMED, others.size())));
    return "%d of %d ok".formatted(row.copies().size() - others.size(), row.copies().size())
        + (others.isEmpty() ? "" : "; " + named)
        + (others.size() > MOST_NAMED ? " and more" : "");
  }

  private static void addShares(JsonNode family, List<String> notes) {
    Map<String, List<String>> accounts = new LinkedHashMap<>();
    for (JsonNode share : family.path("shares")) {
      String images =
          family.path("name").asText()
              + (share.has("version") ? ":" + share.path("version").asText() : " (all versions)")
              + (share.has("region") ? " in " + share.path("region").asText() : "");
      accounts
          .computeIfAbsent(images, any -> new ArrayList<>())
          .add(share.path("account").asText());
    }
    accounts.forEach(
        (images, names) -> notes.add(images + " is shared with " + String.join(", ", names)));
  }

  private static void addReasons(Row row, List<String> notes, Instant now) {
    String name = row.name() + ":" + row.version().path("version").asText();
    if (row.version().has("deleteAt")) {
      notes.add(
          timeUntilDeletion(row.version(), now)
              .map(
                  time ->
                      "%s has expired, and is deleted %s unless it is pinned or in use"
                          .formatted(name, time))
              .orElse(name + " has expired"));
    }
    Map<String, List<String>> regions = new LinkedHashMap<>();
    row.copies()
        .forEach(
            (region, copy) -> {
              if (copy.has("reason")) {
                regions
                    .computeIfAbsent(Wording.reason(copy), reason -> new ArrayList<>())
                    .add(region);
              }
            });
    regions.forEach(
        (reason, where) ->
            notes.add("%s in %s: %s".formatted(name, String.join(", ", where), reason)));
  }

  /** Returns a text such as "in 7 d" while the grace period of an expired version runs. */
  static Optional<String> timeUntilDeletion(JsonNode version, Instant now) {
    return Optional.ofNullable(version.get("deleteAt"))
        .map(at -> Instant.parse(at.asText()))
        .filter(now::isBefore)
        .map(at -> Amounts.age(at, now));
  }

  /** One line about the rule of a family that has one. */
  static String rule(JsonNode family) {
    JsonNode rule = family.path("rule");
    boolean isAll = rule.path("allRegions").asBoolean();
    List<String> regions = new ArrayList<>(isAll ? List.of("all regions") : List.of());
    for (JsonNode region : rule.path("regions")) {
      boolean isOptional = region.path("optional").asBoolean();
      if (!isAll || isOptional || region.has("keyId")) {
        regions.add(
            region.path("region").asText()
                + (region.has("keyId") ? "=" + region.path("keyName").asText() : "")
                + (isOptional ? " (optional)" : ""));
      }
    }
    return "%s goes to %s; %s%s%s%s"
        .formatted(
            family.path("name").asText(),
            regions.isEmpty() ? "no region" : String.join(", ", regions),
            rule.has("keep")
                ? "keeps %s, deletes older ones after %s"
                    .formatted(
                        rule.path("keep").asText(),
                        Amounts.duration(rule.path("graceSeconds").asLong()))
                : "keeps all versions",
            rule.path("manual").asBoolean() ? "; manual release" : "",
            rule.has("transfer") ? "; %s transfer".formatted(rule.get("transfer").asText()) : "",
            rule.path("held").asBoolean()
                ? "; releases and deletions wait for confirm-restore"
                : "");
  }

  /** One line about the latest version of a family. */
  static String latest(JsonNode family) {
    String name = family.path("name").asText();
    return family.has("latest")
        ? "latest is %s:%s".formatted(name, family.path("latest").asText())
        : name + " has no released version";
  }
}
