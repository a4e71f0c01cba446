package io.sealift.system.cluster;

import static io.sealift.system.cluster.TestCluster.NORTH;
import static io.sealift.system.cluster.TestCluster.SOUTH;
import static io.sealift.system.cluster.TestCluster.WEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.aliyun.ecs20140526.models.DescribeImagesResponseBody.DescribeImagesResponseBodyImagesImage;
import io.sealift.agent.testing.InstalledProgram;
import io.sealift.system.process.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A build with Packer's {@code alicloud-ecs}. Packer contains this builder up to version 1.9. Later
 * versions download it as a plugin.
 */
class PackerIT {
  private static final Path TEMPLATE = Path.of("src/test/resources/packer/web.pkr.hcl");

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBuildSucceedsWhileACopyStillRuns(boolean shared, @TempDir Path work) throws Exception {
    assumeTrue(hasBuilder(), "Packer with the builder alicloud-ecs is not installed");
    Path disk = new TestDisk(37, 1, 2).write(work.resolve("disk.raw"));
    try (TestCluster cluster = TestCluster.start(work.resolve("cluster"))) {
      ClusterClient rest = cluster.client();
      EcsClients clients = EcsClients.of(cluster);
      String source = rest.importImage(NORTH, "source", disk);
      rest.createAccount("partner", "VIEWER");
      cluster.stopAgent(SOUTH, 1); // So the copy to this region waits.

      String diskId = GoSdkClient.of(clients, NORTH).systemDisk(NORTH, source);
      try (InstanceStandIn standIn = new InstanceStandIn(cluster.endpoint(), diskId)) {
        build(standIn, clients, source, shared);
      }

      EcsUser user = new EcsUser(clients.ecs(), source);
      String south = rest.images(SOUTH).get(0);
      assertThat(user.find(SOUTH, south).get(0).getStatus()).isIn("Waiting", "Creating");
      cluster.startAgent(SOUTH, 1);
      for (String region : List.of(SOUTH, WEST)) {
        String id = rest.images(region).get(0);
        DescribeImagesResponseBodyImagesImage copy = user.awaitAvailable(region, id);
        assertThat(copy.getImageName()).isEqualTo("web_" + region);
        assertThat(copy.getTags().getTag().get(0).getTagValue()).isEqualTo("web");
        assertThat(user.snapshot(region, EcsUser.systemSnapshot(copy)).getEncrypted())
            .isEqualTo(!shared);
        assertThat(rest.get("/v1/images/" + id).path("sharedWith")).hasSize(shared ? 1 : 0);
        Path exported = rest.exportImage(id, region, work.resolve(region + ".raw"));
        assertThat(Files.mismatch(disk, exported)).isEqualTo(-1);
      }
    }
  }

  static boolean hasBuilder() {
    return InstalledProgram.find("packer").isPresent()
        && Shell.exitCode("sh", "-c", "packer version | grep -q 'v1\\.[0-9]\\.'") == 0;
  }

  private static void build(
      InstanceStandIn standIn, EcsClients clients, String source, boolean shared) {
    Map<String, String> environment =
        Map.of(
            "ALICLOUD_ACCESS_KEY", clients.accessKeyId(),
            "ALICLOUD_SECRET_KEY", clients.secret(),
            "HTTP_PROXY", standIn.address(),
            "CHECKPOINT_DISABLE", "1"); // No search for new versions.
    String image = "-var=source_image=" + source;
    Shell.run(
        environment,
        "timeout",
        "120",
        "packer",
        "build",
        image,
        "-var=shared=" + shared,
        TEMPLATE.toString());
  }
}
