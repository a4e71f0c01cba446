package io.sealift.system.cluster;

import static io.sealift.system.harness.JvmCluster.NORTH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.agent.testing.S3Server;
import io.sealift.agent.testing.VaultServer;
import io.sealift.system.harness.JvmCluster;
import io.sealift.system.harness.Role;
import io.sealift.system.log.ExpectedErrors;
import io.sealift.system.process.SavedBackup;
import io.sealift.system.process.Terminal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;

/** A region in a bucket switches Vault on, gets a second agent, and loses its key ring. */
@ExpectedErrors("key ring is missing or outdated")
class VaultRegionIT {
  @TempDir private Path work;
  private VaultServer vault;
  private S3Server s3;
  private JvmCluster cluster;
  private ClusterClient client;
  private Terminal terminal;

  @BeforeEach
  void start() throws Exception {
    vault = VaultServer.start(work.resolve("vault"));
    s3 = S3Server.seaweed(work.resolve("s3"));
    cluster =
        JvmCluster.with()
            .olderVersions()
            .buckets(Map.of(NORTH, s3.bucket(NORTH)))
            .open(work.resolve("cluster"));
    client = cluster.client();
    terminal = new Terminal(work, client.environment());
  }

  /** A skipped test has not started all of them. */
  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable part : Arrays.asList(cluster, s3, vault)) {
      if (part != null) {
        part.close();
      }
    }
  }

  @Test
  void aRegionMovesItsKeysUnderVaultAndWaitsForIt() throws Exception {
    Path disk = new TestDisk(1, 3, 3).write(work.resolve("disk.raw"));
    String older = client.importImage(NORTH, "web", disk);
    switchVaultOn();
    awaitStatus("1 older image");
    String key = client.createKey(NORTH);
    String image = client.importImage(NORTH, "mail", disk, "--key", key);

    startAnAgentAndACopyWhileVaultIsSealed(older);
    loseAndRestoreTheRing();

    terminal.assertExportIsSame(older, NORTH, disk);
    terminal.assertExportIsSame(image, NORTH, disk);
  }

  private void switchVaultOn() throws Exception {
    cluster.stop(Role.agent(NORTH));
    cluster.keys.put(NORTH, vault.keys(NORTH, cluster.keyRing(NORTH)));
    cluster.start(Role.agent(NORTH));
    assertThat(cluster.keyRing(NORTH).toFile().list())
        .contains("lock")
        .isSubsetOf("lock", "backups");

    cluster.stop(Role.agent(NORTH));
    cluster.keys.remove(NORTH);
    assertThatThrownBy(() -> cluster.start(Role.agent(NORTH)))
        .rootCause()
        .hasMessageContaining("keys.vault settings");

    cluster.keys.put(NORTH, vault.keys(NORTH, work.resolve("unused")));
    cluster.start(Role.agent(NORTH));
  }

  private void startAnAgentAndACopyWhileVaultIsSealed(String image) throws Exception {
    vault.seal();
    FutureTask<Boolean> second =
        new FutureTask<>(() -> {
          cluster.start(Role.agent(NORTH, 2));
          return true;
        });
    new Thread(second).start();
    String job = client.submit(ClusterClient.newCopy(image, NORTH, NORTH));
    try {
      client.awaitJob(job, found -> found.toString().contains("is sealed"));
      assertThat(awaitStatus("is sealed")).doesNotContain("missing");
      assertThat(second.isDone()).isFalse();
    } finally {
      vault.unseal();
    }
    second.get();
    client.awaitSucceeded(job);
  }

  private void loseAndRestoreTheRing() throws Exception {
    Map<String, String> settings = new HashMap<>(s3.settings(NORTH));
    settings.putAll(vault.settings(NORTH));
    settings.putAll(
        Map.of(
            "agent.id",
            "north-3",
            "agent.region",
            NORTH,
            "kafka.bootstrap-servers",
            "127.0.0.1:9",
            "agent.store-directory",
            work.resolve("scratch").toString(),
            "agent.key-ring-directory",
            work.resolve("unused").toString()));
    String file =
        Files.write(
                work.resolve("agent.properties"),
                settings.entrySet().stream().map(Object::toString).toList())
            .toString();

    SavedBackup backup = SavedBackup.withFirstKey(terminal, work);
    try (S3Client bucket = s3.client()) {
      bucket.deleteObject(object -> object.bucket(S3Server.BUCKET).key("north/keys/keys.sealed"));
    }
    awaitStatus("The key ring of north is unusable");
    terminal.here(backup.restore("--config", file));
    awaitStatus("Vault, ok");
  }

  private String awaitStatus(String words) {
    return Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .until(() -> client.run("status").out(), status -> status.contains(words));
  }
}
