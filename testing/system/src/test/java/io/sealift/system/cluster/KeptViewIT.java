package io.sealift.system.cluster;

import static io.sealift.system.cluster.BranchHost.assertFails;
import static io.sealift.system.harness.JvmCluster.SOUTH;

import io.sealift.coordinator.account.CoordinatorDataDirectory;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.Topics;
import io.sealift.system.harness.JvmCluster;
import io.sealift.system.harness.Role;
import io.sealift.system.kafka.TopicChanges;
import io.sealift.system.process.SavedBackup;
import io.sealift.system.process.Terminal;
import io.sealift.testing.RequiresPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** What ends a site's last view, and what does not. The tests harm one cluster more and more. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@RequiresPrograms("qemu-img")
class KeptViewIT {
  private final Path work;
  private final Branch branch;
  private final JvmCluster cluster;
  private final Path image;
  private final BranchHost host;
  private final String disk;

  KeptViewIT(@TempDir Path work) throws Exception {
    this.work = work;
    image = new TestDisk(64, 1, 1).write(work.resolve("web.raw"));
    branch = new Branch(work);
    cluster = branch.cluster();
    cluster.client().importImage(SOUTH, "web", image);
    host = branch.host("administrator");
    disk = host.createDisk("web", "vm");
  }

  @AfterAll
  void stop() {
    branch.close();
  }

  private CoordinatorDataDirectory files() {
    return new CoordinatorDataDirectory(cluster.directory().resolve("coordinator"));
  }

  private void restore(SavedBackup backup) throws IOException {
    Path settings =
        Files.write(
            work.resolve("coordinator.properties"),
            List.of(
                "regions = north,south,west",
                "kafka.replication-factor = 1",
                "kafka.bootstrap-servers = " + cluster.kafkaServers(),
                "coordinator.data-directory = " + files().directory()));
    Terminal.runHere(Map.of(), "", backup.restore("--config=" + settings)).succeeded();
  }

  private void loseTheJournal() throws Exception {
    cluster.stop(Role.COORDINATOR);
    new TopicChanges(KafkaSettings.of(cluster.kafkaServers()), JvmCluster.REGIONS)
        .makeAnew(Topics.DEFAULT.journal());
  }

  private void awaitBehind(String reason) {
    Awaitility.await(reason)
        .atMost(ClusterClient.TIMEOUT)
        .until(branch::behind, said -> said.orElse("").contains(reason));
  }

  @Test
  @Order(1)
  void withALimitASiteRefusesAfterARestartUntilItReachesACoordinator() throws Exception {
    cluster.client().output("region", "set", SOUTH, "--max-offline", "12h");
    // The agent may have started after the coordinator's last announcement.
    Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .untilAsserted(() -> host.diskKey(disk).succeeded());
    branch.cutLink();
    host.diskKey(disk).succeeded();

    branch.restartAgent();

    assertFails(host.diskKey(disk), "--max-offline");
    assertFails(host.export("web"), "--max-offline");
    branch.restoreLink();
    Awaitility.await().atMost(ClusterClient.TIMEOUT).until(() -> cluster.isReady(SOUTH, 1));
    // VMs start as soon as the agent is ready.
    host.diskKey(disk).succeeded();
    cluster.client().output("region", "set", SOUTH, "--max-offline", "none");
    branch.awaitCaughtUp();
  }

  @Test
  @Order(2)
  void aRestoreStopsNoHostUntilItIsConfirmed() throws Exception {
    SavedBackup backup =
        SavedBackup.withFirstKey(new Terminal(work, cluster.client().environment()), work);
    Path later = new TestDisk(65, 1, 1).write(work.resolve("later.raw"));
    cluster.client().output("key", "create", "later", "--region", SOUTH);
    cluster.client().importImage(SOUTH, "later", later, "--key", "later");
    BranchHost newer = branch.host("administrator");
    String laterDisk = newer.createDisk("later", "vm");

    loseTheJournal();
    restore(backup);
    cluster.start(Role.COORDINATOR);

    awaitBehind("the restore is not confirmed");
    newer.assertExports("later", later);
    newer.assertOpens(laterDisk, later);
    host.assertOpens(disk, image);

    cluster.client().output("confirm-restore", "--yes", "--enable", "all");

    branch.awaitCaughtUp();
    assertFails(newer.diskKey(laterDisk), "the access key is unknown");
    host.assertOpens(laterDisk, later);
    host.assertExports("later", later);
  }

  @Test
  @Order(3)
  void aNewHeadOfficeStopsNoHostBeforeItsRebuild() throws Exception {
    loseTheJournal();
    Files.delete(files().journalMark());
    cluster.start(Role.COORDINATOR);

    awaitBehind("waits for a rebuild");
    host.assertExports("web", image);
    host.assertOpens(disk, image);

    branch.restartAgent();

    Awaitility.await().atMost(ClusterClient.TIMEOUT).until(() -> cluster.isReady(SOUTH, 1));
    host.assertExports("web", image);
    host.assertOpens(disk, image);
  }
}
