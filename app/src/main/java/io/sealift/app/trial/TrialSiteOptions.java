package io.sealift.app.trial;

import io.sealift.app.layout.StoreAndKeySettings;
import io.sealift.client.report.CommandFailure;
import io.sealift.model.RegionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Option;

/** The options of {@code up} that change the settings of sites. */
final class TrialSiteOptions {
  @Option(
      names = "--store",
      paramLabel = "REGION=URL",
      description = "Keep a region's images in s3://BUCKET/PREFIX. The next 'up' remembers it.")
  private List<String> stores = List.of();

  @Option(
      names = "--set",
      paramLabel = "SETTING",
      description =
          "A setting of a region's site, as south:s3.region=garage. It is remembered,"
              + " too. An empty value removes it.")
  private List<String> settings = List.of();

  /** Returns the settings from the command line, keyed by region and then by setting name. */
  Map<RegionId, Map<String, String>> overrides(List<RegionId> knownRegions) throws CommandFailure {
    Map<RegionId, Map<String, String>> overrides = new TreeMap<>();
    List<String> assignments = new ArrayList<>(settings);
    for (String store : stores) {
      if (!store.matches("[^:=]+=.+")) {
        throw CommandFailure.usage("--store: must be REGION=s3://BUCKET/PREFIX");
      }
      assignments.add(store.replaceFirst("=", ":" + StoreAndKeySettings.URL + "="));
    }
    List<String> regions = knownRegions.stream().map(RegionId::value).toList();
    for (String setting : assignments) {
      if (!setting.matches("[^:=]+:[^:=]+=.*")) {
        throw CommandFailure.usage("--set: must be REGION:KEY=VALUE");
      }
      String[] parts = setting.split("[:=]", 3);
      if (!regions.contains(parts[0])) {
        throw CommandFailure.usage(
            "unknown region \"%s\"; available: %s".formatted(parts[0], String.join(", ", regions)));
      }
      if (overrides
              .computeIfAbsent(new RegionId(parts[0]), region -> new TreeMap<>())
              .put(parts[1], parts[2])
          != null) {
        throw CommandFailure.usage("region %s: %s is given twice".formatted(parts[0], parts[1]));
      }
    }
    return overrides;
  }
}
