package io.sealift.app.trial;

import io.sealift.client.ClientSettings;
import io.sealift.client.report.ShellQuoting;
import io.sealift.model.RegionId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Tells a new user what to do with a cluster that has just started: where the console is, where the
 * access key is, and the commands that copy an image.
 *
 * @param program how the user calls the program, as {@code ./sealift}
 * @param context the name of the saved login
 */
record WelcomeMessage(
    String program,
    Path directory,
    String endpoint,
    String metricsUrl,
    List<RegionId> regions,
    Optional<String> context) {
  private static final int MAX_EXAMPLE_TARGETS = 5;

  WelcomeMessage {
    regions = List.copyOf(regions);
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add("Sealift is running. Stop it with Ctrl-C: your images stay in " + directory + ".");
    lines.add("");
    lines.add("  Console     " + endpoint + "/console/");
    lines.add("  Metrics     " + metricsUrl);
    lines.add("  Access key  " + directory.resolve(ClientSettings.FILE));
    context.ifPresent(name -> lines.add("  Login       context " + name));
    lines.add("  Regions     " + joinNames(regions, ", "));
    lines.add("");
    if (regions.isEmpty()) {
      return lines;
    }
    lines.add("Copy an image of yours, in another terminal:");
    lines.add("");
    if (context.isEmpty()) {
      lines.add(
          "  export %s=%s"
              .formatted(
                  ClientSettings.DIRECTORY,
                  ShellQuoting.quoted(directory.toAbsolutePath().normalize().toString())));
    }
    lines.add("  %s image import web.qcow2 --region %s".formatted(program, regions.get(0)));
    if (regions.size() > 1) {
      List<RegionId> targets =
          regions.subList(1, Math.min(regions.size(), MAX_EXAMPLE_TARGETS + 1));
      lines.add("  %s image copy web --to %s --wait".formatted(program, joinNames(targets, ",")));
    }
    lines.add("");
    lines.add("Or open the console, signed in: %s console".formatted(program));
    lines.add("");
    return lines;
  }

  private static String joinNames(List<RegionId> regions, String separator) {
    return regions.stream().map(RegionId::value).collect(Collectors.joining(separator));
  }
}
