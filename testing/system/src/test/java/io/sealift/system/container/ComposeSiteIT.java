package io.sealift.system.container;

import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.harness.ComposeCluster;
import io.sealift.system.harness.Docker;
import io.sealift.system.harness.Unchecked;
import io.sealift.system.installation.PageCommands;
import io.sealift.system.log.RoleLogs;
import io.sealift.system.process.DiskImages;
import io.sealift.system.process.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A real head office and a remote site, as {@code docs/guides/containers.md} describes them. The
 * site's project runs behind Docker's NAT, so the two projects share only the published port.
 */
@OnContainers
class ComposeSiteIT {
  private static final Path GUIDE = Path.of("../../docs/guides/containers.md");
  private static final Path COMPOSE = Path.of("../../deploy/compose").toAbsolutePath().normalize();
  private static final int MEBIBYTES = 12;

  /** In the machine's own network, the site would reach the head office's containers directly. */
  private static final String BEHIND_NAT =
      """
      services:
        agent: { network_mode: bridge }
        sealift: { network_mode: bridge }
      """;

  @TempDir Path directory;
  private ComposeCluster cluster;
  private Docker headOffice;
  private Docker site;
  private String host;

  @BeforeEach
  void prepare() throws IOException {
    requirePrograms("qemu-img");
    cluster = ComposeCluster.unstarted("real");
    // This machine has the first address of Docker's default network.
    host =
        cluster
            .docker()
            .call("network", "inspect", "--format", "{{(index .IPAM.Config 0).Subnet}}", "bridge")
            .replaceFirst("0/\\d+$", "1");
    headOffice = with(Map.of("SEALIFT_PUBLIC_HOST", host, "SEALIFT_OWN_REGION", "north"));
    site =
        with(
            Map.of(
                "COMPOSE_PROJECT_NAME",
                cluster.network("site"),
                "COMPOSE_FILE",
                COMPOSE.resolve("site/compose.yaml")
                    + ":"
                    + Files.writeString(directory.resolve("nat.yaml"), BEHIND_NAT)));
  }

  private Docker with(Map<String, String> variables) {
    Map<String, String> all = new HashMap<>(cluster.docker().environment());
    all.putAll(variables);
    return new Docker(all);
  }

  @AfterEach
  void delete() {
    collectLogs();
    atSite("docker compose --profile command-line down --volumes --timeout 0");
    atHeadOffice("./cluster down --volumes --timeout 0");
  }

  @Test
  void aSiteJoinsThroughOnePortAndBringsTheVersionsBackAfterARestore() throws IOException {
    String started = atHeadOffice(commands(GUIDE, "Start a real head office"));
    Files.writeString(directory.resolve("recovery.key"), find("slr1-\\w+", started));
    assertOnlyTheApiIsPublic();
    join();

    DiskImages.write(disk(1), MEBIBYTES, 1);
    atHeadOffice(
        "./cluster image import web-1.raw --name web --region north && ./cluster image replicate"
            + " web --to all --keep 5");
    awaitInBothRegions(1);
    assertAtSite(1);
    restartWithThePasswordsWhereRelease030HasThem();
    importThroughThePublicPort(2);
    assertFollowGets(2);
    releaseWithout("coordinator-1", 3);
    releaseWithout("coordinator-2 kafka-1", 4);

    atHeadOffice(commands(GUIDE, "Backing up the containers"));
    atHeadOffice("docker compose exec -T coordinator-1 test ! -e coordinator/recovery.key");
    collectLogs();
    atHeadOffice("./cluster down --volumes --timeout 0");
    atHeadOffice(commands(GUIDE, "Restore the head office on a new machine"));
    for (int version = 1; version <= 4; version++) {
      awaitInBothRegions(version);
    }
    assertPrometheusScrapesTheOwnRegion();

    restoreOnlyKafka();
    List<String> removal = commands(GUIDE, "Remove a site").lines().toList();
    atHeadOffice(removal.get(0));
    atSite(removal.get(1));
    assertThat(atHeadOffice("./cluster region list --json"))
        .contains("north")
        .doesNotContain("shop");
    assertThat(site.call("volume", "ls", "--quiet")).doesNotContain(cluster.network("site"));
  }

  private void assertOnlyTheApiIsPublic() {
    String ports =
        atHeadOffice(
            "docker ps --filter name=$COMPOSE_PROJECT_NAME --format '{{.Names}} {{.Ports}}'");
    assertThat(ports.lines().filter(line -> line.contains("0.0.0.0:")))
        .as(ports)
        .singleElement()
        .asString()
        .contains("-proxy-1 0.0.0.0:" + cluster.port());
    assertThat(ports).contains("-agent-1 ").doesNotContain("-agent-south");
  }

  private void join() throws IOException {
    List<String> commands = commands(GUIDE, "Add a site on another machine").lines().toList();
    String before = atHeadOffice("docker compose ps --quiet");
    String line = atHeadOffice(commands.get(0));
    assertThat(line).startsWith("sealift join https://%s:%d ".formatted(host, cluster.port()));
    atSite(commands.get(1).replaceFirst("sealift join.*", line.strip()));
    atSite(commands.get(2));
    assertThat(atHeadOffice("docker compose ps --quiet")).isEqualTo(before);
  }

  private void restartWithThePasswordsWhereRelease030HasThem() {
    atSite(
        """
        docker compose exec -T agent mv site/key-ring/password /mnt/site/key-ring
        docker compose down
        docker volume rm ${COMPOSE_PROJECT_NAME}_password
        docker compose up --detach --wait
        docker compose exec -T agent test -s site/key-ring/password -a ! -e /mnt/site/key-ring/password
        """);
    atHeadOffice(
        """
        docker compose exec -T agent mv password/password keys
        ./replace agent
        docker compose exec -T agent test -s password/password -a ! -e keys/password
        """);
  }

  private Path disk(int version) {
    return cluster.files().resolve("web-" + version + ".raw");
  }

  private void release(int version) {
    DiskImages.write(disk(version), MEBIBYTES, version);
    atHeadOffice(
        "./cluster image import web-%d.raw --name web --region north --wait".formatted(version));
    assertAtSite(version);
  }

  /** A CI job on another machine reaches the head office's agent only through a tunnel. */
  private void importThroughThePublicPort(int version) {
    DiskImages.write(disk(version), MEBIBYTES, version);
    String login = atHeadOffice("./cluster account key-create administrator --allow push").strip();
    atSite(
        "SEALIFT_LOGIN=%s docker compose run --rm sealift image import web-%d.raw --name web --region north --wait"
            .formatted(login, version));
    assertAtSite(version);
  }

  /** Runs {@code image follow} outside the containers, as a hypervisor does. */
  private void assertFollowGets(int version) throws IOException {
    String login =
        atHeadOffice("./cluster account key-create administrator --allow pull --region shop")
            .strip();
    Path received = directory.resolve("followed.raw");
    Path hook =
        Files.writeString(
            directory.resolve("hook"), "#!/bin/sh\nqemu-img convert \"$SEALIFT_DISK\" " + received);
    Files.setPosixFilePermissions(hook, PosixFilePermissions.fromString("rwx------"));
    Map<String, String> environment =
        Map.of("SEALIFT_LOGIN", login, "HOME", directory.toString(), "PATH", System.getenv("PATH"));

    Terminal.runHere(environment, "", "image", "follow", "web", "--once", "--run", hook.toString())
        .succeeded();

    DiskImages.assertSame(received, disk(version));
  }

  private void releaseWithout(String services, int version) {
    atHeadOffice("docker compose kill " + services);
    release(version);
    atHeadOffice("docker compose up --detach --wait");
  }

  private void assertAtSite(int version) {
    atSite(
        "docker compose run --rm sealift image export web:%d --output exported.raw"
            .formatted(version));
    assertExported(version);
  }

  private void awaitInBothRegions(int version) {
    Awaitility.await("version " + version)
        .atMost(ComposeCluster.TIMEOUT)
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(() ->
            assertThat(atHeadOffice("./cluster image list web").replaceAll(" +", " "))
                .containsPattern("(?m)^web %d .* ok ok$".formatted(version)));
    atHeadOffice(
        "./cluster image export web:%d --region north --output exported.raw".formatted(version));
    assertExported(version);
  }

  private void assertExported(int version) {
    Path exported = cluster.files().resolve("exported.raw");
    DiskImages.assertSame(exported, disk(version));
    Unchecked.run(() -> Files.delete(exported));
  }

  private void assertPrometheusScrapesTheOwnRegion() {
    Awaitility.await("two coordinators, their proxy and one agent")
        .atMost(ComposeCluster.TIMEOUT)
        .until(() -> new ComposePrometheus(cluster).answers("sum(up) == 4 and count(up) == 4"));
  }

  private void restoreOnlyKafka() throws IOException {
    atHeadOffice("./backup %s/sealift.backup".formatted(directory));
    release(5);
    collectLogs();
    atHeadOffice(
        "docker compose rm --stop --force kafka-{1,2,3} && docker volume rm"
            + " ${COMPOSE_PROJECT_NAME}_kafka-{1,2,3}");
    atHeadOffice(commands(GUIDE, "Restore only Kafka"));
    // This version is newer than the backup, so it comes from the lists of the stores.
    awaitInBothRegions(5);
  }

  private String commands(Path page, String section) throws IOException {
    return String.join("\n", PageCommands.of(page, section))
        .replace("north.example", host)
        .replace("/mnt/backups", directory.toString())
        .replace("recovery.key", directory + "/recovery.key");
  }

  private static String find(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().findFirst().orElseThrow().group();
  }

  private void collectLogs() {
    for (Docker project : List.of(headOffice, site)) {
      RoleLogs.add("compose", project.call("compose", "logs", "--no-color", "--no-log-prefix"));
    }
  }

  private String atHeadOffice(String commands) {
    return shell(headOffice, COMPOSE, commands);
  }

  private String atSite(String commands) {
    return shell(site, COMPOSE.resolve("site"), commands);
  }

  /** Runs shell commands, which must succeed, and returns their output. */
  private static String shell(Docker project, Path where, String commands) {
    Terminal.Ended ended =
        project.execute(List.of("bash", "-euc", "cd \"$0\"\n" + commands, where.toString()));
    assertThat(ended.exitCode()).as("%s: %s%s", commands, ended.out(), ended.err()).isZero();
    return ended.out();
  }
}
