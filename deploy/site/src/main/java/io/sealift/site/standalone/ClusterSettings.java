package io.sealift.site.standalone;

import io.sealift.agent.RegionAgentSettings;
import io.sealift.config.ByteSize;
import io.sealift.copy.RegionId;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/**
 * Settings of a cluster in one process.
 *
 * @param directory contains everything; created if it does not exist
 * @param port the API's port; 0 for the last one if it is free, otherwise any free port
 * @param kafkaServers an external Kafka; without it, the embedded broker runs
 * @param agentsPerRegion number of agents in each region
 * @param diskReserve space that copies and imports leave free on the directory's disk
 */
public record ClusterSettings(
    Path directory,
    List<RegionId> regions,
    int port,
    Optional<String> kafkaServers,
    int agentsPerRegion,
    ByteSize diskReserve) {
  /** The default of {@link #diskReserve}. */
  public static final ByteSize DEFAULT_RESERVE =
      new ByteSize(RegionAgentSettings.Limits.DEFAULT_STORE_RESERVE);

  static final int MAX_REGIONS = 32;
  private static final int MAX_AGENTS = 8;
  private static final int MAX_PORT = 65_535;

  public ClusterSettings {
    regions = List.copyOf(regions);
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
}
