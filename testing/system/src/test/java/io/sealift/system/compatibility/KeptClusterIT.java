package io.sealift.system.compatibility;

import static io.sealift.system.compatibility.KeptCluster.ADMINISTRATOR;
import static io.sealift.system.compatibility.KeptCluster.HOST;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.security.authority.RoleCertificateFiles;
import io.sealift.security.tls.CertificateExpiry;
import io.sealift.system.harness.Role;
import io.sealift.system.process.Shell;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** This build takes over a cluster of a release, with the commands that the guides name. */
@Tag("gate")
class KeptClusterIT {
  private static final String SIGNED = " --trust ./publisher.pub";

  static List<Recording> releases() throws IOException {
    return Recording.all();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aClusterWithExpiredCertificatesGoesOnWorking(Recording release, @TempDir Path work)
      throws IOException {
    try (KeptCluster cluster = KeptCluster.unpack(release, work)) {
      for (String holder : List.of("north/tls/broker-1", "south/tls/agent")) {
        assertThat(CertificateExpiry.of(new RoleCertificateFiles(cluster.file(holder)).read()))
            .isBefore(Instant.now());
      }
      // Without the head office, only the stored view and the saved login can make this work.
      cluster.launch(Role.agent("south"));
      assertBranchServes(cluster);
      cluster.stop(Role.agent("south"));

      cluster.runAs(ADMINISTRATOR, "server init --host 127.0.0.1 --dir ./north");
      cluster.start(Role.headOffice());
      assertHeadOfficeServes(cluster);
      assertNextVersionReachesTheBranch(cluster, 3);
      assertOnlyNewVersionsShareFiles(cluster);
      assertLaterFeaturesAreKept(release, cluster);
      assertThat(
              cluster
                  .runAs(ADMINISTRATOR, "image verify web:1 --region south")
                  .required("verified")
                  .asBoolean())
          .isTrue();
      cluster.await(ADMINISTRATOR, "backup create");
      cluster.runAs(ADMINISTRATOR, "backup check --recovery-key ./recovery.key");
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aBackupBringsTheHeadOfficeBack(Recording release, @TempDir Path work) throws IOException {
    try (KeptCluster cluster = KeptCluster.unpack(release, work)) {
      Path dead = Files.move(cluster.file("north"), cluster.file("dead"));
      Files.createDirectories(cluster.file("north/tls"));
      // The settings in the backup have the recording's directory and ports, so ours must survive.
      // The authority shows that they belong to the same machine.
      for (String name :
          List.of(
              "store",
              "tls/ca",
              "kafka.properties",
              "coordinator.properties",
              "region-agent.properties")) {
        Files.move(dead.resolve(name), cluster.file("north/" + name));
      }

      cluster.runAs(
          ADMINISTRATOR, "restore ./north.backup --recovery-key ./recovery.key --dir ./north");
      cluster.start(Role.headOffice());
      String url = cluster.runAs(ADMINISTRATOR, "context list").findValue("endpoint").asText();
      String key = Files.readString(cluster.file("north/coordinator/administrator.env"));
      cluster
          .attempt(ADMINISTRATOR, "login " + url + " --ca ./north/tls/coordinator/ca.pem", key)
          .succeeded();
      cluster.await(ADMINISTRATOR, "confirm-restore --yes --enable all");

      assertHeadOfficeServes(cluster);
      // A restore leaves out 1,000 numbers, because a site may have versions that the backup lacks.
      assertNextVersionReachesTheBranch(cluster, 1003);
      assertLaterFeaturesAreKept(release, cluster);
    }
  }

  /** Version 3 is the first one of this build. Version 4 differs in its last block. */
  private static void assertOnlyNewVersionsShareFiles(KeptCluster cluster) throws IOException {
    assertThat(List.of("north", "south")).allMatch(region -> linkedFiles(cluster, region) == 0);
    Path disk = Files.copy(cluster.file("web-3.raw"), cluster.file("web-4.raw"));
    try (RandomAccessFile file = new RandomAccessFile(disk.toFile(), "rw")) {
      file.seek(file.length() - 512);
      file.writeUTF("version 4");
    }

    cluster.await(ADMINISTRATOR, "image import ./web-4.raw --name web --region north");

    cluster.assertExports(HOST, 4, "--region south");
    assertThat(List.of("north", "south")).allMatch(region -> linkedFiles(cluster, region) == 2);
    assertBranchServes(cluster);
  }

  private static long linkedFiles(KeptCluster cluster, String region) {
    return Shell.run(
            Map.of(),
            "find",
            cluster.file(region + "/store/snapshots").toString(),
            "-name",
            "*.seg",
            "-links",
            "+1")
        .lines()
        .count();
  }

  private static void assertHeadOfficeServes(KeptCluster cluster) throws IOException {
    for (int version = 1; version <= 2; version++) {
      cluster.assertExports(ADMINISTRATOR, version, "--region north" + SIGNED);
      String digest = Files.readString(cluster.file("web-%d.digest".formatted(version)));
      for (String line :
          List.of("image digest ./web-" + version + ".raw", "image show -r north web:" + version)) {
        assertThat(cluster.runAs(ADMINISTRATOR, line).required("digest").asText())
            .isEqualTo(digest);
      }
    }
  }

  private static void assertLaterFeaturesAreKept(Recording release, KeptCluster cluster) {
    if (release.toString().equals("0.1.0")) {
      return;
    }
    assertThat(cluster.runAs(ADMINISTRATOR, "region list").findValues("sendLimit"))
        .singleElement()
        .satisfies(limit -> assertThat(limit.path("bytesPerSecond").asLong()).isEqualTo(2_500_000));
    JsonNode accounts = cluster.runAs(ADMINISTRATOR, "account list");
    assertThat(accounts.findValuesAsText("kafka")).contains("true");
    assertThat(accounts.findParents("kafka"))
        .allSatisfy(key -> assertThat(key.at("/scope/allow").asText()).isEqualTo("COPY"));
    assertThat(accounts.findValuesAsText("enabled")).contains("false");
    // South is the pilot, so the same name means another version there.
    assertThat(cluster.file("web-1.digest")).hasContent(digestOfApp(cluster, "north"));
    assertThat(cluster.file("web-2.digest")).hasContent(digestOfApp(cluster, "south"));
  }

  private static String digestOfApp(KeptCluster cluster, String region) {
    return cluster.runAs(ADMINISTRATOR, "image show app -r " + region).required("digest").asText();
  }

  private static void assertBranchServes(KeptCluster cluster) {
    cluster.assertExports(HOST, 1, "--region south" + SIGNED);
    cluster.assertExports(HOST, 2, "--region south" + SIGNED);
    assertThat(cluster.file("vm.passphrase"))
        .hasContent(cluster.runAs(HOST, "disk key ./vm.qcow2").required("passphrase").asText());
  }

  private static void assertNextVersionReachesTheBranch(KeptCluster cluster, int version)
      throws IOException {
    cluster.joinBranch("");
    cluster.launch(Role.agent("south"));
    cluster.writeDisk(version);
    // Further blocks, which a later version can keep.
    byte[] more = new byte[3 << 19];
    new SplittableRandom(1).nextBytes(more);
    Files.write(cluster.file("web-%d.raw".formatted(version)), more, StandardOpenOption.APPEND);
    cluster.await(
        ADMINISTRATOR, "image import ./web-%d.raw --name web --region north".formatted(version));
    cluster.assertExports(HOST, version, "--region south");
    assertThat(
            cluster
                .runAs(ADMINISTRATOR, "image show web:%d --region south".formatted(version))
                .required("keyName")
                .asText())
        .isEqualTo("prod");
    assertBranchServes(cluster);
  }
}
