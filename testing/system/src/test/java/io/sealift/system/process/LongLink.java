package io.sealift.system.process;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static io.sealift.testing.Prerequisites.requirePrograms;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;

/** A separate network with a long delay and packet loss. Both ends have real TCP stacks. */
final class LongLink implements AutoCloseable {
  private static final Path SCRIPT =
      Path.of("src/test/resources/network/long-link").toAbsolutePath();

  // Several builds may run on one machine.
  private static final long OWN = ProcessHandle.current().pid();
  private static final String NETWORK = "sealift-far-" + OWN;

  /** This machine's address for the other network. */
  static final String HERE = "198.18.%d.1".formatted(OWN % 256);

  private final Path directory;
  private final Deque<SealiftProcess> processes = new ArrayDeque<>();

  /**
   * Creates the network.
   *
   * @param directory for sockets and for the output of processes
   * @param wire options of {@code wirefilter}
   * @param congestion the congestion control of what this machine sends
   */
  LongLink(Path directory, String wire, String congestion) {
    assumeMachine(System.getProperty("user.name").equals("root"), "only root can create networks");
    requirePrograms("ip", "socat", "vde_switch", "wirefilter");
    assumeMachine(Files.exists(Path.of("/dev/net/tun")), "no network devices here: /dev/net/tun");
    assumeMachine(Shell.exitCode("unshare", "--net", "true") == 0, "no network namespaces here");
    this.directory = directory;
    script("create %s %s".formatted(congestion, wire));
  }

  private void script(String arguments) {
    start("'%s' %d %s".formatted(SCRIPT, OWN, arguments));
    processes.element().awaitLine("ready");
  }

  /** Starts a command line on this machine. It ends with the link. */
  void start(String line) {
    processes.push(SealiftProcess.startShell(directory, Map.of(), line));
  }

  /** Starts a command line in the other network. It ends with the link. */
  SealiftProcess startThere(String line) {
    SealiftProcess process =
        SealiftProcess.startShell(
            directory, Map.of(), "ip netns exec %s %s".formatted(NETWORK, line));
    processes.push(process);
    return process;
  }

  /** Returns the words before a command that run it in the other network. */
  String[] there() {
    return new String[] {"ip", "netns", "exec", NETWORK};
  }

  /** Returns the bytes of all packets so far, in both directions. */
  long bytes() throws IOException {
    Path counters = Path.of("/sys/class/net/far" + OWN, "statistics");
    return Long.parseLong(Files.readString(counters.resolve("rx_bytes")).strip())
        + Long.parseLong(Files.readString(counters.resolve("tx_bytes")).strip());
  }

  /** Lets processes in the other network use a port of this machine's loopback address. */
  void share(int port) {
    script("share " + port);
  }

  @Override
  public void close() {
    processes.forEach(SealiftProcess::close);
  }
}
