package io.sealift.system.process;

import static io.sealift.system.harness.JoinedSites.SERVER;
import static io.sealift.testing.Prerequisites.requireSoftware;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.sealift.client.ClientSettings;
import io.sealift.client.RestFailure;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.fault.WallClocks;
import io.sealift.system.harness.JoinedSites;
import io.sealift.system.harness.Role;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * A stolen access key or a wrong clock destroys nothing. It waits for real grace periods; unit
 * tests such as {@code StolenKeyTest} check the same rules quickly.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LastingHarmIT {
  private static final String ACCOUNT = "administrator";
  private static final Duration GRACE = Duration.ofSeconds(30);

  private final Path work;
  private final JoinedSites sites;
  private final Terminal owner;
  private final WallClocks clocks;
  private int disks;

  LastingHarmIT(@TempDir Path work) throws IOException {
    this.work = work;
    this.sites = new JoinedSites(work, "127.0.0.1", "365d");
    this.owner = sites.terminal();
    this.clocks = new WallClocks(work);
  }

  @BeforeAll
  void start() {
    List<String> wrapper = new ArrayList<>(List.of("env"));
    clocks.environment(SERVER).forEach((name, value) -> wrapper.add(name + "=" + value));
    Stream.of(Role.headOffice())
        .map(role -> sites.launch(role, wrapper.toArray(String[]::new)))
        .toList()
        .forEach(role -> role.awaitLine(SealiftProcess.READY));
  }

  @AfterAll
  void stop() {
    sites.close();
  }

  @Test
  void goodVersionsOutliveTheJunkOfADisabledKey() throws Exception {
    ClientSettings thief = withNewKey("push");
    importVersion(owner, "web");
    keepOne("web", GRACE);
    importVersion(terminalOf(thief), "web");

    disable(thief);

    assertStays(owner, "web:1", GRACE.plusSeconds(10));
  }

  @Test
  void aChecksumThatADisabledKeyReportedSavesNoDownload() throws Exception {
    byte[] disk = Files.readAllBytes(newDisk());
    AtomicInteger downloads = new AtomicInteger();
    HttpServer vendor =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    vendor.createContext(
        "/",
        exchange -> {
          downloads.incrementAndGet();
          exchange.sendResponseHeaders(200, disk.length);
          exchange.getResponseBody().write(disk);
          exchange.close();
        });
    String[] command =
        "image import http://127.0.0.1:%d/disk.raw --checksum sha256:%s --region north --name vendor"
            .formatted(
                vendor.getAddress().getPort(),
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(disk)))
            .split(" ", -1);
    vendor.start();
    try {
      ClientSettings thief = withNewKey("push");
      terminalOf(thief).here(command);
      downloads.set(0);
      owner.here(command);
      assertThat(downloads).as("while the key is trusted").hasValue(0);

      disable(thief);
      owner.here(command);

      assertThat(downloads).as("after the key was disabled").hasPositiveValue();
    } finally {
      vendor.stop(0);
    }
  }

  @Test
  void aPullKeyCannotRemoveTheHoldOfAnother() throws Exception {
    String holds = "/v1/images/%s/holds".formatted(importVersion(owner, "base"));
    ClusterClient host = new ClusterClient(withNewKey("pull"));
    ClusterClient thief = new ClusterClient(withNewKey("pull"));
    JsonNode request =
        ClusterClient.object()
            .put("diskId", UUID.randomUUID().toString())
            .put("host", "pve1")
            .put("path", "/vm1");
    String hold = holds + "/" + host.post(holds, request).required("holdId").asText();

    assertThatThrownBy(() -> thief.delete(hold, Map.of())).isInstanceOf(RestFailure.class);

    host.delete(hold, Map.of());
  }

  /** Last, because the cluster distrusts its clock for some time afterwards. */
  @Test
  @Order(Integer.MAX_VALUE)
  void aClockThatJumpsOverTheGracePeriodDeletesNoVersion() throws Exception {
    requireSoftware(clocks.arePossible(), "cc is missing");
    importVersion(owner, "db");
    importVersion(owner, "db");
    keepOne("db", Duration.ofDays(1));
    assertStays(owner, "db:1", Duration.ofSeconds(5));
    Map<String, String> environment = new HashMap<>(clocks.environment(SERVER));
    environment.put("XDG_CONFIG_HOME", work.resolve("config").toString());
    Terminal atServer = new Terminal(work, environment);

    clocks.set(SERVER, Duration.ofDays(2));
    // A rule looks at its grace periods again when its name changes.
    atServer.json("image", "pin", "db:2");

    assertStays(atServer, "db:1", Duration.ofSeconds(20));
  }

  private static void assertStays(Terminal terminal, String version, Duration time) {
    Awaitility.await(version + " stays")
        .pollInterval(Duration.ofSeconds(1))
        .during(time)
        .atMost(time.plusSeconds(60))
        .until(() -> terminal.run("image", "show", version).exitCode() == 0);
  }

  private void keepOne(String name, Duration grace) {
    owner.here(
        "image",
        "replicate",
        name,
        "--to",
        SERVER,
        "--keep=1",
        "--grace=" + grace.toSeconds() + "s");
  }

  private ClientSettings withNewKey(String scope) throws Exception {
    JsonNode key = owner.here("account", "key-create", ACCOUNT, "--allow", scope);
    ClientSettings login = sites.login();
    return new ClientSettings(login.endpoint(), ClusterClient.accessKey(key), login.authorities());
  }

  private Terminal terminalOf(ClientSettings settings) {
    Map<String, String> environment = new HashMap<>(new ClusterClient(settings).environment());
    environment.put("XDG_CACHE_HOME", work.resolve("cache").toString());
    return new Terminal(work, environment);
  }

  private void disable(ClientSettings stolen) {
    owner.here("account", "key-disable", ACCOUNT, stolen.accessKey().id());
  }

  private String importVersion(Terminal terminal, String name) throws IOException {
    return terminal
        .here("image", "import", newDisk().toString(), "--region", SERVER, "--name", name)
        .required("imageId")
        .asText();
  }

  private Path newDisk() throws IOException {
    return DiskImages.write(work.resolve(++disks + ".raw"), 1, disks);
  }
}
