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
  private final Set<String> sameReleaseMachines = new HashSet<>();
  private final Map<String, Set<String>> machinesByOtherRelease = new TreeMap<>();
  private String headOfficeRelease = "";

  /** Records which Sealift release a machine runs. Does nothing if {@code program} is empty. */
  public void add(String machine, Optional<ProgramJson> program) {
    if (program.filter(release -> release.age() == ProgramAge.SAME).isPresent()) {
      headOfficeRelease = program.get().version();
      sameReleaseMachines.add(machine);
    } else if (program.isPresent()) {
      machinesByOtherRelease
          .computeIfAbsent(program.get().displayText(), key -> new LinkedHashSet<>())
          .add(machine);
    }
  }

  /**
   * Formats the Sealift software releases that the head office and the sites run, for {@code
   * sealift status}.
   */
  public List<String> ofSites(ProgramJson headOffice, int columns) {
    List<String> lines = formatOtherReleases("          %s at", columns);
    String sites =
        sameReleaseMachines.isEmpty()
            ? ""
            : " and " + Plurals.of(sameReleaseMachines.size(), "site");
    lines.add(0, "Sealift   %s at the head office%s".formatted(headOffice.version(), sites));
    return lines;
  }

  /** Formats the Sealift software releases that the hosts run, for {@code image list}. */
  public List<String> ofHosts(int columns) {
    List<String> lines = formatOtherReleases("  Sealift %s runs on", columns);
    if (!sameReleaseMachines.isEmpty()) {
      lines.add(
          0,
          "  Sealift %s runs on %s"
              .formatted(headOfficeRelease, Plurals.of(sameReleaseMachines.size(), "host")));
    }
    return lines;
  }

  /**
   * Lists the machines whose Sealift release differs from the head office's, grouped by release and
   * wrapped at {@code columns}.
   *
   * @param format the start of each group's first line, with {@code %s} for the release
   */
  private List<String> formatOtherReleases(String format, int columns) {
    List<String> lines = new ArrayList<>();
    machinesByOtherRelease.forEach((release, machines) -> {
      String prefix = format.formatted(release);
      StringBuilder line = new StringBuilder(prefix);
      for (String machine : machines) {
        String item = " " + machine + ",";
        if (line.length() > prefix.length() && line.length() + item.length() > columns) {
          lines.add(line.toString());
          line = new StringBuilder(" ".repeat(prefix.length()));
        }
        line.append(item);
      }
      lines.add(line.substring(0, line.length() - 1));
    });
    return lines;
  }
}
