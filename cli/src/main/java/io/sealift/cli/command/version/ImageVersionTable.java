package io.sealift.cli.command.version;

import io.sealift.cli.terminal.CommandHintFormatter;
import io.sealift.cli.terminal.CommandOutput;
import io.sealift.cli.terminal.DisplayText;
import io.sealift.cli.terminal.RegionProgress;
import io.sealift.cli.terminal.TerminalTable;
import io.sealift.cli.terminal.TerminalWidth;
import io.sealift.client.report.QuantityFormat;
import io.sealift.model.Plurals;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.NameJson;
import io.sealift.protocol.api.NameJson.RuleRegion;
import io.sealift.protocol.api.ShareJson;
import io.sealift.protocol.api.VersionJson;
import io.sealift.protocol.api.VersionJson.VersionCopy;
import io.sealift.protocol.api.VersionJson.VersionState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The table of {@code image list}: a row for each version, and a column for each region. Notes on
 * replication rules, hosts and delayed copies follow below it.
 */
final class ImageVersionTable {

  /** Above this number of regions, one summary column replaces the regions' columns. */
  private static final int MAX_REGION_COLUMNS = 8;

  private static final int MAX_LISTED_REGIONS = 3;

  /** The minimum width of a truncated label; enough for a short Git hash. */
  private static final int MIN_LABEL_WIDTH = 9;

  /** One version, with its copies in the shown regions. */
  private record Row(String name, VersionJson version, Map<String, VersionCopy> copies) {}

  private final List<NameJson> names;
  private final Optional<String> region;
  private final List<Row> rows = new ArrayList<>();

  /**
   * Creates the table for the versions of the given image names.
   *
   * @param region if present, limits the table to this region, and to the versions that are present
   *     or pending there
   */
  ImageVersionTable(List<NameJson> names, Optional<String> region) {
    this.names = List.copyOf(names);
    this.region = region;
    for (NameJson imageName : names) {
      String name = imageName.name();
      for (VersionJson version : imageName.versions()) {
        Map<String, VersionCopy> copies = new TreeMap<>();
        version.regions().forEach(copy -> copies.put(copy.region().value(), copy));
        region.ifPresent(selectedRegion -> copies.keySet().retainAll(Set.of(selectedRegion)));
        if (!copies.isEmpty()) {
          rows.add(new Row(name, version, copies));
        }
      }
    }
  }

  /**
   * Prints the table and its notes. If the table is too wide, shortens the labels. If that is not
   * enough, merges the region columns into one.
   */
  void print(CommandOutput commandOutput, Instant now) {
    int columns = commandOutput.columns();
    List<String> regions =
        rows.stream().flatMap(row -> row.copies().keySet().stream()).distinct().sorted().toList();
    int minLabelWidth = Math.min(MIN_LABEL_WIDTH, longestLabel());
    boolean fitsOnlyAsSummary =
        table(regions, now, minLabelWidth).width() > columns
            && table(List.of(), now, minLabelWidth).fits(columns);
    List<String> regionColumns =
        regions.size() > MAX_REGION_COLUMNS || fitsOnlyAsSummary ? List.of() : regions;
    int freeColumns = Math.max(0, columns - table(regionColumns, now, minLabelWidth).width());
    commandOutput.table(
        table(regionColumns, now, minLabelWidth + Math.min(freeColumns, longestLabel())));
    List<String> notes = new ArrayList<>();
    names.forEach(imageName -> describeRule(imageName).ifPresent(notes::add));
    names.forEach(
        imageName -> notes.addAll(ApprovalNotes.of(imageName, commandOutput.hints(), now)));
    names.forEach(imageName -> addLaggingRegions(imageName, notes));
    names.forEach(imageName -> HostNotes.add(imageName, region, notes, now, columns));
    names.forEach(imageName -> addShares(imageName, notes));
    addUnreachable(notes);
    rows.forEach(row -> addReasons(row, notes, commandOutput.hints(), now));
    if (!notes.isEmpty()) {
      commandOutput.line("");
    }
    notes.forEach(commandOutput::line);
  }

  private int longestLabel() {
    return rows.stream().mapToInt(row -> TerminalWidth.of(label(row))).max().orElse(0);
  }

  private static String label(Row row) {
    return row.version().label().orElse("");
  }

  /**
   * Builds the table with a column for each region, or with one summary column if {@code regions}
   * is empty.
   */
  private TerminalTable table(List<String> regions, Instant now, int labelLength) {
    List<String> header =
        new ArrayList<>(List.of("NAME", "VERSION", "CREATED", "SIZE", "STORED", "ADDED"));
    header.addAll(regions.isEmpty() && !rows.isEmpty() ? List.of("REGIONS") : regions);
    header.addAll(labelLength > 0 ? List.of("LABEL") : List.of());
    List<List<String>> lines = new ArrayList<>();
    for (Row row : rows) {
      List<String> line =
          new ArrayList<>(
              List.of(
                  row.name(),
                  version(row.version()),
                  QuantityFormat.age(row.version().createdAt(), now),
                  QuantityFormat.bytes(row.version().sizeBytes()),
                  stored(row),
                  added(row)));
      line.addAll(
          regions.isEmpty()
              ? List.of(summary(row))
              : regions.stream()
                  .map(region ->
                      row.copies().containsKey(region) ? cell(row.copies().get(region)) : "-")
                  .toList());
      if (labelLength > 0) {
        line.add(TerminalWidth.truncate(label(row), labelLength));
      }
      lines.add(line);
    }
    return new TerminalTable(header, lines);
  }

  /**
   * Formats the version's stored size. One region's value is shown, because the size is nearly the
   * same in all regions.
   */
  private static String stored(Row row) {
    return row.copies().values().stream()
        .flatMap(copy -> copy.storedBytes().stream())
        .max(Long::compare)
        .map(QuantityFormat::bytes)
        .orElse("-");
  }

  /** Formats the least that the version added, because a new site or a bucket stores it whole. */
  private static String added(Row row) {
    return row.copies().values().stream()
        .flatMap(copy -> copy.addedBytes().stream())
        .min(Long::compare)
        .map(QuantityFormat::bytes)
        .orElse("-");
  }

  private static String version(VersionJson version) {
    List<String> marks = new ArrayList<>();
    VersionState state = version.state();
    // A pilot site's own list calls its ready version the latest.
    if (state == VersionState.READY && (version.latest() || !version.pilots().isEmpty())) {
      marks.add("pilot");
    } else if (version.latest()) {
      marks.add("latest");
    } else if (EnumSet.of(
            VersionState.READY, VersionState.SKIPPED, VersionState.WITHDRAWN, VersionState.UNSIGNED)
        .contains(state)) {
      marks.add(DisplayText.constant(state));
    } else if (state == VersionState.WAITING) {
      marks.add("queued");
    }
    if (version.pinned()) {
      marks.add("pinned");
    }
    return version.version() + (marks.isEmpty() ? "" : " (%s)".formatted(String.join(", ", marks)));
  }

  private static String cell(VersionCopy copy) {
    if (copy.state() == ImageStatus.AVAILABLE) {
      return "ok";
    }
    if (copy.state() == ImageStatus.CREATING) {
      return copy.paused() ? "paused" : copy.progress() + " %";
    }
    return copy.state() == ImageStatus.MISSING ? "waiting" : DisplayText.constant(copy.state());
  }

  private static String summary(Row row) {
    List<String> notOk =
        row.copies().entrySet().stream()
            .filter(copy -> !cell(copy.getValue()).equals("ok"))
            .map(copy -> copy.getKey() + " " + cell(copy.getValue()))
            .toList();
    String listedRegions =
        String.join(", ", notOk.subList(0, Math.min(MAX_LISTED_REGIONS, notOk.size())));
    return "%d of %d ok".formatted(row.copies().size() - notOk.size(), row.copies().size())
        + (notOk.isEmpty() ? "" : "; " + listedRegions)
        + (notOk.size() > MAX_LISTED_REGIONS ? " and more" : "");
  }

  private static void addLaggingRegions(NameJson imageName, List<String> notes) {
    List<String> regions = new ArrayList<>();
    for (RuleRegion region : imageName.rule().map(NameJson.Rule::regions).orElse(List.of())) {
      if (region.versionsBehind() > 0) {
        String count = Plurals.of(region.versionsBehind(), "version");
        regions.add(region.region() + " (" + count + (region.leftOut() ? ", left out)" : ")"));
      }
    }
    if (!regions.isEmpty()) {
      notes.add(imageName.name() + " is behind in " + ShortList.of(regions));
    }
  }

  private static void addShares(NameJson imageName, List<String> notes) {
    Map<String, List<String>> accounts = new LinkedHashMap<>();
    for (ShareJson share : imageName.shares()) {
      String images =
          imageName.name()
              + share.version().map(number -> ":" + number).orElse(" (all versions)")
              + share.region().map(region -> " in " + region).orElse("");
      accounts.computeIfAbsent(images, key -> new ArrayList<>()).add(share.account().value());
    }
    accounts.forEach(
        (images, names) -> notes.add(images + " is shared with " + String.join(", ", names)));
  }

  /** Names each unreachable region only once, and not for each version. */
  private void addUnreachable(List<String> notes) {
    notes.addAll(
        ShortList.lines(
            rows.stream()
                .flatMap(row -> row.copies().values().stream())
                .filter(copy -> copy.state() == ImageStatus.UNREACHABLE)
                .flatMap(copy -> copy.reason().stream())
                .distinct()
                .toList()));
  }

  private static void addReasons(
      Row row, List<String> notes, CommandHintFormatter hints, Instant now) {
    String name = row.name() + ":" + row.version().version();
    if (row.version().deleteAt().isPresent()) {
      notes.add(
          timeUntilDeletion(row.version(), now)
              .map(time ->
                  "%s has expired, and is deleted %s unless it is pinned or in use"
                      .formatted(name, time))
              .orElse(name + " has expired"));
    }
    List<VersionCopy> copies =
        row.copies().values().stream()
            .filter(copy -> copy.state() != ImageStatus.UNREACHABLE)
            .toList();
    notes.addAll(
        ShortList.lines(
            RegionProgress.byReason(copies, hints).entrySet().stream()
                .map(group ->
                    "%s in %s: %s".formatted(name, ShortList.of(group.getValue()), group.getKey()))
                .toList()));
  }

  /** Returns a text such as "in 7 d" while the grace period of an expired version runs. */
  static Optional<String> timeUntilDeletion(VersionJson version, Instant now) {
    return version.deleteAt().filter(now::isBefore).map(at -> QuantityFormat.age(at, now));
  }

  /** Describes the replication rule of an image name in one line; empty without a rule. */
  static Optional<String> describeRule(NameJson imageName) {
    return imageName
        .rule()
        .map(rule ->
            imageName.name() + " goes to " + describeRule(rule) + unsignedLatestWarning(imageName));
  }

  private static String describeRule(NameJson.Rule rule) {
    String except =
        rule.excluded()
            .map(excluded -> " (except %s)".formatted(ShortList.of(excluded)))
            .orElse("");
    List<String> regions =
        new ArrayList<>(rule.allRegions() ? List.of("all regions" + except) : List.of());
    for (RuleRegion region : rule.regions()) {
      if (!rule.allRegions() || region.optional() || region.keyId().isPresent()) {
        regions.add(
            region.region()
                + (region.keyId().isPresent() ? "=" + region.keyName() : "")
                + (region.optional() ? " (optional)" : ""));
      }
    }
    String grace = QuantityFormat.duration(rule.graceSeconds());
    List<String> counts = new ArrayList<>(List.of(rule.keep().map(String::valueOf).orElse("all")));
    rule.keepIn().forEach((region, count) -> counts.add(region + "=" + count));
    String keepCounts = ShortList.of(counts, ",", 1 + ShortList.MAX_LISTED);
    String maxWait = rule.maxWaitSeconds().map(QuantityFormat::duration).orElse("forever");
    return (regions.isEmpty() ? "no region" : ShortList.of(regions))
        + (rule.keep().isEmpty() && rule.keepIn().isEmpty()
            ? "; keeps all versions"
            : "; keeps %s, deletes older ones after %s".formatted(keepCounts, grace))
        + (rule.maxWaitSeconds().equals(Optional.of(NameJson.Rule.DEFAULT_WAIT_SECONDS))
            ? ""
            : "; waits %s for an absent region".formatted(maxWait))
        + rule.trust()
            .map(keys ->
                "; needs the signature of "
                    + keys.stream()
                        .map(key -> key.name().orElse(key.fingerprint()))
                        .collect(Collectors.joining(" or ")))
            .orElse("")
        + ApprovalNotes.ofRule(rule)
        + rule.transfer().map(mode -> "; " + mode + " transfer").orElse("")
        + (rule.held() ? "; releases and deletions wait for confirm-restore" : "");
  }

  static String describeLatest(NameJson imageName) {
    return imageName
        .latest()
        .map(number ->
            "latest is %s:%s%s"
                .formatted(imageName.name(), number, unsignedLatestWarning(imageName)))
        .orElse(imageName.name() + " has no released version");
  }

  /** Returns a warning if none of the rule's trusted SSH keys has signed the latest version. */
  private static String unsignedLatestWarning(NameJson imageName) {
    List<String> keys =
        imageName.rule().flatMap(NameJson.Rule::trust).orElse(List.of()).stream()
            .map(NameJson.TrustedKey::fingerprint)
            .toList();
    return imageName.versions().stream()
        .filter(version -> version.latest() && !keys.isEmpty())
        .filter(version ->
            version.signatures().orElse(List.of()).stream()
                .noneMatch(signature -> keys.contains(signature.signer())))
        .findFirst()
        .map(version ->
            "; hosts with --trust refuse %s:%d until a key of the rule signs it with 'image sign'"
                .formatted(imageName.name(), version.version()))
        .orElse("");
  }
}
