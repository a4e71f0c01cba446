package io.sealift.cli.context;

import io.sealift.cli.command.backup.BackupTable;
import io.sealift.cli.terminal.CommandHintFormatter;
import io.sealift.cli.terminal.CommandOutput;
import io.sealift.cli.terminal.ProblemFormatter;
import io.sealift.cli.terminal.TerminalWidth;
import io.sealift.client.report.QuantityFormat;
import io.sealift.model.Plurals;
import io.sealift.model.RegionId;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.BackupApi;
import io.sealift.protocol.api.Problem;
import io.sealift.protocol.api.ProgramJson;
import io.sealift.protocol.api.RegionApi;
import io.sealift.protocol.api.RegionJson;
import io.sealift.protocol.api.SiteContact;
import io.sealift.protocol.message.StoreStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Prints the status of a large cluster in 24 rows of 80 columns. The problems get the rows that the
 * summary leaves. Confined to the command's thread.
 */
final class StatusScreen {
  private static final int ROWS = 24;
  private static final int COLUMNS = 80;

  private final CommandOutput commandOutput;
  private int usedRows;

  StatusScreen(CommandOutput commandOutput) {
    this.commandOutput = commandOutput;
  }

  /** Prints a line that must stay whole, such as an address or a command. */
  void printLine(String text) {
    usedRows += countRows(List.of(text));
    commandOutput.line(text);
  }

  /** Prints as much of a line as fits into one row. */
  void printRow(String text) {
    printLine(TerminalWidth.truncate(text, COLUMNS));
  }

  private void printRow(String prefix, String beforeNames, List<?> names) {
    String text = prefix;
    for (int max = Math.min(names.size(), ShortList.MAX_LISTED); max > 0; max--) {
      text = prefix + beforeNames + ShortList.of(names, ", ", max);
      if (TerminalWidth.of(text) <= COLUMNS) {
        break;
      }
    }
    printRow(text);
  }

  void printReleases(RegionApi.RegionsJson cluster) {
    printRow(
        "Sealift   " + cluster.program().version(),
        "; another release at ",
        regionIds(
            cluster.regions(),
            site ->
                site.program()
                    .filter(program -> program.age() != ProgramJson.ProgramAge.SAME)
                    .isPresent()));
  }

  void printRegions(List<RegionJson> regions) {
    List<RegionId> offline = regionIds(regions, region -> region.agents() == 0);
    List<RegionId> reconnecting =
        regionIds(regions, region -> region.contact() == SiteContact.RECONNECTING);
    printRow(
        "Regions   %d of %d online".formatted(regions.size() - offline.size(), regions.size())
            + (reconnecting.isEmpty() ? "" : ", %d reconnecting".formatted(reconnecting.size())),
        "; no contact with ",
        offline.stream().filter(region -> !reconnecting.contains(region)).toList());
    regions.stream()
        .filter(region ->
            region.agents() > 0
                && !region.storeMissing()
                && region.storeFreeBytes() != StoreStatus.UNLIMITED_BYTES)
        .min(Comparator.comparingLong(RegionJson::storeFreeBytes))
        .ifPresent(fullest ->
            printRow(
                "Space     least at %s: %s free"
                    .formatted(fullest.region(), QuantityFormat.bytes(fullest.storeFreeBytes()))));
  }

  private static List<RegionId> regionIds(List<RegionJson> regions, Predicate<RegionJson> filter) {
    return regions.stream().filter(filter).map(RegionJson::region).toList();
  }

  void printBackups(BackupApi.BackupsJson backups) {
    printRow(
        "Backups   " + BackupTable.summary(backups),
        "; the head office's is at ",
        backups.machines().stream()
            .limit(1)
            .flatMap(headOffice -> headOffice.keptAt().stream())
            .toList());
  }

  /**
   * Names up to five problems, and always gives the advice for the most urgent one. The remaining
   * rows go to the others' advice, and then to their consequences. A problem's advice is shown
   * whole or not at all: its text has the harmless cure, and its command may be the last resort.
   */
  void printProblems(List<Problem> problems, Instant now) {
    CommandHintFormatter hints = commandOutput.hints();
    String hint = "For all details: " + hints.command("status", "--all");
    // Reserve rows for two empty lines, and for the count of the other problems.
    int freeRows = ROWS - usedRows - countRows(List.of(hint)) - 3;
    List<Problem> sorted = mostUrgentFirst(problems);
    List<List<String>> problemLines = new ArrayList<>();
    for (Problem problem : sorted.stream().limit(ShortList.MAX_LISTED).toList()) {
      List<String> advice = ProblemFormatter.of(problem.withConsequences(List.of()), hints, now);
      List<String> lines = problemLines.isEmpty() ? advice : advice.subList(0, 1);
      if (!problemLines.isEmpty() && countRows(lines) > freeRows) {
        break;
      }
      problemLines.add(lines);
      freeRows -= countRows(lines);
    }
    List<Function<Problem, List<String>>> detailLevels =
        List.of(
            problem -> ProblemFormatter.of(problem.withConsequences(List.of()), hints, now),
            problem -> ProblemFormatter.of(problem, hints, now, 1),
            problem -> ProblemFormatter.of(problem, hints, now, ShortList.MAX_LISTED));
    for (Function<Problem, List<String>> detailLevel : detailLevels) {
      for (int i = 0; i < problemLines.size(); i++) {
        List<String> detailedLines = detailLevel.apply(sorted.get(i));
        if (countRows(detailedLines) - countRows(problemLines.get(i)) <= freeRows) {
          freeRows -= countRows(detailedLines) - countRows(problemLines.get(i));
          problemLines.set(i, detailedLines);
        }
      }
    }
    printLine("");
    problemLines.forEach(lines -> lines.forEach(this::printLine));
    List<Problem> omitted = sorted.subList(problemLines.size(), sorted.size());
    if (!omitted.isEmpty()) {
      long urgentCount = omitted.stream().filter(Problem::needsPerson).count();
      printLine(
          "Not shown: %s and %s."
              .formatted(
                  Plurals.of(urgentCount, "problem"),
                  Plurals.of(omitted.size() - urgentCount, "warning")));
    }
    printLine(problems.isEmpty() ? "No problems." : "");
    printLine(hint);
  }

  /** Puts one problem of each code first, so that thirty of one kind do not hide another kind. */
  private static List<Problem> mostUrgentFirst(List<Problem> problems) {
    List<Problem> sorted = new ArrayList<>();
    List<Problem> repeated = new ArrayList<>();
    Set<String> seenKinds = new HashSet<>();
    problems.forEach(problem ->
        (seenKinds.add(problem.code() + problem.severity()) ? sorted : repeated).add(problem));
    sorted.addAll(repeated);
    sorted.sort(Comparator.comparing(problem -> !problem.needsPerson()));
    return sorted;
  }

  private static int countRows(List<String> lines) {
    return lines.stream()
        .mapToInt(line -> 1 + Math.max(0, TerminalWidth.of(line) - 1) / COLUMNS)
        .sum();
  }
}
