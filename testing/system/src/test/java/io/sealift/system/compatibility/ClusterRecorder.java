package io.sealift.system.compatibility;

import static io.sealift.system.compatibility.KeptCluster.ADMINISTRATOR;
import static io.sealift.system.compatibility.KeptCluster.HOST;
import static io.sealift.system.compatibility.KeptCluster.RECORDED_AT;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.app.broker.FreePortFinder;
import io.sealift.system.fault.WallClocks;
import io.sealift.system.harness.Role;
import io.sealift.system.process.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

/** Sets a cluster up, uses it and stops it. It is a program, so that it can have a wrong clock. */
public final class ClusterRecorder {
  /**
   * No site joins before 2026. The certificates last 30 days, so they have expired in each test.
   */
  private static final Instant PAST = Instant.parse("2026-01-02T00:00:00Z");

  private ClusterRecorder() {}

  static void record(Path archive, Path work) throws IOException {
    WallClocks clocks = new WallClocks(work);
    assertThat(clocks.arePossible()).as("a C compiler is installed").isTrue();
    clocks.set("all", Duration.between(Instant.now(), PAST));
    String root = Files.createDirectory(RECORDED_AT).toString();
    try {
      Shell.run(
          clocks.environment("all"),
          Path.of(System.getProperty("java.home"), "bin", "java").toString(),
          "-XX:TieredStopAtLevel=1",
          "-cp",
          System.getProperty("java.class.path"),
          ClusterRecorder.class.getName());
      // The kernel has dated the files with the true clock.
      Shell.run(
          "tar",
          "--mtime=" + PAST.plus(Duration.ofHours(1)),
          "--owner=0",
          "--group=0",
          "--numeric-owner",
          "--sort=name",
          "-czf",
          archive.toString(),
          "-C",
          root,
          ".");
    } finally {
      Shell.run("rm", "-rf", root);
    }
  }

  public static void main(String[] arguments) throws IOException {
    try (KeptCluster cluster = new KeptCluster(RECORDED_AT)) {
      setUp(cluster);
      publish(cluster);
      useLaterFeatures(cluster);
      cluster.runAs(HOST, "disk create web:2 --region south --output ./vm.qcow2");
      Files.writeString(
          cluster.file("vm.passphrase"),
          cluster.runAs(HOST, "disk key ./vm.qcow2").required("passphrase").asText());
      // The rest is large, and only QEMU reads it.
      Shell.run("truncate", "--size=4096", cluster.file("vm.qcow2").toString());
      JsonNode backup = cluster.await(ADMINISTRATOR, "backup create");
      Files.copy(
          Path.of(backup.requiredAt("/machines/0/file").asText()), cluster.file("north.backup"));
      cluster.stop(Role.agent("south"), Role.agent("north"), Role.COORDINATOR, Role.KAFKA);
    }
  }

  private static void setUp(KeptCluster cluster) throws IOException {
    String init =
        "server init --host 127.0.0.1 --region north --dir ./north"
            + " --set authority.certificate-lifetime=30d --set coordinator.metrics-port=0"
            + " --set coordinator.port=%d --set broker.port=%d"
                .formatted(FreePortFinder.any(), FreePortFinder.any());
    Files.writeString(
        cluster.file("recovery.key"),
        cluster.runAs(ADMINISTRATOR, init + agentOptions()).required("recoveryKey").asText());
    cluster.start(Role.headOffice());
    cluster.joinBranch(agentOptions());
    cluster.launch(Role.agent("south"));
  }

  /** An agent on the loopback address announces no other address of this machine. */
  private static String agentOptions() throws IOException {
    return " --set agent.bind-host=127.0.0.1 --set agent.management-port=0"
        + " --set agent.block-port=%d --set agent.control-port=%d"
            .formatted(FreePortFinder.any(), FreePortFinder.any());
  }

  private static void publish(KeptCluster cluster) throws IOException {
    Path key = cluster.file("publisher");
    Shell.run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "test", "-f", key.toString());
    for (int version = 1; version <= 2; version++) {
      cluster.writeDisk(version);
      String disk = "./web-%d.raw".formatted(version);
      cluster.runAs(
          ADMINISTRATOR, "image import " + disk + " --name web --region north --sign ./publisher");
      Files.writeString(
          cluster.file("web-%d.digest".formatted(version)),
          cluster.runAs(HOST, "image digest " + disk).required("digest").asText());
      if (version == 1) {
        cluster.await(ADMINISTRATOR, "key create prod --region south");
        cluster.await(ADMINISTRATOR, "image replicate web --to south=prod --keep 5");
      }
      cluster.assertExports(HOST, version, "--region south --trust ./publisher.pub");
    }
    cluster.runAs(ADMINISTRATOR, "key rotate prod --region south");
    Files.delete(key);
  }

  /** Creates the kinds of record and file that release 0.1.0 did not have. */
  private static void useLaterFeatures(KeptCluster cluster) throws IOException {
    cluster.runAs(ADMINISTRATOR, "region set north --max-send-rate 20Mbit");
    cluster.runAs(ADMINISTRATOR, "account key-create administrator --kafka ./producer");
    // The sites remember a disabled key, and prove that after a restore.
    String stolen =
        cluster
            .runAs(ADMINISTRATOR, "account key-create administrator --allow pull")
            .required("accessKeyId")
            .asText();
    cluster.runAs(ADMINISTRATOR, "account key-disable administrator " + stolen);

    cluster.runAs(ADMINISTRATOR, "image import ./web-1.raw --name app --region north");
    cluster.runAs(ADMINISTRATOR, "image replicate app --to south");
    cluster.await(HOST, "image show app:1 --region south");
    cluster.runAs(ADMINISTRATOR, "image replicate app --pilot south");
    cluster.runAs(ADMINISTRATOR, "image import ./web-2.raw --name app --region north --wait");
  }
}
