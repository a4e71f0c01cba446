package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.sealift.client.ClientSettings;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.harness.JoinedSites;
import io.sealift.system.harness.Role;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * A stolen access key cannot mislead the command line. {@code LastingHarmTest} covers the cases
 * that need no command line.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LastingHarmIT {
  private static final String ACCOUNT = "administrator";

  private final Path work;
  private final JoinedSites sites;
  private final Terminal owner;

  LastingHarmIT(@TempDir Path work) throws IOException {
    this.work = work;
    this.sites = new JoinedSites(work, "127.0.0.1", "365d");
    this.owner = sites.terminal();
  }

  @BeforeAll
  void start() {
    sites.start(Role.headOffice());
  }

  @AfterAll
  void stop() {
    sites.close();
  }

  @Test
  void aChecksumThatADisabledKeyReportedSavesNoDownload() throws Exception {
    byte[] disk = Files.readAllBytes(DiskImages.write(work.resolve("disk.raw"), 1, 1));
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
}
