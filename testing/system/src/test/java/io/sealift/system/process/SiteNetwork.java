package io.sealift.system.process;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static io.sealift.testing.Prerequisites.requirePrograms;

import io.sealift.runtime.json.StrictJson;
import io.sealift.system.harness.JoinedSites;
import io.sealift.system.harness.Role;
import io.sealift.system.harness.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Joined sites, where each machine has its own network, with a firewall and packets of 1500 bytes.
 * The test's process is another machine at the same switch. Needs root.
 */
final class SiteNetwork implements AutoCloseable {
  private static final long OWN = ProcessHandle.current().pid();
  private static final String BRIDGE = "sl" + OWN;
  private static final String NET = "198.19.%d.".formatted(OWN % 256);

  static final String SERVER_ADDRESS = NET + 2;
  static final String URL = "https://" + SERVER_ADDRESS;

  /** Packets to this address leave an agent's interface, and end at the bridge. */
  static final String UNREACHABLE = NET + 254;

  private final List<String> machines = new ArrayList<>();
  private final Map<String, Path> bootIds = new HashMap<>();
  private Optional<JoinedSites> sites = Optional.empty();

  /** Starts Kafka, and a coordinator on port 443. All agents have the default ports. */
  void open(Path work) throws IOException {
    requirePrograms("ip", "nft");
    assumeMachine(
        Shell.exitCode("ip", "netns", "add", BRIDGE) == 0, "only root can create networks");
    // The bridge has its own network, because Docker lets this machine forward nothing.
    Shell.run(
        "sh",
        "-ec",
"""
ip -n $0 link add switch up address 02:00:00:00:00:01 type bridge
ip link add $0 up type veth peer test netns $0
ip -n $0 link set test up master switch
ip address add $1/24 dev $0
""",
        BRIDGE,
        NET + 1);
    addMachine(JoinedSites.SERVER);
    sites = Optional.of(new JoinedSites(work, SERVER_ADDRESS, "365d"));
    // Only the first 'server init' needs its ports to be free in the test's own network.
    sites()
        .configureServer(
            "coordinator.port=443",
            "agent.management-port=9101",
            "agent.control-port=9102",
            "agent.block-port=9103");
    start(Map.of(), Role.KAFKA, Role.COORDINATOR);
  }

  JoinedSites sites() {
    return sites.orElseThrow();
  }

  private String port(String machine) {
    return BRIDGE + "-" + machines.indexOf(machine);
  }

  String address(String machine) {
    return NET + (machines.indexOf(machine) + 2);
  }

  /** Returns the words before a command that run it on a machine. */
  List<String> inside(String machine) {
    List<String> words = new ArrayList<>(List.of("ip", "netns", "exec", port(machine)));
    if (bootIds.containsKey(machine)) {
      String script = "mount --bind \"$0\" /proc/sys/kernel/random/boot_id && exec \"$@\"";
      words.addAll(List.of("sh", "-c", script, bootIds.get(machine).toString()));
    }
    return words;
  }

  /** A branch with the head office's boot id counts as local, and gets no backups. */
  void useOwnBootId(String machine) {
    bootIds.put(
        machine,
        Unchecked.get(() -> Files.writeString(sites().directory(machine + ".boot-id"), machine)));
  }

  /** Connects a machine with an open firewall. */
  void addMachine(String machine) {
    machines.add(machine);
    Shell.run(
        "sh",
        "-ec",
"""
ip netns add $0
ip -n $1 link add $0 up master switch type veth peer eth0 netns $0
ip -n $0 address add $2/24 dev eth0
# Without a link-local address, it sends no router solicitations, which would count as the other sites' traffic.
ip -n $0 link set eth0 addrgenmode none
ip -n $0 link set eth0 up gso_max_segs 1
ip -n $0 link set lo up
ip -n $0 neighbour add $3 lladdr 02:00:00:00:00:01 dev eth0
""",
        port(machine),
        BRIDGE,
        address(machine),
        UNREACHABLE);
  }

  /** Replaces a machine's nftables rules for the packets that arrive from other machines. */
  void firewall(String machine, String rules) {
    on(
        machine,
        "nft",
        "flush ruleset; table inet firewall { chain input { type filter hook input priority 0; iif lo accept; %s; }; }"
            .formatted(rules));
  }

  /** Runs a program that must succeed, and returns its output. */
  String on(String machine, String... line) {
    return Shell.run(
        Map.of(), Stream.concat(inside(machine).stream(), Stream.of(line)).toArray(String[]::new));
  }

  /** Runs a command of Sealift as a user of this machine, who is no administrator. */
  Terminal.Ended sealift(String machine, Map<String, String> variables, String line) {
    Path home = Unchecked.get(() -> Files.createDirectories(sites().directory(machine + "-home")));
    try (SealiftProcess command =
        SealiftProcess.startUnder(inside(machine), home, variables, List.of(line.split(" ", -1)))) {
      return new Terminal.Ended(command.awaitExit(), command.out(), command.err());
    }
  }

  /** Adds a region, and joins the machine of the same name. Does not start its agent. */
  void join(String region, String url, Map<String, String> variables) {
    String token = sites().add(region).replaceFirst(".* --token ", "");
    sealift(
            region,
            variables,
            "join %s --token %s --dir %s".formatted(url, token, sites().directory(region)))
        .succeeded();
  }

  Path settings(String region) {
    return sites().directory(region).resolve("region-agent.properties");
  }

  /** Gives a joined site the settings that release 0.1.0 wrote, which know no tunnel. */
  void useDirectKafka(String region) throws IOException {
    Files.writeString(
        settings(region),
        Files.readString(settings(region))
            .replaceAll("(?m)^agent.head-office .*", "")
            .replaceAll(
                "(?m)^(kafka.bootstrap-servers) .*",
                "$1 = %s:%d".formatted(SERVER_ADDRESS, sites().kafkaPort())));
  }

  /** Starts roles on their machines, and returns when all are ready. */
  void start(Map<String, String> variables, Role... roles) {
    for (Role role : roles) {
      sites().launch(role, variables, inside(role.site()).toArray(String[]::new));
    }
    Stream.of(roles).forEach(role -> sites().process(role).awaitLine(SealiftProcess.READY));
  }

  /** Adds a machine and its region, and returns when its agent is ready. */
  SealiftProcess start(String region) {
    addMachine(region);
    join(region, URL, Map.of());
    start(Map.of(), Role.agent(region));
    return sites().process(Role.agent(region));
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
    machines.forEach(machine -> Shell.exitCode("ip", "netns", "delete", port(machine)));
    Shell.exitCode("ip", "netns", "delete", BRIDGE);
  }
}
