package io.sealift.site.standalone;

import io.sealift.copy.RegionId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The places in the directory of a cluster in one process. No method creates anything. */
public record ClusterFiles(Path root) {
  /** The files of the cluster's own broker. */
  public Path kafka() {
    return root.resolve("kafka");
  }

  /** The settings of Kafka's clients at the last start. */
  public Path kafkaProperties() {
    return root.resolve("kafka.properties");
  }

  /** The coordinator's data directory. */
  public Path coordinator() {
    return root.resolve("coordinator");
  }

  public Path store(RegionId region) {
    return region(region).resolve("store");
  }

  public Path keyRing(RegionId region) {
    return region(region).resolve("keyring");
  }

  public SavedRegion saved(RegionId region) {
    return new SavedRegion(region(region));
  }

  /** An agent's own files, if the store is a bucket. */
  Path scratch(RegionId region, int agent) {
    return region(region).resolve("scratch-" + agent);
  }

  public Path regions() {
    return root.resolve("regions");
  }

  /** Whether the directory has a region's store, as each cluster in one process does. */
  public boolean hasRegions() throws IOException {
    return regionNames().stream()
        .anyMatch(name -> Files.exists(regions().resolve(name).resolve("store")));
  }

  /** The names of the regions' directories, sorted. They may be invalid as names of regions. */
  public List<String> regionNames() throws IOException {
    if (!Files.isDirectory(regions())) {
      return List.of();
    }
    try (Stream<Path> regions = Files.list(regions())) {
      return regions
          .map(region -> String.valueOf(region.getFileName()))
          .filter(name -> !name.equals("lost+found"))
          .sorted()
          .toList();
    }
  }

  private Path region(RegionId region) {
    return regions().resolve(region.value());
  }
}
