package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.client.ClientSettings;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.cluster.Scrape;
import io.sealift.system.harness.JoinedSites;
import io.sealift.system.harness.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * A head office whose firewall passes only port 443, and branches that accept no connection, as
 * behind NAT. The administrator's commands pass that firewall, too.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OnePortIT {
  private static final String NORTH = JoinedSites.SERVER;
  private static final String SHOP = "shop";
  private static final String BEHIND_SQUID = "bank";
  private static final String BEHIND_NGINX = "kiosk";
  private static final List<String> BRANCHES = List.of(SHOP, BEHIND_SQUID, BEHIND_NGINX);

  private static final String CLOSED = "ct state established accept; drop";
  private static final String ONE_PORT = "tcp dport 443 accept; " + CLOSED;

  private static final long MIB = 1 << 20;

  private final SiteNetwork network = new SiteNetwork();
  private final Proxies proxies = new Proxies(network);
  private Path work;
  private JoinedSites sites;
  private Map<String, String> squid;
  private Map<String, String> nginx;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    work = directory;
    network.open(work);
    sites = network.sites();
    network.firewall(NORTH, ONE_PORT);
    squid = proxies.startSquid();
    nginx = proxies.startNginx();
    addClosedMachine(SHOP);
    proxies.addMachineBehind(Proxies.SQUID, BEHIND_SQUID);
    proxies.addMachineBehind(Proxies.NGINX, BEHIND_NGINX);
    BRANCHES.forEach(network::useOwnBootId);
    BRANCHES.forEach(branch -> network.join(branch, urlAt(branch), variablesAt(branch)));
    // A service has the machine's authorities, but not the HTTPS_PROXY of the user who has joined.
    network.start(
        nginx,
        Stream.concat(Stream.of(NORTH), BRANCHES.stream()).map(Role::agent).toArray(Role[]::new));
  }

  @AfterEach
  void reset() {
    network.firewall(NORTH, ONE_PORT);
    network.firewall(SHOP, CLOSED);
    sealift("region set north,shop --max-send-rate none");
  }

  @AfterAll
  void stop() {
    network.close();
    proxies.close();
  }

  @ParameterizedTest
  @FieldSource("BRANCHES")
  void aBuildIsImportedCopiedAndExported(String branch) throws Exception {
    String name = "build-" + branch;
    Path disk = disk(name, 4);
    Map<String, String> job = new HashMap<>(sites.login().variables());
    job.putAll(variablesAt(branch));
    job.put(ClientSettings.ENDPOINT, urlAt(branch));

    network
        .sealift(branch, job, "image import %s -r north -n %s".formatted(disk, name))
        .succeeded();
    Scrape before = headOfficeMetrics();
    copy(name, NORTH, branch);

    Scrape after = headOfficeMetrics();
    assertThat(after.bytes("tunnelled") - before.bytes("tunnelled"))
        .isGreaterThanOrEqualTo(4.0 * MIB);
    assertThat(after.bytes("sendfile")).isEqualTo(before.bytes("sendfile"));
    assertExport(branch, job, name, NORTH);
    assertArrived(name, branch);
  }

  @ParameterizedTest
  @FieldSource("BRANCHES")
  void theConsoleLoads(String branch) {
    String authority =
        variablesAt(branch)
            .getOrDefault("SSL_CERT_FILE", sites.directory(NORTH) + "/tls/ca/ca.pem");
    String proxy = variablesAt(branch).getOrDefault("HTTPS_PROXY", "");

    assertThat(
            network.on(
                branch,
                "curl",
                "-fsSm60",
                "--cacert",
                authority,
                "--proxy",
                proxy,
                urlAt(branch) + "/console/"))
        .contains("<title>Sealift");
  }

  @Test
  void backupsTravelBothWays() throws IOException {
    var _ = sites.backUp();

    await()
        .untilAsserted(() -> {
          JsonNode machines = sites.terminal().get("/v1/backups").required("machines");
          assertThat(machines.findValuesAsText("region")).containsAll(BRANCHES);
          assertThat(machines.findValuesAsText("state")).containsOnly("SAFE");
          assertThat(machines.requiredAt("/0/keptAt")).map(JsonNode::asText).containsAll(BRANCHES);
        });
  }

  @Test
  void branchesAreSourcesForEachOtherAndForTheHeadOffice() {
    keepOnlyAtTheShop("relay", 4);

    // Each step leaves one copy, so the next step has no other source.
    move("relay", SHOP, BEHIND_SQUID);
    move("relay", BEHIND_SQUID, BEHIND_NGINX);
    move("relay", BEHIND_NGINX, NORTH);

    sites.terminal().assertExportIsSame("relay", NORTH, fileOf("relay"));
  }

  @Test
  void aBranchKeepsItsSendLimitAndResumesAfterADroppedLine() throws IOException {
    keepOnlyAtTheShop("return", 24);
    sealift("region set shop --max-send-rate 2MiB");
    long before = network.bytes(SHOP, "rx");

    String job = sealift("image copy return --region shop --to north").required("jobId").asText();
    await().until(() -> network.bytes(SHOP, "rx") - before > MIB);
    long start = System.nanoTime();
    long first = network.bytes(SHOP, "rx");
    await().until(() -> network.bytes(SHOP, "rx") - before > 18 * MIB);
    double rate = (network.bytes(SHOP, "rx") - first) * 1e9 / (System.nanoTime() - start);
    network.firewall(SHOP, "meta l4proto tcp counter reject with tcp reset");
    await().during(Duration.ofSeconds(3)).until(() -> countedBytes(SHOP) > 0);
    assertThat(network.bytes(SHOP, "rx") - before).as("sent before the drop").isLessThan(24 * MIB);
    network.firewall(SHOP, CLOSED);
    sites.client().awaitSucceeded(job);

    double copies = (network.bytes(SHOP, "rx") - before) / (24.0 * MIB);
    System.out.printf(
        "figure: %.2f of the send limit, %.2f copies sent%n", rate / (2 * MIB), copies);
    assertThat(rate).isLessThan(1.1 * 2 * MIB);
    assertThat(copies).as("a copy that starts again would send 1.75").isLessThan(1.4);
    sites.terminal().assertExportIsSame("return", NORTH, fileOf("return"));
  }

  @Test
  void aCoordinatorsRestartDuringACopyReportsNoAbsence() throws IOException {
    publish("restart", 16);
    sealift("region set north --max-send-rate 2MiB");
    long before = network.bytes(BEHIND_NGINX, "tx");
    String job = sealift("image copy restart --to " + BEHIND_NGINX).required("jobId").asText();
    await().until(() -> network.bytes(BEHIND_NGINX, "tx") - before > MIB);

    sites.stop(Role.COORDINATOR);
    assertThat(network.bytes(BEHIND_NGINX, "tx") - before)
        .as("before the restart")
        .isLessThan(16 * MIB);
    network.start(Map.of(), Role.COORDINATOR);

    ClusterClient client = sites.client();
    Set<String> problems = new ConcurrentSkipListSet<>();
    await()
        .pollInterval(Duration.ofMillis(500))
        .until(() -> {
          problems.addAll(client.get("/v1/problems").findValuesAsText("code"));
          return client.job(job).required("state").asText().equals("SUCCEEDED")
              && client.get("/v1/regions").findValues("agents").stream()
                  .allMatch(agents -> agents.asInt() == 1);
        });
    assertThat(problems).doesNotContain("NO_AGENT", "HEAD_OFFICE_CUT_OFF");
    assertArrived("restart", BEHIND_NGINX);
  }

  @ParameterizedTest
  @FieldSource("BRANCHES")
  void theDoctorPasses(String branch) {
    doctor(branch).succeeded();
  }

  @Test
  void theDoctorNamesAProxyThatRefusesThePassword() throws IOException {
    assertThat(failuresWith(BEHIND_SQUID, Proxies.PASSWORD, "wrong-sesame"))
        .contains("proxy " + network.address(Proxies.SQUID), "password");
  }

  @Test
  void theDoctorNamesAProxyThatPassesNoWebSockets() throws IOException {
    String address = network.address(Proxies.NGINX);
    String wrong = address + ":" + Proxies.PORT_WITHOUT_WEBSOCKETS;

    assertThat(failuresWith(BEHIND_NGINX, address, wrong)).contains("proxy", wrong, "WebSocket");
  }

  @Test
  void aSiteWithOldSettingsWorksAndRepeatingJoinMovesItToTheOnePort() throws IOException {
    joinWithOpenPorts("old");
    network.useDirectKafka("old");
    network.firewall("old", "tcp sport 443 drop; " + CLOSED);
    network.start(Map.of(), Role.agent("old"));
    publish("before", 2);
    copy("before", NORTH, "old");

    sites.stop(Role.agent("old"));
    network.firewall("old", CLOSED);
    network.firewall(NORTH, ONE_PORT);
    network
        .sealift(
            "old", Map.of(), "join %s --dir %s".formatted(SiteNetwork.URL, sites.directory("old")))
        .succeeded();
    network.start(Map.of(), Role.agent("old"));

    publish("after", 2);
    copy("after", NORTH, "old");
    assertArrived("after", "old");
  }

  @Test
  void blocksTakeAnOpenPortWithSendfile() {
    joinWithOpenPorts("near");
    network.firewall("near", "tcp sport 9103 counter; " + CLOSED);
    network.start(Map.of(), Role.agent("near"));
    publish("direct", 8);
    double before = headOfficeMetrics().bytes("sendfile");

    copy("direct", NORTH, "near");

    assertThat(countedBytes("near")).isGreaterThan(8 * MIB);
    assertThat(headOfficeMetrics().bytes("sendfile") - before).isGreaterThanOrEqualTo(8.0 * MIB);
  }

  private void addClosedMachine(String machine) {
    network.addMachine(machine);
    network.firewall(machine, CLOSED);
  }

  /** The head office opens all its ports for this branch, until the test ends. */
  private void joinWithOpenPorts(String branch) {
    addClosedMachine(branch);
    network.useOwnBootId(branch);
    network.firewall(NORTH, "ip saddr %s accept; %s".formatted(network.address(branch), ONE_PORT));
    network.join(branch, SiteNetwork.URL, Map.of());
  }

  private String urlAt(String branch) {
    return branch.equals(BEHIND_NGINX)
        ? "https://" + network.address(Proxies.NGINX)
        : SiteNetwork.URL;
  }

  private Map<String, String> variablesAt(String branch) {
    return Map.of(BEHIND_SQUID, squid, BEHIND_NGINX, nginx).getOrDefault(branch, Map.of());
  }

  private JsonNode sealift(String line) {
    return sites.run(line.split(" ", -1));
  }

  private Path fileOf(String name) {
    return work.resolve(name + ".source.raw");
  }

  private Path disk(String name, int dataMebibytes) {
    return DiskImages.write(fileOf(name), dataMebibytes * 3 / 2, name.hashCode());
  }

  private void publish(String name, int dataMebibytes) {
    sealift("image import %s -r north -n %s".formatted(disk(name, dataMebibytes), name));
  }

  private void copy(String name, String from, String to) {
    sealift("image copy %s --region %s --to %s --wait --timeout 2m".formatted(name, from, to));
  }

  private void move(String name, String from, String to) {
    copy(name, from, to);
    sealift("image delete %s:1 --region %s".formatted(name, from));
  }

  private void keepOnlyAtTheShop(String name, int dataMebibytes) {
    publish(name, dataMebibytes);
    move(name, NORTH, SHOP);
  }

  /** Exports at the branch, with the login that {@code join} has saved there. */
  private void assertArrived(String name, String branch) {
    assertExport(branch, variablesAt(branch), name, branch);
  }

  private void assertExport(
      String machine, Map<String, String> variables, String name, String region) {
    Path exported = work.resolve("%s.%s.raw".formatted(name, region));
    network
        .sealift(
            machine, variables, "image export %s -r %s -o %s".formatted(name, region, exported))
        .succeeded();
    DiskImages.assertSame(exported, fileOf(name));
  }

  private Terminal.Ended doctor(String branch) {
    Terminal.Ended doctor =
        network.sealift(branch, nginx, "doctor --json --dir " + sites.directory(branch));
    System.out.println(doctor.out());
    assertThat(doctor.out() + doctor.err()).as("the proxy's password").doesNotContain("sesame");
    return doctor;
  }

  /** Returns the doctor's failed checks while a text in the branch's settings is wrong. */
  private String failuresWith(String branch, String right, String wrong) throws IOException {
    String settings = Files.readString(network.settings(branch));
    Files.writeString(network.settings(branch), settings.replace(right, wrong));
    try {
      return doctor(branch)
          .result()
          .required("checks")
          .valueStream()
          .filter(check -> check.required("verdict").asText().equals("FAILED"))
          .toList()
          .toString();
    } finally {
      Files.writeString(network.settings(branch), settings);
    }
  }

  /** Reads the one counter in a machine's firewall. */
  private long countedBytes(String machine) {
    return Long.parseLong(
        network.on(machine, "nft", "list ruleset").replaceFirst("(?s).* bytes (\\d+).*", "$1"));
  }

  private Scrape headOfficeMetrics() {
    return Scrape.of(network.on(NORTH, "curl", "-fsSk", "https://localhost:9101/metrics"));
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(ClusterClient.TIMEOUT);
  }
}
