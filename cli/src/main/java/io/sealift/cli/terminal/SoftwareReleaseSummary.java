package io.sealift.cli.terminal;

import io.sealift.model.Plurals;
import io.sealift.protocol.api.ProgramJson;
import io.sealift.protocol.api.ProgramJson.ProgramAge;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Groups machines by their release of Sealift, so that the output needs only one line for each
 * release.
 */
public final class SoftwareReleaseSummary {
  private final Set<String> same = new HashSet<>();
  private final Map<String, Set<String>> others = new TreeMap<>();
  private String usual = "";

  /** Records which Sealift release a machine runs. Does nothing if {@code program} is empty. */
  public void add(String machine, Optional<ProgramJson> program) {
    if (program.filter(it -> it.age().is(ProgramAge.SAME)).isPresent()) {
      usual = program.get().version();
      same.add(machine);
    } else if (program.isPresent()) {
      others.computeIfAbsent(program.get().words(), any -> new LinkedHashSet<>()).add(machine);
    }
  }

  /**
   * Formats the Sealift software releases that the head office and the sites run, for {@code
   * sealift status}.
   */
  public List<String> ofSites(ProgramJson headOffice, int columns) {
    List<String> lines = named("          %s at", columns);
    String sites = same.isEmpty() ? "" : " and " + Plurals.of(same.size(), "site");
    lines.add(0, "Sealift   %s at the head office%s".formatted(headOffice.version(), sites));
    return lines;
  }

  /** Formats the Sealift software releases that the hosts run, for {@code image list}. */
  public List<String> ofHosts(int columns) {
    List<String> lines = named("  Sealift %s runs on", columns);
    if (!same.isEmpty()) {
      lines.add(0, "  Sealift %s runs on %s".formatted(usual, Plurals.of(same.size(), "host")));
    }
    return lines;
  }

  /**
   * Lists the machines whose Sealift release differs from the head office's, grouped by release and
   * wrapped at {@code columns}.
   *
   * @param format the start of each group's first line, with {@code %s} for the release
   */
  private List<String> named(String format, int columns) {
    List<String> lines = new ArrayList<>();
    others.forEach(
        (release, machines) -> {
          String start = format.formatted(release);
          StringBuilder line = new StringBuilder(start);
          for (String machine : machines) {
            String next = " " + machine + ",";
            if (line.length() > start.length() && line.length() + next.length() > columns) {
              lines.add(line.toString());
              line = new StringBuilder(" ".repeat(start.length()));
            }
            line.append(next);
          }
          lines.add(line.substring(0, line.length() - 1));
        });
    return lines;
  }
}
