package io.sealift.coordinator.state;

import io.sealift.coordinator.command.RegionCommand;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.RegionChange;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Stream;

/** States that have only regions. */
public final class TestRegions {
  private TestRegions() {}

  public static ClusterState state(RegionId... regions) {
    ClusterState state = new ClusterState();
    Stream.of(regions).map(Region::configured).forEach(region -> state.apply(region.key(), region));
    return state;
  }

  public static ClusterStateReplica view(RegionId... regions) {
    ClusterStateReplica replica = new ClusterStateReplica();
    state(regions).entities().forEach(replica::apply);
    return replica;
  }

  /** Returns the command that changes these fields, which are JSON with single quotes. */
  public static RegionCommand set(RegionId region, String fields) {
    try {
      return new RegionCommand.SetRegions(
          List.of(region.value()),
          StrictJson.mapper().readValue("{" + fields.replace('\'', '"') + "}", RegionChange.class));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
