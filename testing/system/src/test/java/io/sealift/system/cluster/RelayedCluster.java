package io.sealift.system.cluster;

import io.sealift.agent.RegionAgentSettings;
import io.sealift.system.process.Terminal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/** A cluster that uses older versions. Everybody reaches the agent of the north through relays. */
public final class RelayedCluster implements AutoCloseable {
  private final Relay blockPort = new Relay();
  private final Relay controlPort = new Relay();
  private final InProcessCluster cluster;

  public RelayedCluster(Path directory) throws IOException, InterruptedException, TimeoutException {
    cluster = InProcessCluster.startWithOlderVersions(directory);
    restartNorth();
  }

  void restartNorth() throws IOException {
    cluster.stopAgent(InProcessCluster.NORTH, 1);
    cluster.startAgent(
        InProcessCluster.NORTH,
        1,
        Relay.HOST,
        new RegionAgentSettings.Ports(
            blockPort.port(), controlPort.port(), 0, Optional.empty(), Optional.empty()));
  }

  public InProcessCluster cluster() {
    return cluster;
  }

  public Relay blockPort() {
    return blockPort;
  }

  Relay controlPort() {
    return controlPort;
  }

  /** The administrator's terminal. */
  public Terminal terminal(Path outputs) {
    return new Terminal(outputs, cluster.client().environment());
  }

  @Override
  public void close() {
    cluster.close();
    blockPort.close();
    controlPort.close();
  }
}
