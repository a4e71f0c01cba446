package io.sealift.coordinator.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.api.ApiFixture.Reply;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A request with a request token does not wait for the coordinators to compare nonces: repeating it
 * creates no second job.
 */
final class RequestTokenTest {
  private ApiFixture api;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    api = new ApiFixture(directory);
    GoodRequests.seed(api.cluster);
    api.engine.decides((account, command) -> FakeEngine.accepted("j-runs"));
    api.nonceLog.silent(true);
  }

  @AfterEach
  void stop() {
    api.close();
  }

  @Test
  void aCopyOverRest() throws Exception {
    String copy = "\"region\":\"east\",\"imageId\":\"m-1\",\"targets\":[{\"region\":\"west\"}]}";

    assertThat(api.post("/v1/jobs", "{\"requestToken\":\"t-1\"," + copy).status()).isEqualTo(202);
    assertThat(api.engine.sent()).hasSize(1);
  }

  private Reply copyImage(Map<String, String> more) throws Exception {
    RpcClient rpc = new RpcClient(api);
    Map<String, String> parameters = rpc.old(ApiFixture.ALICE_KEY, "CopyImage");
    parameters.putAll(GoodRequests.of("CopyImage"));
    parameters.putAll(more);
    String query = RpcClient.encoded(RpcClient.signed(ApiFixture.ALICE_KEY, "GET", parameters));
    return api.sendRaw("GET", "/?" + query, new byte[0], Map.of());
  }

  @Test
  void anAction() throws Exception {
    assertThat(copyImage(Map.of()).status()).isEqualTo(503);
    assertThat(api.engine.sent()).isEmpty();

    assertThat(copyImage(Map.of("ClientToken", "t-2")).status()).isEqualTo(200);
    assertThat(api.engine.sent()).hasSize(1);
  }

  /** It could undo a later update. */
  @Test
  void anUpdateOfAStackWaitsWithAToken() throws Exception {
    Reply reply =
        new RpcClient(api)
            .ros(
                "UpdateStack",
                "RegionId",
                "east",
                "StackId",
                "stack-1",
                "TemplateId",
                "copy-images",
                "ClientToken",
                "t-3");

    assertThat(reply.status()).isEqualTo(503);
    assertThat(api.engine.sent()).isEmpty();
  }

  @Test
  void aChangeThatWaitsForItsNonceIsThenHandledByAWorker() throws Exception {
    api.nonceLog.silent(false);

    var _ = api.post("/v1/keys", "{\"region\":\"east\"}");

    assertThat(api.engine.sent())
        .singleElement()
        .matches(sent -> sent.thread().startsWith("api-worker-"));
  }
}
