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
import java.util.Optional;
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

  private final CommandOutput printout;
  private int usedRows;

  StatusScreen(CommandOutput printout) {
    this.printout = printout;
  }

  /** Prints a line that must stay whole, such as an address or a command. */
  void line(String text) {
    usedRows += rows(List.of(text));
    printout.line(text);
  }

  /** Prints as much of a line as fits into one row. */
  void row(String text) {
    line(TerminalWidth.truncate(text, COLUMNS));
  }

  private void row(String start, String beforeNames, List<?> names) {
    String text = start;
    for (int most = Math.min(names.size(), ShortList.MOST_NAMED); most > 0; most--) {
      text = start + beforeNames + ShortList.of(names, ", ", most);
      if (TerminalWidth.of(text) <= COLUMNS) {
        break;
      }
    }
    row(text);
  }

  void programs(RegionApi.RegionsJson cluster) {
    row(
        "Sealift   " + cluster.program().version(),
        "; another release at ",
        names(
            cluster.regions(),
            site ->
                site.program()
                    .filter(it -> !it.age().is(ProgramJson.ProgramAge.SAME))
                    .isPresent()));
  }

  void regions(List<RegionJson> regions) {
    List<RegionId> silent = names(regions, region -> region.agents() == 0);
    List<RegionId> reconnecting =
        names(
            regions,
            region -> region.contact().filter(it -> it.is(SiteContact.RECONNECTING)).isPresent());
    row(
        "Regions   %d of %d online".formatted(regions.size() - silent.size(), regions.size())
            + (reconnecting.isEmpty() ? "" : ", %d reconnecting".formatted(reconnecting.size())),
        "; no contact with ",
        silent.stream().filter(region -> !reconnecting.contains(region)).toList());
    regions.stream()
        .filter(
            region ->
                region.agents() > 0
                    && !region.storeMissing()
                    && region.storeFreeBytes() != StoreStatus.UNLIMITED_BYTES)
        .min(Comparator.comparingLong(RegionJson::storeFreeBytes))
        .ifPresent(
            least ->
                row(
                    "Space     least at %s: %s free"
                        .formatted(least.region(), QuantityFormat.bytes(least.storeFreeBytes()))));
  }

  private static List<RegionId> names(List<RegionJson> regions, Predicate<RegionJson> chosen) {
    return regions.stream().filter(chosen).map(RegionJson::region).toList();
  }

  void backups(BackupApi.BackupsJson backups) {
    row(
        "Backups   " + BackupTable.summary(backups),
        "; the head office's is at ",
        backups.machines().stream().limit(1).flatMap(office -> office.keptAt().stream()).toList());
  }

  /**
   * Names up to five problems. The remaining rows go to their remedies, and then to their details.
   */
  void problems(List<Problem> problems, Instant now) {
    CommandHintFormatter program = printout.program();
    String hint = "For all details: " + program.command("status", "--all");
    // Reserve rows for two empty lines, and for the count of the other problems.
    int room = ROWS - usedRows - rows(List.of(hint)) - 3;
    List<Problem> sorted = mostUrgentFirst(problems);
    List<List<String>> shown = new ArrayList<>();
    for (Problem problem : sorted.stream().limit(ShortList.MOST_NAMED).toList()) {
      List<String> title = ProblemFormatter.of(problem, program, now).subList(0, 1);
      if (rows(title) > room) {
        break;
      }
      shown.add(title);
      room -= rows(title);
    }
    List<Function<Problem, List<String>>> levels =
        List.of(
            problem ->
                ProblemFormatter.of(
                    problem.withConsequences(List.of()).withDetail(Optional.empty()), program, now),
            problem -> ProblemFormatter.of(problem.withConsequences(List.of()), program, now),
            problem -> ProblemFormatter.of(problem, program, now, 1),
            problem -> ProblemFormatter.of(problem, program, now, ShortList.MOST_NAMED));
    for (Function<Problem, List<String>> level : levels) {
      for (int i = 0; i < shown.size(); i++) {
        List<String> longer = level.apply(sorted.get(i));
        if (rows(longer) - rows(shown.get(i)) <= room) {
          room -= rows(longer) - rows(shown.get(i));
          shown.set(i, longer);
        }
      }
    }
    line("");
    shown.forEach(lines -> lines.forEach(this::line));
    List<Problem> rest = sorted.subList(shown.size(), sorted.size());
    if (!rest.isEmpty()) {
      long urgent = rest.stream().filter(Problem::needsPerson).count();
      line(
          "Not shown: %s and %s."
              .formatted(
                  Plurals.of(urgent, "problem"), Plurals.of(rest.size() - urgent, "warning")));
    }
    line(problems.isEmpty() ? "No problems." : "");
    line(hint);
  }

  /** Puts one problem of each code first, so that thirty of one kind do not hide another kind. */
  private static List<Problem> mostUrgentFirst(List<Problem> problems) {
    List<Problem> sorted = new ArrayList<>();
    List<Problem> repeated = new ArrayList<>();
    Set<String> kinds = new HashSet<>();
    problems.forEach(
        problem ->
            (kinds.add(problem.code() + problem.severity()) ? sorted : repeated).add(problem));
    sorted.addAll(repeated);
    sorted.sort(Comparator.comparing(problem -> !problem.needsPerson()));
    return sorted;
  }

  private static int rows(List<String> lines) {
    return lines.stream()
        .mapToInt(line -> 1 + Math.max(0, TerminalWidth.of(line) - 1) / COLUMNS)
        .sum();
  }
}
