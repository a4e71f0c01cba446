package io.sealift.system.process;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static io.sealift.testing.Prerequisites.requirePrograms;

import io.sealift.protocol.message.StrictJson;
import io.sealift.system.harness.JoinedSites;
import io.sealift.system.harness.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Joined sites, where each agent has its own network with packets of 1500 bytes. Needs root. */
final class SiteNetwork implements AutoCloseable {
  private static final long OWN = ProcessHandle.current().pid();
  private static final String BRIDGE = "sl" + OWN;
  private static final String NET = "198.19.%d.".formatted(OWN % 256);

  static final String SERVER_ADDRESS = NET + 1;

  /** Packets to this address leave an agent's interface, and end at the bridge. */
  static final String UNREACHABLE = NET + 254;

  private final List<String> regions = new ArrayList<>();
  private Optional<JoinedSites> sites = Optional.empty();

  /** Starts Kafka and a coordinator. */
  void open(Path work) throws IOException {
    requirePrograms("ip");
    assumeMachine(
        Shell.exitCode("ip", "netns", "add", BRIDGE) == 0, "only root can create networks");
    // The bridge has its own network, because Docker lets this machine forward nothing.
    Shell.run(
        "sh",
        "-ec",
"""
ip -n $0 link add switch up address 02:00:00:00:00:01 type bridge
ip link add $0 up type veth peer server netns $0
ip -n $0 link set server up master switch
ip address add $1/24 dev $0
""",
        BRIDGE,
        SERVER_ADDRESS);
    sites = Optional.of(new JoinedSites(work, SERVER_ADDRESS, "365d"));
    sites().start(Role.KAFKA, Role.COORDINATOR);
  }

  JoinedSites sites() {
    return sites.orElseThrow();
  }

  private String port(String region) {
    return BRIDGE + "-" + regions.indexOf(region);
  }

  /** Adds a region, and returns when its agent is ready. */
  SealiftProcess start(String region) {
    regions.add(region);
    String address = NET + (regions.size() + 1);
    Shell.run(
        "sh",
        "-ec",
"""
ip netns add $0
ip -n $1 link add $0 up master switch type veth peer eth0 netns $0
ip -n $0 address add $2/24 dev eth0
ip -n $0 link set eth0 up gso_max_segs 1
ip -n $0 link set lo up
ip -n $0 neighbour add $3 lladdr 02:00:00:00:00:01 dev eth0
""",
        port(region),
        BRIDGE,
        address,
        UNREACHABLE);
    sites().run(sites().on(region, sites().add(region) + " --host " + address));
    SealiftProcess agent = sites().launch(Role.agent(region), "ip", "netns", "exec", port(region));
    agent.awaitLine(SealiftProcess.READY);
    return agent;
  }

  /** Counts on the bridge's side of the cable: its "rx" is what the region has sent. */
  long bytes(String region, String direction) throws IOException {
    Process reader =
        new ProcessBuilder("ip", "-n", BRIDGE, "-json", "-stats", "link", "show", port(region))
            .start();
    return StrictJson.mapper()
        .readTree(reader.getInputStream())
        .requiredAt("/0/stats64/%s/bytes".formatted(direction))
        .asLong();
  }

  @Override
  public void close() {
    sites.ifPresent(JoinedSites::close);
    regions.forEach(region -> Shell.exitCode("ip", "netns", "delete", port(region)));
    Shell.exitCode("ip", "netns", "delete", BRIDGE);
  }
}
