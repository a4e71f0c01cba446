package io.sealift.coordinator.alibaba.ros;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.account.LegacySignaturePolicy;
import io.sealift.coordinator.api.ApiFixture;
import io.sealift.coordinator.api.ApiFixture.Reply;
import io.sealift.coordinator.api.ApiSettings;
import io.sealift.coordinator.api.FakeJournal;
import io.sealift.coordinator.api.RpcClient;
import io.sealift.coordinator.command.RosStackCommand.CreateStack;
import io.sealift.coordinator.command.RosStackCommand.OnFailure;
import io.sealift.coordinator.command.RosStackCommand.StackRequest;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.RosStack;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.CopyJobId;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.CopyTargetRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Stacks on the wire: what reaches the engine, and what is refused before. */
final class StackRequestsTest {
  private static final Map<String, String> PARAMETERS =
      Map.of(
          "ImageId",
          "m-1",
          "DestinationImageName",
          "copy",
          "Destinations",
          "[{\"DestinationRegionId\":\"west\",\"Encrypted\":\"True\",\"KMSKeyId\":\"key-1\"}]",
          "ResourceGroupId",
          "Null",
          "Tag",
          "[{\"Key\":\"a\",\"Value\":\"b\"}]");

  private static final String COPIES =
      "{\"Resources\":{\"C\":{\"Type\":\"ALIYUN::ECS::CopyImage\"}}}";

  private ApiFixture api;
  private RpcClient rpc;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    api = new ApiFixture(directory);
    rpc = new RpcClient(api);
  }

  @AfterEach
  void stop() {
    api.close();
  }

  @Test
  void aStackIsReadOffTheTemplatesParameters() throws Exception {
    AtomicReference<StackRequest> taken = new AtomicReference<>();
    api.engine.decides((account, command) -> {
      taken.set(((CreateStack) command).request());
      return new CommandOutcome("c", Optional.of("stack-1"), Optional.empty(), api.now);
    });

    Reply reply =
        rpc.ros(
            "CreateStack",
            "RegionId",
            "east",
            "StackName",
            "everywhere",
            "TemplateBody",
            COPIES,
            "ClientToken",
            "token-1",
            "Tags.1.Key",
            "team",
            "Tags.1.Value",
            "web",
            "ResourceGroupId",
            "rg-1",
            "DisableRollback",
            "true",
            "Parallelism",
            "1",
            "Parameters.1.ParameterKey",
            "ImageId",
            "Parameters.1.ParameterValue",
            "m-1",
            "Parameters.2.ParameterKey",
            "DestinationImageName",
            "Parameters.2.ParameterValue",
            "copy",
            "Parameters.3.ParameterKey",
            "Destinations",
            "Parameters.3.ParameterValue",
            "[{\"DestinationRegionId\":\"west\",\"Encrypted\":\"True\",\"KMSKeyId\":\"key-1\"}]",
            "Parameters.4.ParameterKey",
            "ResourceGroupId",
            "Parameters.4.ParameterValue",
            "Null",
            "Parameters.5.ParameterKey",
            "Tag",
            "Parameters.5.ParameterValue",
            "[{\"Key\":\"a\",\"Value\":\"b\"}]");

    assertThat(reply.json().path("StackId").asText()).isEqualTo("stack-1");
    assertThat(taken.get()).isEqualTo(everywhere());
  }

  private static StackRequest everywhere() {
    return new StackRequest(
        "everywhere",
        new CopyRequest(
            "token-1",
            "east",
            Optional.of("m-1"),
            Optional.empty(),
            List.of(
                new CopyTargetRequest(
                    "west",
                    Optional.of(true),
                    Optional.of("key-1"),
                    Optional.of("copy"),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.of(Map.of("a", "b")),
                    Optional.empty(),
                    Optional.empty())),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty()),
        Map.of("team", "web"),
        Optional.of("rg-1"),
        Optional.empty(),
        OnFailure.KEEP,
        PARAMETERS,
        Optional.of(COPIES));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "TemplateId|other|404|TemplateNotFound",
        "TemplateBody|{}|400|StackValidationFailed",
        "TemplateBody|ALIYUN::ECS::CopyImage ALIYUN::ECS::Instance|400|StackValidationFailed",
        "TemplateURL|http://x|400|UnsupportedParameter",
        "Parameters.1.ParameterKey|Region|400|UnknownUserParameter",
        "Destinations|west|400|StackValidationFailed",
        "Destinations|{}|400|StackValidationFailed",
        "Destinations|[{\"Region\":\"west\"}]|400|StackValidationFailed",
        "Destinations|[{\"DestinationRegionId\":\"west\",\"Encrypted\":\"maybe\"}]|400|StackValidationFailed",
        "Tag|[1]|400|StackValidationFailed",
        "ImageId||400|UserParameterMissing",
      })
  void aStackIsRefusedWithAReason(String name, String value, int status, String code)
      throws Exception {
    Map<String, String> template = new LinkedHashMap<>();
    template.put("ImageId", "m-1");
    template.put("DestinationImageName", "copy");
    template.put("Destinations", "[{\"DestinationRegionId\":\"west\"}]");
    Map<String, String> given = new LinkedHashMap<>();
    given.put("RegionId", "east");
    given.put("StackName", "everywhere");
    if (!name.startsWith("Template")) {
      given.put("TemplateId", "copy-images");
    }
    if (name.contains("Template") || name.contains(".")) {
      given.put(name, value);
    } else {
      template.put(name, value == null ? "" : value);
    }
    int number = 1;
    for (Map.Entry<String, String> parameter : template.entrySet()) {
      number++;
      given.put("Parameters." + number + ".ParameterKey", parameter.getKey());
      given.put("Parameters." + number + ".ParameterValue", parameter.getValue());
    }
    List<String> parameters = new ArrayList<>();
    given.forEach((key, text) -> {
      parameters.add(key);
      parameters.add(text);
    });

    RpcClient.assertRefused(
        rpc.ros("CreateStack", parameters.toArray(new String[0])), status, code);
  }

  @Test
  void aStackShowsItsJobAndNobodyElses() throws Exception {
    api.cluster.job(
        "j-1",
        FakeJournal.ALICE,
        JobKind.COPY,
        JobState.RUNNING,
        new TargetState.Creating(api.now));
    api.cluster.put(
        new RosStack(
            "stack-1",
            FakeJournal.ALICE,
            FakeJournal.EAST,
            "everywhere",
            new CopyJobId("j-1"),
            Map.of("team", "web"),
            Optional.empty(),
            Optional.of(60),
            Optional.empty(),
            api.now,
            Map.of(),
            Optional.empty(),
            Optional.empty()));

    Reply shown = rpc.ros("GetStack", "RegionId", "east", "StackId", "stack-1");
    assertThat(shown.json().path("Status").asText()).isEqualTo("CREATE_IN_PROGRESS");
    assertThat(shown.json().path("StackName").asText()).isEqualTo("everywhere");
    assertThat(shown.json().path("TimeoutInMinutes").asInt()).isEqualTo(60);
    Reply listed = rpc.ros("ListStacks", "RegionId", "east", "Status.1", "CREATE_IN_PROGRESS");
    assertThat(listed.json().path("Stacks")).hasSize(1);
    assertThat(rpc.ros("ListStacks", "RegionId", "west").json().path("Stacks")).isEmpty();
    assertThat(
            rpc.ros("ListStackResources", "RegionId", "east", "StackId", "stack-1")
                .json()
                .path("Resources")
                .path(0)
                .path("ResourceType")
                .asText())
        .isEqualTo("ALIYUN::ECS::CopyImage");
    RpcClient.assertRefused(
        rpc.ros("GetStack", "RegionId", "west", "StackId", "stack-1"), 404, "StackNotFound");
  }

  @Test
  void theOlderSignatureCanBeSwitchedOff(@TempDir Path directory) throws Exception {
    try (ApiFixture strict =
        new ApiFixture(
            directory,
            ApiSettings.listeningOn("127.0.0.1", 0)
                .withOldSignature(LegacySignaturePolicy.REFUSED)
                .withKmsRegion(Optional.empty()))) {
      RpcClient client = new RpcClient(strict);

      RpcClient.assertRefused(client.getSigned("DescribeRegions"), 400, "IncompleteSignature");
      assertThat(client.postSigned(ApiFixture.ALICE_KEY, "DescribeRegions", "").status())
          .isEqualTo(200);
    }
  }
}
