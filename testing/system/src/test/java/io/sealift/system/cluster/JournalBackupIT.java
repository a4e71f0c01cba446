package io.sealift.system.cluster;

import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.coordinator.account.CoordinatorDataDirectory;
import io.sealift.coordinator.account.SecretSealer;
import io.sealift.coordinator.backup.HeadOfficeBackupSource;
import io.sealift.coordinator.backup.JournalTopicClient;
import io.sealift.coordinator.backup.PublicRecoveryKeyFile;
import io.sealift.coordinator.engine.BrokerClients;
import io.sealift.coordinator.state.EngineClaim;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.Topics;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.runtime.file.DataFormat;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.system.harness.JvmCluster;
import io.sealift.system.harness.Role;
import io.sealift.system.kafka.TopicChanges;
import io.sealift.system.process.SavedBackup;
import io.sealift.system.process.Terminal;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The journal of separate roles is lost, and comes back from a backup while the agents keep
 * running.
 */
class JournalBackupIT {
  private static final TestDisk DISK = new TestDisk(37, 2, 2);
  private static final String NEVER_DECIDED = "job/never-decided";

  @TempDir private Path work;

  private Terminal.Ended restore(SavedBackup backup, String... more) {
    String config = "--config=" + work.resolve("coordinator.properties");
    return Terminal.runHere(
        Map.of(),
        "",
        backup.restore(Stream.concat(Stream.of(config), Stream.of(more)).toArray(String[]::new)));
  }

  private Terminal administrator(JvmCluster cluster) {
    return new Terminal(work, cluster.client().environment());
  }

  /** Does the work of a coordinator, because none would start in this state. */
  private static void assertNoBackup(
      CoordinatorDataDirectory dataDirectory, KafkaSettings kafka, String reason) {
    var source =
        new HeadOfficeBackupSource(
            dataDirectory,
            new JournalTopicClient(new BrokerClients(kafka), SystemRuntime.INSTANCE),
            Map::of);
    assertThatThrownBy(
            () -> source.withJournal(source.parts()).writeTo(OutputStream.nullOutputStream()))
        .hasMessageContaining(reason);
  }

  /** Holders keep the last backup of each series. */
  private String seriesOfANewBackup(JvmCluster cluster) throws IOException {
    JsonNode made = administrator(cluster).runHere("backup", "create", "--json").result();
    return SealedBackup.read(Path.of(made.requiredAt("/machines/0/file").asText()))
        .label()
        .series();
  }

  /** Leaves an open transaction, like a process that dies. */
  private static void interrupt(KafkaSettings kafka, String transactionalId, boolean abort) {
    try (KafkaProducer<String, byte[]> producer =
        new KafkaProducer<>(kafka.transactionalProducer(transactionalId))) {
      producer.initTransactions();
      producer.beginTransaction();
      var _ =
          producer.send(
              new ProducerRecord<>(
                  Topics.DEFAULT.journal(),
                  0,
                  NEVER_DECIDED,
                  "{}".getBytes(StandardCharsets.UTF_8)));
      producer.flush();
      if (abort) {
        producer.abortTransaction();
      }
    }
  }

  @Test
  void aLostJournalComesBackForEveryCoordinatorAndOnlyWithANewAccessKey() throws Exception {
    Path disk = DISK.write(work.resolve("disk.raw"));
    CoordinatorDataDirectory dataDirectory =
        new CoordinatorDataDirectory(work.resolve("cluster").resolve("coordinator"));
    try (JvmCluster cluster = JvmCluster.open(work.resolve("cluster"))) {
      Files.write(
          work.resolve("coordinator.properties"),
          List.of(
              "regions = north,south,west",
              "kafka.replication-factor = 1",
              "kafka.bootstrap-servers = " + cluster.kafkaServers(),
              "coordinator.data-directory = " + dataDirectory.directory()));
      KafkaSettings kafka = KafkaSettings.of(cluster.kafkaServers());
      String image = cluster.client().importImage(NORTH, "web", disk);
      interrupt(kafka, "somebody", true);

      SavedBackup backup = SavedBackup.withFirstKey(administrator(cluster), work);
      String series = SealedBackup.read(backup.file()).label().series();
      assertThat(restore(backup).out()).contains("is intact and was kept");
      aKeptJournalGetsANewerRecoveryKeyButNoOlderOne(cluster, dataDirectory, backup);
      assertThat(restore(backup, "--replace-journal").err()).contains("stop all coordinators");

      cluster.stop(Role.COORDINATOR);
      secretsOfAFailedStartAreNotSavedButReplaced(dataDirectory, kafka, backup);
      new TopicChanges(kafka, JvmCluster.REGIONS).makeAnew(Topics.DEFAULT.journal());
      assertNoBackup(dataDirectory, kafka, "the journal is empty or has lost records");
      interrupt(kafka, Topics.DEFAULT.journalTransactionalId(), false);
      String oldKey = Files.readString(dataDirectory.administratorFile());
      Terminal.Ended restored = restore(backup);
      assertThat(restored.out())
          .as(restored.err())
          .contains("journal: restored", "confirm-restore");
      String newKey = Files.readString(dataDirectory.administratorFile());
      assertThat(cluster.records(Topics.DEFAULT.journal()).records())
          .noneMatch(record -> NEVER_DECIDED.equals(record.key()));

      // As on another machine, which has seen many owners since the backup.
      Files.writeString(dataDirectory.journalMark(), DataFormat.CURRENT + ":1000");
      Files.writeString(dataDirectory.administratorFile(), oldKey);
      cluster.start(Role.COORDINATOR);
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> lastClaim(cluster).contains("coordinator-"));
      assertThat(new SignedCaller(cluster.client()).rest("GET", "/v1/images", "").status())
          .isEqualTo(401);
      cluster.stop(Role.COORDINATOR);

      Files.writeString(dataDirectory.administratorFile(), newKey);
      cluster.start(Role.COORDINATOR);
      ClusterClient client = cluster.client();
      String job = client.submit(ClusterClient.copy(image, NORTH, SOUTH));
      client.awaitSucceeded(job);
      assertThat(client.exportImage(client.imageOf(job, SOUTH), SOUTH, work.resolve("copy.raw")))
          .hasSameBinaryContentAs(disk);
      administrator(cluster).here("backup", "create");
      assertThat(seriesOfANewBackup(cluster)).isEqualTo(series);

      cluster.stop(Role.COORDINATOR);
      new TopicChanges(kafka, JvmCluster.REGIONS).makeAnew(Topics.DEFAULT.journal());
      Files.delete(dataDirectory.journalMark());
      cluster.start(Role.COORDINATOR);
      assertThat(seriesOfANewBackup(cluster))
          .as("of a cluster that started empty")
          .isNotEqualTo(series);
    }
  }

  private void aKeptJournalGetsANewerRecoveryKeyButNoOlderOne(
      JvmCluster cluster, CoordinatorDataDirectory dataDirectory, SavedBackup older)
      throws IOException {
    PublicRecoveryKeyFile before = PublicRecoveryKeyFile.read(dataDirectory).orElseThrow();
    JsonNode printed =
        administrator(cluster).here("backup", "new-key", "--recovery-key", older.key().toString());
    SavedBackup newer =
        SavedBackup.create(
            administrator(cluster),
            printed.toString(),
            Files.createDirectory(work.resolve("newer")));
    before.write(dataDirectory);

    for (SavedBackup backup : List.of(newer, older)) {
      assertThat(restore(backup).exitCode()).isZero();
      assertThat(
              PublicRecoveryKeyFile.read(dataDirectory)
                  .orElseThrow()
                  .keys()
                  .current()
                  .fingerprint())
          .isEqualTo(printed.path("fingerprint").asText());
    }
  }

  private void secretsOfAFailedStartAreNotSavedButReplaced(
      CoordinatorDataDirectory dataDirectory, KafkaSettings kafka, SavedBackup backup)
      throws IOException {
    String secrets = Files.readString(dataDirectory.secretsFile());
    String administrator = Files.readString(dataDirectory.administratorFile());
    Files.delete(dataDirectory.secretsFile());
    SecretSealer.open(dataDirectory.secretsFile());
    Files.writeString(dataDirectory.administratorFile(), "another key");

    assertNoBackup(dataDirectory, kafka, "secrets.key cannot decrypt");
    assertThat(restore(backup).exitCode()).isZero();

    assertThat(dataDirectory.secretsFile()).content().startsWith(secrets);
    assertThat(dataDirectory.administratorFile()).hasContent(administrator);
  }

  private static String lastClaim(JvmCluster cluster) {
    return cluster.records(Topics.DEFAULT.journal()).records().stream()
        .filter(record -> EngineClaim.KEY.equals(record.key()))
        .map(record -> new String(record.value(), StandardCharsets.UTF_8))
        .reduce("", (earlier, later) -> later);
  }
}
