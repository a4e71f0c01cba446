package io.sealift.system.router;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.harness.MachineCluster;
import io.sealift.system.harness.Role;
import io.sealift.system.log.RoleLogs;
import io.sealift.system.process.SealiftProcess;
import io.sealift.system.process.Shell;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * A cluster whose machines are behind real routers. The script {@code routers/net} explains them.
 * The head office's router forwards its ports, but not from the inside.
 */
final class Routers extends MachineCluster {
  static final String OFFICE = "north";
  static final Path FILES = Path.of("src/test/resources/routers").toAbsolutePath();
  static final Duration TIMEOUT = Duration.ofMinutes(4);

  private final Path work;

  /** Skips the test where namespaces or nftables are not allowed. */
  Routers(Path work) throws IOException {
    super(prepareScript(work), work, TIMEOUT);
    this.work = work;
    assertThat(holder.inputReader(StandardCharsets.UTF_8).readLine()).isEqualTo("open");
  }

  private static Path prepareScript(Path work) throws IOException {
    requirePrograms("ip", "nft", "python3");
    assumeMachine(
        Shell.exitCode("unshare", "--mount", "--net", "sh", "-c", "ip link && nft list tables")
            == 0,
        "routers need root, ip and nft");
    SealiftProcess.install(work);
    return FILES.resolve("net");
  }

  void startOffice() {
    command("site", OFFICE, 1);
    command(
        "rule",
        OFFICE,
        "pre iifname wan ip daddr 10.215.1.2 tcp dport { 8080, 9092, 9102, 9103 } dnat to"
            + " 192.168.1.10");
    office(
        "server init --host north.example --region north --dir site"
            + " --set broker.bind-host=0.0.0.0 --set agent.bind-host=0.0.0.0");
    launch(Role.KAFKA);
    launch(Role.COORDINATOR);
    start(Role.agent(OFFICE));
  }

  /** Joins a machine as the region of its name, and waits for its agent. */
  void join(String machine) {
    on(machine, joinLine(machine));
    start(Role.agent(machine));
  }

  /** Gives a joined machine the settings of release 0.1.0, which has no tunnels. */
  void useDirectPorts(String machine) {
    on(
        machine,
        "sed -i -e /^agent.head-office/d -e '/^kafka.bootstrap-servers/s/=.*/= north.example:9092/'"
            + " site/region-agent.properties");
  }

  String joinLine(String region) {
    return find("sealift join [^\"]*", office("region add %s --json".formatted(region)))
        + " --dir site";
  }

  static String find(String pattern, String text) {
    assertThat(text).containsPattern(pattern);
    return Pattern.compile(pattern).matcher(text).results().findFirst().orElseThrow().group();
  }

  /** The quick compiler halves the processor time of a role that does so little. */
  void launch(Role role) {
    background(
        role.site(),
        role.command(),
        "env JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 sealift %1$s --config site/%1$s.properties"
            .formatted(role.command()));
  }

  @Override
  public void start(Role... roles) {
    Stream.of(roles).forEach(this::launch);
    for (Role role : roles) {
      awaitLog(role.site(), role.command(), role.isAgent() ? "ready agent" : "ready ");
    }
  }

  @Override
  public void stop(Role... roles) {

    Stream.of(roles)
        .forEach(role ->
            on(
                role.site(),
                "pid=$(cat %s.pid); kill $pid; while [ -e /proc/$pid/exe ]; do sleep 0.1; done"
                    .formatted(role.command())));
  }

  @Override
  public void kill(Role... roles) {
    for (Role role : roles) {
      on(role.site(), "kill -KILL $(cat %s.pid)".formatted(role.command()));
    }
  }

  void background(String machine, String name, String command) {
    // The command overwrites the log of its predecessor.
    RoleLogs.finish(logFile(machine, name));
    RoleLogs.watch(logFile(machine, name));
    on(
        machine,
        ": >%2$s.log; %1$s >%2$s.log 2>&1 </dev/null & echo $! >%2$s.pid".formatted(command, name));
  }

  void awaitLog(String machine, String name, String text) {
    Awaitility.await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(log(machine, name)).contains(text));
  }

  String log(String machine, String name) throws IOException {
    return Files.readString(logFile(machine, name));
  }

  private Path logFile(String machine, String name) {
    return work.resolve(machine).resolve(name + ".log");
  }

  /** Imports 2 MiB of new bytes at the head office. Each machine has them as ../NAME.raw. */
  void publish(String name) {
    on(OFFICE, "head -c 2M /dev/urandom >../%s.raw".formatted(name));
    office("image import ../%1$s.raw --region north --name %1$s".formatted(name));
  }

  String office(String arguments) {
    return on(OFFICE, "sealift " + arguments);
  }

  @Override
  public String on(String machine, String commands) {
    String output = command("on", machine, commands);
    System.out.printf("%s$ %s%n%s", machine, commands, output);
    return output;
  }

  /** Runs a command that must fail. */
  String failing(String machine, String command) {
    return on(machine, "! " + command);
  }
}
