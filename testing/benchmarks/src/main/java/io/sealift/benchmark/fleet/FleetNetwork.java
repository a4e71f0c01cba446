package io.sealift.benchmark.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A router between a head office and its branches. Like NAT, it drops each new connection to a
 * branch. The head office has one open port, and its uplink has 40 Mbit/s. Confined to one thread.
 */
final class FleetNetwork implements AutoCloseable {

  static final String HEAD_OFFICE = "north";
  static final String HEAD_OFFICE_ADDRESS = "10.216.1.1";

  private static final int ETHERNET_HEADER_BYTES = 14;
  private static final Pattern COUNTER =
      Pattern.compile("packets (\\d+) bytes (\\d+) comment \"(\\S+) (\\S+)\"");

  private final NetworkHost router = new NetworkHost();
  private final Map<String, Site> sites = new HashMap<>();

  private record Site(NetworkHost host, String address) {}

  /** The packets of a branch that the router counts. */
  enum Flow {
    /** Everything, in both directions. */
    ALL("ip daddr BRANCH", "ip saddr BRANCH"),

    /** Blocks and Kafka's messages, which the router cannot tell apart in one port. */
    RECEIVED("ip daddr BRANCH"),

    /** From the ports of the head office's agent. */
    DIRECT("ip daddr BRANCH tcp sport 9102-9103"),

    TO_OTHER_BRANCHES("ip saddr BRANCH ip daddr 10.216.0.0/24");

    private final String matches;

    Flow(String... matches) {
      this.matches = String.join("\n", matches);
    }
  }

  FleetNetwork() throws IOException, InterruptedException {
    router.shell(
        """
        cd /proc/sys/net/ipv4
        echo 1 >ip_forward; echo 0 >conf/all/send_redirects; echo 0 >conf/default/send_redirects
        ip link add branches up address 02:00:00:00:00:01 type bridge
        ip address add 10.216.0.254/24 dev branches
        tc qdisc add dev branches root tbf rate 40mbit burst 64k latency 100ms
        nft 'table ip fleet {
          set cut { type ipv4_addr; }
          set ports { type inet_service; elements = { 8080 }; }
          chain count { }
          chain pass {
            type filter hook forward priority 0
            ip saddr @cut drop
            ip daddr @cut drop
            jump count
            ip daddr 10.216.0.0/24 tcp flags & (syn|ack) == syn drop
            oifname north tcp dport != @ports tcp flags & (syn|ack) == syn drop
            oifname north tcp dport != @ports tcp dport 9102-9103 reject with tcp reset
          }
        }'
        """);
    connect(HEAD_OFFICE, HEAD_OFFICE_ADDRESS, "10.216.1.254");
    router.shell("ip address add 10.216.1.254/24 dev " + HEAD_OFFICE);
  }

  void addBranch(String name) throws IOException, InterruptedException {
    String address = "10.216.0." + sites.size();
    connect(name, address, "10.216.0.254");
    StringBuilder rules = new StringBuilder();
    for (Flow flow : Flow.values()) {
      for (String match : flow.matches.replace("BRANCH", address).lines().toList()) {
        rules.append(
            "add rule ip fleet count %s counter comment \"%s %s\";".formatted(match, name, flow));
      }
    }
    router.shell("ip link set %s master branches; nft '%s'".formatted(name, rules));
  }

  private void connect(String name, String address, String gateway)
      throws IOException, InterruptedException {
    NetworkHost host = new NetworkHost();
    sites.put(name, new Site(host, address));
    router.shell("ip link add %s up type veth peer wan netns %s".formatted(name, host.id()));
    // Without segmentation offload, the counters include the headers of each packet.
    // Each kernel has Reno, which slows down at a loss as Debian's default does. BBR does not, so
    // the counters would include many packets that the uplink then drops.
    host.shell(
        """
        echo reno >/proc/sys/net/ipv4/tcp_congestion_control
        ip link set lo up
        ip link set wan addrgenmode none gso_max_segs 1
        ip link set wan up
        ip address add %s/32 dev wan
        ip route add 10.216.0.0/23 via %s dev wan onlink
        """
            .formatted(address, gateway));
  }

  NetworkHost host(String name) {
    return site(name).host();
  }

  private Site site(String name) {
    return Objects.requireNonNull(sites.get(name), name);
  }

  /** Drops all packets of these sites, without an answer. All other sites are connected again. */
  void cutOff(List<String> names) throws IOException, InterruptedException {
    StringBuilder rules = new StringBuilder("flush set ip fleet cut;");
    names.forEach(
        name -> rules.append("add element ip fleet cut { %s };".formatted(site(name).address())));
    router.shell("nft '%s'".formatted(rules));
  }

  /** Opens or closes the ports of the head office's agent. Closing resets their connections. */
  void allowDirectBlocks(boolean isAllowed) throws IOException, InterruptedException {
    router.shell(
        "nft '%s element ip fleet ports { 9102, 9103 }'".formatted(isAllowed ? "add" : "delete"));
  }

  /** Sets the speed of the lines to these branches, as {@code 256kbit}. */
  void limit(List<String> branches, String rate) throws IOException, InterruptedException {
    for (String name : branches) {
      router.shell(
          "tc qdisc replace dev %s root tbf rate %s burst 16k latency 500ms".formatted(name, rate));
    }
  }

  /** Returns each branch's bytes so far, with all headers. */
  SiteBytes bytes(Flow flow) throws IOException, InterruptedException {
    Map<String, Long> bytes = new HashMap<>();
    Matcher counter = COUNTER.matcher(router.shell("nft list chain ip fleet count"));
    while (counter.find()) {
      if (counter.group(4).equals(flow.name())) {
        long frames = ETHERNET_HEADER_BYTES * Long.parseLong(counter.group(1));
        bytes.merge(counter.group(3), frames + Long.parseLong(counter.group(2)), Long::sum);
      }
    }
    return new SiteBytes(bytes);
  }

  @Override
  public void close() {
    sites.values().forEach(site -> site.host().close());
    router.close();
  }

  /**
   * Returns the bytes that have reached each branch, without the packets that a full line drops.
   */
  SiteBytes deliveredBytes() throws IOException, InterruptedException {
    Map<String, Long> bytes = new HashMap<>();
    for (JsonNode link :
        StrictJson.mapper().readTree(router.shell("ip -json -stats link show master branches"))) {
      bytes.put(link.required("ifname").asText(), link.requiredAt("/stats64/tx/bytes").asLong());
    }
    return new SiteBytes(bytes);
  }
}
