package io.sealift.app.trial;

import io.sealift.app.layout.TrialClusterLayout;
import io.sealift.model.RegionId;
import io.sealift.runtime.config.ByteSize;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The options of a trial cluster. All but the number of agents are saved for the next start.
 *
 * @param port the plain HTTP port; 0 reuses the previous run's port if possible, or else picks a
 *     free one
 * @param kafka the bootstrap servers of an external Kafka
 * @param overrides setting overrides, keyed by region and then by setting name
 */
public record TrialClusterSettings(
    TrialClusterLayout layout,
    List<RegionId> regions,
    int port,
    Optional<String> kafka,
    int agentsPerRegion,
    Optional<ByteSize> diskReserve,
    Map<RegionId, Map<String, String>> overrides) {
  private static final int MAX_AGENTS = 8;
  private static final int MAX_PORT = 65_535;
  private static final int MAX_REGIONS = 32;

  public TrialClusterSettings {
    regions = List.copyOf(regions);
    overrides = Map.copyOf(overrides);
    if (regions.isEmpty() || regions.size() > MAX_REGIONS) {
      throw new IllegalArgumentException("regions: must be 1 to " + MAX_REGIONS);
    }
    if (new HashSet<>(regions).size() < regions.size()) {
      throw new IllegalArgumentException("regions: must not name the same region twice");
    }
    if (port < 0 || port > MAX_PORT) {
      throw new IllegalArgumentException("port: must be 0 to " + MAX_PORT);
    }
    if (agentsPerRegion < 1 || agentsPerRegion > MAX_AGENTS) {
      throw new IllegalArgumentException("agents: must be 1 to " + MAX_AGENTS);
    }
  }

  /** Creates default settings, with one agent in each region. */
  public TrialClusterSettings(Path directory, List<RegionId> regions, Optional<String> kafka) {
    this(new TrialClusterLayout(directory), regions, 0, kafka, 1, Optional.empty(), Map.of());
  }
}
