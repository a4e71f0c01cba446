package io.sealift.site.trial;

import io.sealift.agent.store.s3.BucketSettings;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.config.ConfigException;
import io.sealift.copy.RegionId;
import io.sealift.site.standalone.ClusterFiles;
import io.sealift.site.standalone.ClusterSettings;
import io.sealift.site.standalone.SavedRegion;
import io.sealift.site.standalone.StoreAndKeySettings;
import io.sealift.site.standalone.StoreChange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import picocli.CommandLine.Option;

/** The options of {@code up} that give regions a bucket or Vault. */
final class UpStoreOptions {
  @Option(
      names = "--store",
      paramLabel = "REGION=URL",
      description = "Keep a region's images in s3://BUCKET/PREFIX. The next 'up' remembers it.")
  private List<String> stores = List.of();

  @Option(
      names = "--set",
      paramLabel = "SETTING",
      description =
          "An s3.* or keys.* setting of a region, as south:keys.outer=vault. It is remembered,"
              + " too. An empty value removes it.")
  private List<String> settings = List.of();

  /** Returns the changes, after it has tried their servers. Saves nothing. */
  Map<RegionId, StoreChange> checked(ClusterSettings cluster, Map<String, String> environment)
      throws IOException, CommandFailure {
    ClusterFiles files = new ClusterFiles(cluster.directory());
    Map<String, Map<String, String>> given = given(cluster);
    Map<RegionId, StoreChange> changes = new TreeMap<>();
    Set<List<Object>> buckets = new HashSet<>();
    for (RegionId region : cluster.regions()) {
      SavedRegion saved = files.saved(region);
      StoreAndKeySettings old = saved.read();
      try {
        StoreChange change =
            saved.change(given.getOrDefault(region.value(), Map.of()), environment);
        Optional<BucketSettings> bucket = new StoreAndKeySettings(change.settings()).bucket();
        if (bucket.isPresent()
            && !buckets.add(List.of(bucket.get().url(), bucket.get().endpoint()))) {
          throw new CommandFailure(
              ExitCode.USAGE,
              "--store: two regions have %s; give each its own prefix"
                  .formatted(bucket.get().url()));
        }
        if (given.containsKey(region.value())) {
          changes.put(
              region,
              change.tryOut(
                  next -> {
                    next.check(region, cluster.agentsPerRegion());
                    next.requireStoreOf(old, files.store(region), files.store(region));
                    return change;
                  }));
        }
      } catch (ConfigException e) {
        throw new CommandFailure(
            ExitCode.USAGE, "region %s: %s".formatted(region, String.join("; ", e.problems())), e);
      }
    }
    return changes;
  }

  private Map<String, Map<String, String>> given(ClusterSettings cluster) throws CommandFailure {
    Map<String, Map<String, String>> given = new TreeMap<>();
    List<String> all = new ArrayList<>(settings);
    for (String store : stores) {
      if (!store.matches("[^:=]+=.+")) {
        throw new CommandFailure(ExitCode.USAGE, "--store: must be REGION=s3://BUCKET/PREFIX");
      }
      all.add(store.replaceFirst("=", ":" + StoreAndKeySettings.URL + "="));
    }
    List<String> regions = cluster.regions().stream().map(RegionId::value).toList();
    for (String setting : all) {
      if (!setting.matches("[^:=]+:[^:=]+=.*")) {
        throw new CommandFailure(ExitCode.USAGE, "--set: must be REGION:KEY=VALUE");
      }
      String[] parts = setting.split("[:=]", 3);
      if (!regions.contains(parts[0])) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "unknown region \"%s\"; available: %s".formatted(parts[0], String.join(", ", regions)));
      }
      if (given.computeIfAbsent(parts[0], any -> new TreeMap<>()).put(parts[1], parts[2]) != null) {
        throw new CommandFailure(
            ExitCode.USAGE, "region %s: %s is given twice".formatted(parts[0], parts[1]));
      }
    }
    return given;
  }
}
