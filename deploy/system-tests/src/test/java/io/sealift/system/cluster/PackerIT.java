package io.sealift.system.cluster;

import static io.sealift.system.cluster.TestCluster.NORTH;
import static io.sealift.system.cluster.TestCluster.SOUTH;
import static io.sealift.system.cluster.TestCluster.WEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.agent.testing.InstalledProgram;
import io.sealift.client.ClientSettings;
import io.sealift.system.process.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the example for Packer in {@code docs/clients.md} against a cluster with HTTPS. */
class PackerIT {
  private static final Path PAGE = Path.of("../../docs/clients.md");

  @Test
  void theExampleCopiesAndSharesWhileACopyStillRuns(@TempDir Path work) throws Exception {
    assumeBuilder("alicloud-ecs", work);
    Path disk = new TestDisk(37, 1, 2).write(work.resolve("disk.raw"));
    SecuredKafka kafka = new SecuredKafka(work.resolve("secured"), "north,south,west");
    try (TestCluster cluster = TestCluster.startOn(kafka, work.resolve("cluster"))) {
      ClusterClient rest = cluster.client();
      GoSdkClient client = GoSdkClient.of(cluster.client(), NORTH);
      String source = rest.importImage(NORTH, "source", disk);
      rest.createAccount("partner", "VIEWER");
      cluster.stopAgent(SOUTH, 1); // So the copies to this region wait.
      Files.copy(kafka.authorities().orElseThrow(), work.resolve("ca.pem"));
      String encrypted = block("source \"alicloud-ecs\"").replace("m-5b3f8a0c2d1e4f60", source);
      String shared =
          encrypted
              .replace("web", "shared")
              .replaceAll("image_encrypted .*", "image_share_account = [\"partner\"]");

      // Directly at the coordinator, Packer gets as far as the first request for its instance.
      assertThat(build(work, client, cluster.endpoint().toString(), encrypted))
          .contains("Found image ID: " + source);
      try (InstanceStandIn standIn =
          new InstanceStandIn(client, client.systemDisk(NORTH, source))) {
        assertThat(build(work, client, standIn.address(), encrypted)).endsWith("exit code 0\n");
        assertThat(build(work, client, standIn.address(), shared)).endsWith("exit code 0\n");
      }

      cluster.startAgent(SOUTH, 1);
      for (String region : List.of(SOUTH, WEST)) {
        for (String name : List.of("web", "shared")) {
          JsonNode copy = awaitAvailable(client, region, name + "_" + region);
          String id = copy.path("ImageId").asText();
          boolean isShared = name.equals("shared");
          assertThat(copy.at("/Tags/Tag/0/TagValue").asText()).isEqualTo(name);
          assertThat(copy.at("/DiskDeviceMappings/DiskDeviceMapping/0/Encrypted").asBoolean())
              .isEqualTo(!isShared);
          assertThat(rest.get("/v1/images/" + id).path("sharedWith")).hasSize(isShared ? 1 : 0);
          assertThat(Files.mismatch(disk, rest.exportImage(id, region, work.resolve(id + ".raw"))))
              .isEqualTo(-1);
        }
      }
    }
  }

  /** Skips the test unless Packer has this builder. Newer versions need a plugin for it. */
  static void assumeBuilder(String builder, Path work) throws IOException {
    Path probe = Files.createDirectories(work.resolve("probe")).resolve("a.pkr.hcl");
    Files.writeString(
        probe, "source \"%s\" \"a\" {}\nbuild { sources = [\"%1$s.a\"] }\n".formatted(builder));
    String isUnknown =
        "CHECKPOINT_DISABLE=1 packer validate \"$0\" 2>&1 | grep -q 'Unknown source'";
    assumeTrue(
        InstalledProgram.find("packer").isPresent()
            && Shell.exitCode("sh", "-c", isUnknown, probe.toString()) != 0,
        "Packer with the builder %s is not installed".formatted(builder));
  }

  private static JsonNode awaitAvailable(GoSdkClient client, String region, String name) {
    return Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .until(
            () ->
                client
                    .call("DescribeImages", "RegionId", region, "ImageName", name)
                    .at("/Images/Image/0"),
            image -> image.path("Status").asText().equals("Available"));
  }

  private static String block(String start) throws IOException {
    return Stream.of(Files.readString(PAGE).split("```\\w*\n"))
        .filter(block -> block.startsWith(start))
        .findFirst()
        .orElseThrow();
  }

  /** Returns Packer's output and its exit code. */
  private static String build(Path work, GoSdkClient client, String proxy, String template)
      throws IOException {
    Files.writeString(work.resolve("web.pkr.hcl"), template);
    String variables = block("export ALICLOUD").replace("https://coordinator.example:8080", proxy);
    Shell.run(
        Map.of(
            ClientSettings.ACCESS_KEY_ID,
            client.keyId(),
            ClientSettings.ACCESS_KEY_SECRET,
            client.secret(),
            "CHECKPOINT_DISABLE",
            "1"), // No search for new versions.
        "bash",
        "-c",
        "cd \"$0\"; exec >log 2>&1\n"
            + variables
            + "timeout 120 packer build web.pkr.hcl; echo exit code $?",
        work.toString());
    return Files.readString(work.resolve("log"));
  }
}
