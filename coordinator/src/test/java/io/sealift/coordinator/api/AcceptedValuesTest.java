package io.sealift.coordinator.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.api.ApiFixture.Reply;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.model.KeyReference;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Values that the documentation allows and that are easily refused. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class AcceptedValuesTest {
  private ApiFixture api;
  private RpcClient rpc;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    api = new ApiFixture(directory);
    rpc = new RpcClient(api);
    GoodRequests.seed(api.cluster);
    api.engine.decides(new DecidingEngine(api.replica));
  }

  @AfterAll
  void stop() {
    api.close();
  }

  @ParameterizedTest
  @CsvSource({
    "TagResources, Tag.1.Value, acs:web",
    "TagResources, Tag.1.Value, aliyun",
    "DescribeRegions, InstanceChargeType, PrePaid",
    "DescribeRegions, InstanceChargeType, PostPaid",
    "DescribeRegions, InstanceChargeType, SpotWithPriceLimit",
    "DescribeRegions, InstanceChargeType, SpotAsPriceGo",
    "DescribeRegions, AcceptLanguage, fr",
  })
  void aValueThatIsAllowedIsTaken(String action, String name, String value) throws Exception {
    Map<String, String> parameters = rpc.old(ApiFixture.ALICE_KEY, action);
    parameters.putAll(GoodRequests.of(action));
    parameters.put(name, value);

    Reply reply = rpc.get(RpcClient.signed(ApiFixture.ALICE_KEY, "GET", parameters));

    assertThat(reply.status()).as(reply.text()).isEqualTo(200);
  }

  @ParameterizedTest
  @CsvSource({
    "windows 11, windows",
    "Microsoft Windows Server 2022, windows",
    "win11, windows",
    "w2k8, windows",
    "Wind River Linux, linux",
    "darwin, linux",
    "Darwin 23, linux"
  })
  void thePlatformGivesTheTypeOfSystem(String platform, String type) throws Exception {
    Reply made =
        rpc.getSigned(
            "CreateImage", "RegionId", "east", "SnapshotId", "s-alone", "Platform", platform);

    Reply shown =
        rpc.getSigned(
            "DescribeImages", "RegionId", "east", "ImageId", made.json().path("ImageId").asText());

    assertThat(shown.json().at("/Images/Image/0/OSType").asText()).isEqualTo(type);
  }

  @Test
  void secureBootIsShownAsTheObjectThatClientsExpect() throws Exception {
    Reply made =
        rpc.getSigned(
            "CreateImage",
            "RegionId",
            "east",
            "SnapshotId",
            "s-alone",
            "SecureBootOptions.SecureBootSupport",
            "supported");

    Reply shown =
        rpc.getSigned(
            "DescribeImages", "RegionId", "east", "ImageId", made.json().path("ImageId").asText());

    assertThat(shown.json().at("/Images/Image/0/SecureBootOptions/SecureBootSupport").asText())
        .isEqualTo("supported");
  }

  @Test
  void disksAreOrderedByDeviceAndArmBootsWithUefi() throws Exception {
    Map<String, String> parameters = rpc.old(ApiFixture.ALICE_KEY, "CreateImage");
    parameters.putAll(Map.of("RegionId", "east", "Architecture", "arm64"));
    int number = 0;
    for (String letter : List.of("d", "a", "c", "b")) {
      api.cluster.put(
          api.cluster.snapshot(
              "s-disk" + letter,
              FakeJournal.ALICE,
              KeyReference.DEFAULT,
              Snapshot.Status.AVAILABLE));
      number++;
      parameters.put("DiskDeviceMapping." + number + ".SnapshotId", "s-disk" + letter);
      if (!letter.equals("c")) {
        parameters.put("DiskDeviceMapping." + number + ".Device", "/dev/xvd" + letter);
      }
    }

    Reply made = rpc.get(RpcClient.signed(ApiFixture.ALICE_KEY, "GET", parameters));

    assertThat(made.status()).as(made.text()).isEqualTo(200);
    Reply shown =
        rpc.getSigned(
            "DescribeImages", "RegionId", "east", "ImageId", made.json().path("ImageId").asText());
    assertThat(shown.json().findValuesAsText("SnapshotId"))
        .containsExactly("s-diska", "s-diskb", "s-diskc", "s-diskd");
    assertThat(shown.json().findValuesAsText("BootMode")).containsExactly("UEFI");
  }
}
