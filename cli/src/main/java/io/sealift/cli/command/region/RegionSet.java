package io.sealift.cli.command.region;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.api.WeeklyHours;
import io.sealift.cli.argument.ByteCount;
import io.sealift.cli.argument.Regions;
import io.sealift.cli.argument.TimeArgument;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.terminal.Printout;
import io.sealift.client.ApiClient;
import io.sealift.client.report.Amounts;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code region set}: changes the hub, the bandwidth calendar and the scrub of regions. */
@Command(
    name = "set",
    description = {
      "Change the hub, the bandwidth calendar or the scrub of regions.",
      "Administrators only. Without options, it shows the settings."
    })
public final class RegionSet extends ClientCommand {
  private static final String NONE = "none";

  @Parameters(
      paramLabel = "REGION",
      arity = "1",
      split = ",",
      description = "The regions to change.")
  private List<String> regions = List.of();

  @Option(
      names = "--via",
      paramLabel = "HUB",
      description = "Fetch all images from this region; none for the direct way.")
  private @Nullable String via;

  @Option(
      names = "--max-rate",
      paramLabel = "RATE",
      description =
          "Bytes per second from other regions, outside the windows: as 20MiB, off, or none for no"
              + " limit.")
  private @Nullable String maxRate;

  @Option(
      names = "--during",
      paramLabel = "HOURS=RATE",
      description =
          "A window, as 'mon-fri 08:00-18:00=2MiB' or sun=off. Can be repeated. Replaces all"
              + " earlier windows; none removes them.")
  private List<String> windows = List.of();

  @Option(
      names = "--zone",
      paramLabel = "ZONE",
      description = "Time zone of the windows, as Europe/Berlin. At first UTC.")
  private @Nullable String zone;

  @Option(
      names = "--scrub-every",
      paramLabel = "TIME",
      converter = Interval.class,
      description = "Time between checks, as 12h or 7d; off stops them. At first 30d.")
  private @Nullable Long everySeconds;

  @Option(
      names = "--scrub-rate",
      paramLabel = "RATE",
      converter = ByteCount.class,
      description = "Bytes per second that a check reads, as 200M. At first 50M.")
  private @Nullable Long bytesPerSecond;

  /** Reads a time as seconds. {@code off} is 0 for the API. */
  static final class Interval implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      if (text.equals("off")) {
        return 0L;
      }
      try {
        return TimeArgument.parse(text, 1, 366).toSeconds();
      } catch (TypeConversionException e) {
        throw new TypeConversionException("must be off, or 1s to 366d with a unit s, m, h or d");
      }
    }
  }

  /** Creates a command that finds its cluster in this environment. */
  public RegionSet(Map<String, String> environment) {
    super(environment);
  }

  @Override
  protected ExitCode run(ApiClient client, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    ObjectNode body = StrictJson.mapper().createObjectNode();
    regions.forEach(body.putArray("regions")::add);
    body.set("change", change());
    boolean onlyShows = body.path("change").isEmpty();
    if (onlyShows) {
      for (String region : regions) {
        Regions.requireKnown(client, region);
      }
    } else {
      client.postRepeatable("/v1/region-settings", body);
    }
    ObjectNode result = StrictJson.mapper().createObjectNode();
    for (JsonNode changed : client.get("/v1/regions", Map.of()).path("regions")) {
      if (regions.contains(changed.path("region").asText())) {
        result.withArray("regions").add(changed);
        print(changed, onlyShows, printout);
      }
    }
    if (via != null && !via.equals(NONE)) {
      note(
          "Replication rules that name these regions must also name %s, or their releases wait."
              .formatted(via));
    }
    printout.result(result);
    return ExitCode.DONE;
  }

  private ObjectNode change() throws CommandFailure {
    ObjectNode change = StrictJson.mapper().createObjectNode();
    change
        .put("via", via)
        .put("zone", zone)
        .put("scrubEverySeconds", everySeconds)
        .put("scrubBytesPerSecond", bytesPerSecond)
        .removeNulls();
    if (NONE.equals(maxRate)) {
      change.put("unlimited", true);
    } else if (maxRate != null) {
      change.put("maxBytesPerSecond", rate("--max-rate", maxRate));
    }
    if (windows.equals(List.of(NONE))) {
      change.putArray("windows");
    } else {
      for (String window : windows) {
        addWindow(change.withArray("windows").addObject(), window);
      }
    }
    return change;
  }

  private static void addWindow(ObjectNode window, String text) throws CommandFailure {
    String[] parts = text.split("=", 2);
    if (parts.length < 2) {
      throw new CommandFailure(
          ExitCode.USAGE, "--during: must be HOURS=RATE, as 'mon-fri 08:00-18:00=2MiB'");
    }
    try {
      window
          .put("hours", WeeklyHours.parse(parts[0]).text())
          .put("bytesPerSecond", rate("--during", parts[1].strip()));
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(
          ExitCode.USAGE, "--during: '%s' %s".formatted(parts[0], e.getMessage()), e);
    }
  }

  private static long rate(String option, String text) throws CommandFailure {
    try {
      return text.equals("off") ? 0 : new ByteCount().convert(text);
    } catch (TypeConversionException e) {
      throw new CommandFailure(
          ExitCode.USAGE, "%s: '%s' %s, or off".formatted(option, text, e.getMessage()), e);
    }
  }

  private void print(JsonNode region, boolean all, Printout printout) {
    String name = region.path("region").asText();
    if (all || via != null) {
      printout.line(
          "%s fetches %s"
              .formatted(
                  name,
                  region.has("via") ? "from its hub " + region.get("via").asText() : "directly"));
    }
    if (all || maxRate != null || zone != null || !windows.isEmpty()) {
      JsonNode calendar = region.path("calendar");
      printout.line(
          "bandwidth of region %s now: %s"
              .formatted(name, limit(region.path("limitBytesPerSecond"))));
      calendar
          .path("windows")
          .forEach(
              window ->
                  printout.line(
                      "  %s %s: %s"
                          .formatted(
                              window.path("hours").asText(),
                              calendar.path("zone").asText(),
                              limit(window.path("bytesPerSecond")))));
      if (!calendar.path("windows").isEmpty()) {
        printout.line("  at other times: " + limit(calendar.path("maxBytesPerSecond")));
      }
    }
    if (all || everySeconds != null || bytesPerSecond != null) {
      printout.line("scrub of region %s: %s".formatted(name, settings(region.path("scrub"))));
    }
  }

  /** Returns a rate of a calendar in words. */
  public static String limit(JsonNode rate) {
    if (rate.isMissingNode()) {
      return "no limit";
    }
    return rate.asLong() == 0 ? "no copies" : Amounts.bytes(rate.asLong()) + "/s";
  }

  private static String settings(JsonNode scrub) {
    long every = scrub.path("everySeconds").asLong();
    return every == 0
        ? "off"
        : "every %s, at %s/s"
            .formatted(
                Amounts.duration(every), Amounts.bytes(scrub.path("bytesPerSecond").asLong()));
  }
}
