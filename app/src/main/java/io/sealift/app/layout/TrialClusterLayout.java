package io.sealift.app.layout;

import io.sealift.client.ClientSettings;
import io.sealift.model.RegionId;
import io.sealift.runtime.file.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The file paths of a trial cluster, which {@code sealift up} runs on one machine. Each {@code
 * regions/REGION} has the layout of an ordinary site, and one of these sites is the head office. No
 * method creates a file.
 */
public record TrialClusterLayout(Path root) {
  /** The directory of {@code sealift up}, if the user names none. */
  public static final Path DEFAULT = Path.of(".sealift");

  public MachineLayout site(RegionId region) {
    return MachineLayout.in(sites().resolve(region.value()));
  }

  public Path sites() {
    return root.resolve("regions");
  }

  /**
   * The file with the API's address and the administrator's access key, for scripts and {@code
   * --dir}.
   */
  public Path clientFile() {
    return root.resolve(ClientSettings.FILE);
  }

  /** The settings for Kafka's own tools. */
  public Path kafkaClientFile() {
    return root.resolve("kafka.properties");
  }

  public Path logs() {
    return root.resolve("logs").toAbsolutePath();
  }

  /** The regions that have a directory, sorted. */
  public List<RegionId> regions() throws IOException {
    try {
      return siteDirectories().stream()
          .map(site -> new RegionId(String.valueOf(site.getFileName())))
          .toList();
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "%s has a directory that is no region: %s".formatted(sites(), e.getMessage()), e);
    }
  }

  private List<Path> siteDirectories() throws IOException {
    return Directories.list(sites()).stream().filter(site -> !site.endsWith("lost+found")).toList();
  }

  /**
   * Whether any site has settings or a store. A store can exist without settings if it was mounted
   * before the first start.
   */
  public boolean hasSites() throws IOException {
    return siteDirectories().stream()
        .flatMap(site -> Stream.of(site.resolve("store"), Role.AGENT.fileIn(site)))
        .anyMatch(Files::exists);
  }

  /**
   * The region whose site has the coordinator.
   *
   * @throws IOException if several sites have a coordinator
   */
  public Optional<RegionId> headOfficeRegion() throws IOException {
    List<RegionId> headOffices = new ArrayList<>();
    for (RegionId region : regions()) {
      if (Role.configuredIn(site(region).settings()).containsKey(Role.COORDINATOR)) {
        headOffices.add(region);
      }
    }
    if (headOffices.size() > 1) {
      throw new IOException(
          "%s has the servers of several clusters, %s: move all but one away"
              .formatted(sites(), headOffices));
    }
    return headOffices.stream().findFirst();
  }

  /**
   * Checks the data format of each site.
   *
   * @throws IOException if this Sealift version cannot read a site's format
   */
  public void requireCurrentFormat() throws IOException {
    for (Path site : siteDirectories()) {
      MachineLayout.in(site).requireCurrentFormat();
    }
  }
}
