package io.sealift.cli.command.region;

import io.sealift.cli.argument.ByteCountConverter;
import io.sealift.cli.argument.DurationArgumentParser;
import io.sealift.cli.argument.RegionResolver;
import io.sealift.cli.command.ClientCommand;
import io.sealift.client.ApiClient;
import io.sealift.client.ApiJson;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.QuantityFormat;
import io.sealift.model.ReadableTime;
import io.sealift.model.RegionId;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.BandwidthCalendar;
import io.sealift.protocol.api.BandwidthCalendar.RateWindow;
import io.sealift.protocol.api.RegionApi;
import io.sealift.protocol.api.RegionApi.RegionsChange;
import io.sealift.protocol.api.RegionChange;
import io.sealift.protocol.api.RegionChangeBuilder;
import io.sealift.protocol.api.RegionJson;
import io.sealift.protocol.api.ScrubJson;
import io.sealift.protocol.api.WeeklyHours;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code region set}: changes the settings of regions. */
@Command(
    name = "set",
    description = {
      "Change the hub, bandwidth, checks for damage or offline limit of regions.",
      "Administrators only. Without options, it shows the settings."
    })
public final class RegionSetCommand extends ClientCommand {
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
          "The most that the region receives per second, outside the periods of --during: as 20MiB,"
              + " 20Mbit, off, or none for no limit.")
  private @Nullable String maxRate;

  @Option(
      names = "--during",
      paramLabel = "HOURS=RATE",
      description =
          "A period, as 'mon-fri 08:00-18:00=2MiB' or sun=off. Can be repeated. Replaces all"
              + " earlier periods; none removes them.")
  private List<String> windows = List.of();

  @Option(
      names = "--max-send-rate",
      paramLabel = "RATE",
      description = "Like --max-rate, for all that the region sends to other regions: as 20Mbit.")
  private @Nullable String maxSendRate;

  @Option(
      names = "--send-during",
      paramLabel = "HOURS=RATE",
      description = "Like --during, for sending.")
  private List<String> sendWindows = List.of();

  @Option(
      names = "--zone",
      paramLabel = "ZONE",
      description = "Time zone of the periods, as Europe/Berlin. At first that of the site.")
  private @Nullable String zone;

  @Option(
      names = "--scrub-every",
      paramLabel = "TIME",
      converter = ScrubIntervalConverter.class,
      description = "Time between checks for damage, as 12h or 7d; off stops them. At first 30d.")
  private @Nullable Long scrubIntervalSeconds;

  @Option(
      names = "--scrub-rate",
      paramLabel = "RATE",
      converter = ByteCountConverter.class,
      description = "Bytes per second that a check reads, as 200M. At first 50M.")
  private @Nullable Long scrubBytesPerSecond;

  @Option(
      names = "--max-offline",
      paramLabel = "TIME",
      converter = OfflineLimitConverter.class,
      description =
          "Refuse reads and disk keys after this time without the head office, as 1h or 7d. At"
              + " first none.")
  private @Nullable Long maxOfflineSeconds;

  /** Parses {@code --max-offline} into seconds. {@code none} becomes 0, which means no limit. */
  static final class OfflineLimitConverter implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      try {
        return text.equals(NONE) ? 0 : DurationArgumentParser.parse(text, 60, 366).toSeconds();
      } catch (TypeConversionException e) {
        throw new TypeConversionException("must be none, or 1m to 366d with a unit s, m, h or d");
      }
    }
  }

  /** Parses {@code --scrub-every} into seconds. {@code off} becomes 0, which disables scrubs. */
  static final class ScrubIntervalConverter implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      if (text.equals("off")) {
        return 0L;
      }
      try {
        return DurationArgumentParser.parse(text, 1, 366).toSeconds();
      } catch (TypeConversionException e) {
        throw new TypeConversionException("must be off, or 1s to 366d with a unit s, m, h or d");
      }
    }
  }

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    RegionChange change = buildChange();
    boolean onlyShows = ApiJson.toStringMap(change).isEmpty();
    if (onlyShows) {
      for (String region : regions) {
        RegionResolver.requireKnown(client, region);
      }
    } else {
      apply(client, change);
    }
    List<RegionJson> changed =
        client.call(RegionApi.LIST_REGIONS).regions().stream()
            .filter(region -> regions.contains(region.region().value()))
            .toList();
    if (!onlyShows && ShortList.isLong(changed)) {
      print(changed.get(0), false);
      commandOutput.line(
          "%d more regions got the same change; see: %s"
              .formatted(changed.size() - 1, hints().command("region list")));
    } else {
      changed.forEach(region -> print(region, onlyShows));
    }
    if (change.maxBytesPerSecond().isPresent() && maxSendRate == null) {
      printNote("This limits only what a region receives. For its uplink, use --max-send-rate.");
    }
    if (via != null && !via.equals(NONE)) {
      printNote(
          "These regions now copy only from %s, so put it into the --to of their rules too."
              .formatted(via));
    }
    if (maxOfflineSeconds != null && maxOfflineSeconds > 0) {
      warn(
          "after a restart, such a site refuses reads and disk keys until it reaches a"
              + " coordinator, so its VMs cannot start");
    }
    commandOutput.result(
        Map.of("regions", changed),
        maxOfflineSeconds == null
            ? Map.of()
            : siteSync()
                .warnOfLaggingSites(
                    region -> regions.contains(region.value()), "keeps its earlier offline limit"));
  }

  /** Sends one request for each time zone that the regions get. */
  private void apply(ApiClient client, RegionChange change)
      throws IOException, InterruptedException {
    Map<String, String> zones = new HashMap<>();
    if (zone == null
        && Stream.concat(windows.stream(), sendWindows.stream())
            .anyMatch(text -> !text.equals(NONE))) {
      for (RegionJson region : client.call(RegionApi.LIST_REGIONS).regions()) {
        if (hasNoZone(region)) {
          zones.put(region.region().value(), region.machineZone().orElse(""));
        }
      }
    }
    // Regions that keep their zone come first, so that an unknown name changes nothing.
    List<String> regionsKeepingZone =
        regions.stream().filter(name -> !zones.containsKey(name)).toList();
    if (!regionsKeepingZone.isEmpty()) {
      client.call(RegionApi.CHANGE_REGIONS, new RegionsChange(regionsKeepingZone, change));
    }
    for (String machineZone :
        regions.stream().filter(zones::containsKey).map(zones::get).distinct().toList()) {
      List<String> group =
          regions.stream().filter(name -> machineZone.equals(zones.get(name))).toList();
      String effectiveZone =
          machineZone.isEmpty() ? ReadableTime.machineZone().orElse("UTC") : machineZone;
      RegionChange zonedChange =
          RegionChangeBuilder.builder(change).zone(Optional.of(effectiveZone)).build();
      client.call(RegionApi.CHANGE_REGIONS, new RegionsChange(group, zonedChange));
      if (machineZone.isEmpty()) {
        warn(
            "no local time zone is known for %s, so the periods count in %s; to change that, add --zone"
                .formatted(
                    group.size() == 1 ? group.get(0) : group.size() + " regions", effectiveZone));
      }
    }
  }

  /** Whether the region still has the initial zone, and no period depends on it. */
  private static boolean hasNoZone(RegionJson region) {
    return region.calendar().zone().equals(BandwidthCalendar.UNLIMITED.zone())
        && region.calendar().windows().isEmpty()
        && region.sendLimit().stream()
            .allMatch(sendLimit -> sendLimit.calendar().windows().isEmpty());
  }

  private RegionChange buildChange() throws CommandFailure {
    return new RegionChange(
        Optional.ofNullable(via),
        parseMaxRate("--max-rate", maxRate),
        NONE.equals(maxRate),
        parseWindows("--during", windows),
        Optional.ofNullable(zone),
        Optional.ofNullable(scrubIntervalSeconds),
        Optional.ofNullable(scrubBytesPerSecond),
        Optional.ofNullable(maxOfflineSeconds),
        parseMaxRate("--max-send-rate", maxSendRate),
        NONE.equals(maxSendRate),
        parseWindows("--send-during", sendWindows));
  }

  private static Optional<Long> parseMaxRate(String option, @Nullable String text)
      throws CommandFailure {
    return text == null || text.equals(NONE)
        ? Optional.empty()
        : Optional.of(parseRate(option, text));
  }

  private static Optional<List<RateWindow>> parseWindows(String option, List<String> texts)
      throws CommandFailure {
    List<RateWindow> parsed = new ArrayList<>();
    if (!texts.equals(List.of(NONE))) {
      for (String text : texts) {
        parsed.add(parseWindow(option, text));
      }
    }
    return texts.isEmpty() ? Optional.empty() : Optional.of(parsed);
  }

  private static RateWindow parseWindow(String option, String text) throws CommandFailure {
    String[] parts = text.split("=", 2);
    if (parts.length < 2) {
      throw CommandFailure.usage(option + ": must be HOURS=RATE, as 'mon-fri 08:00-18:00=2MiB'");
    }
    try {
      return new RateWindow(WeeklyHours.parse(parts[0]), parseRate(option, parts[1].strip()));
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage("%s: '%s' %s".formatted(option, parts[0], e.getMessage()), e);
    }
  }

  private static long parseRate(String option, String text) throws CommandFailure {
    try {
      return text.equals("off") ? 0 : new ByteCountConverter().convert(text);
    } catch (TypeConversionException e) {
      throw CommandFailure.usage("%s: '%s' %s, or off".formatted(option, text, e.getMessage()), e);
    }
  }

  private void print(RegionJson region, boolean showsAll) {
    RegionId name = region.region();
    if (showsAll || via != null) {
      commandOutput.line(
          name + " fetches " + region.via().map(hub -> "from its hub " + hub).orElse("directly"));
    }
    if (showsAll || maxRate != null || zone != null || !windows.isEmpty()) {
      print("receive limit of region " + name, region.limitBytesPerSecond(), region.calendar());
    }
    if (showsAll
        || maxSendRate != null
        || !sendWindows.isEmpty()
        || (zone != null && region.sendLimit().isPresent())) {
      RegionJson.SendLimit sendLimit =
          region
              .sendLimit()
              .orElse(new RegionJson.SendLimit(BandwidthCalendar.UNLIMITED, Optional.empty()));
      print("send limit of region " + name, sendLimit.bytesPerSecond(), sendLimit.calendar());
    }
    if (showsAll || scrubIntervalSeconds != null || scrubBytesPerSecond != null) {
      commandOutput.line("scrub of region %s: %s".formatted(name, formatScrub(region.scrub())));
    }
    if (showsAll || maxOfflineSeconds != null) {
      commandOutput.line("offline limit of region %s: %s".formatted(name, offlineLimit(region)));
    }
  }

  private void print(String subject, Optional<Long> rateNow, BandwidthCalendar calendar) {
    commandOutput.line("%s now: %s".formatted(subject, formatLimitWithBits(rateNow)));
    for (RateWindow window : calendar.windows()) {
      commandOutput.line(
          "  %s %s: %s"
              .formatted(
                  window.hours().text(),
                  calendar.zone(),
                  formatLimitWithBits(Optional.of(window.bytesPerSecond()))));
    }
    if (!calendar.windows().isEmpty()) {
      commandOutput.line("  at other times: " + formatLimitWithBits(calendar.maxBytesPerSecond()));
    }
  }

  public static String offlineLimit(RegionJson region) {
    return region.maxOfflineSeconds().map(QuantityFormat::duration).orElse(NONE);
  }

  /**
   * Formats a bandwidth limit in bytes per second. Empty means unlimited, and 0 means no copies.
   */
  public static String formatLimit(Optional<Long> rate) {
    return rate.map(bytes -> bytes == 0 ? "no copies" : QuantityFormat.perSecond(bytes))
        .orElse("no limit");
  }

  private static String formatLimitWithBits(Optional<Long> rate) {
    return rate.filter(bytes -> bytes > 0).map(QuantityFormat::linkRate).orElse(formatLimit(rate));
  }

  private static String formatScrub(ScrubJson scrub) {
    return scrub.everySeconds() == 0
        ? "off"
        : "every %s, at %s"
            .formatted(
                QuantityFormat.duration(scrub.everySeconds()),
                QuantityFormat.perSecond(scrub.bytesPerSecond()));
  }
}
