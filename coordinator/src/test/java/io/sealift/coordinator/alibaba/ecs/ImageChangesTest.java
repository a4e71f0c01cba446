package io.sealift.coordinator.alibaba.ecs;

import static io.sealift.coordinator.api.FakeJournal.ALICE;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.coordinator.api.ApiFixture;
import io.sealift.coordinator.api.ApiFixture.Reply;
import io.sealift.coordinator.api.DecidingEngine;
import io.sealift.coordinator.api.GoodRequests;
import io.sealift.coordinator.api.RpcClient;
import io.sealift.model.KeyReference;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.signature.AccessKey;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tags and shares of an image, and lists that are found by them; decided by the real rules. */
final class ImageChangesTest {
  private static final String SHARE = "/v1/images/m-1/share";
  private static final String TAGS = "/v1/images/m-1/tags";

  private ApiFixture api;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    api = new ApiFixture(directory);
    GoodRequests.seed(api.cluster);
    api.engine.decides(new DecidingEngine(api.replica));
  }

  @AfterEach
  void stop() {
    api.close();
  }

  private JsonNode image() throws Exception {
    return api.get("/v1/images/m-1").json();
  }

  private List<String> found(String query) throws Exception {
    List<String> ids = new ArrayList<>();
    api.get("/v1/images?order=name&" + query)
        .json()
        .path("images")
        .forEach(image -> ids.add(image.path("imageId").asText()));
    return ids;
  }

  @Test
  void theBeginningOfADigestFindsItsImage() throws Exception {
    String digest = image().path("digest").asText();

    assertThat(found("search=" + digest.substring(0, 16))).containsExactly("m-1");
    assertThat(found("search=" + digest.substring(4, 16))).isEmpty();
  }

  @Test
  void tagsAreGivenInPlaceOfAllOthers() throws Exception {
    Reply reply = api.post(TAGS, "{\"tags\":{\"env\":\"prod\",\"empty\":\"\"}}");

    assertThat(reply.status()).as(reply.text()).isEqualTo(200);
    assertThat(image().path("tags"))
        .isEqualTo(StrictJson.mapper().readTree("{\"env\":\"prod\",\"empty\":\"\"}"));
    assertThat(image().path("ecsName").asText()).isEqualTo("web");
  }

  @Test
  void whoeverItIsSharedWithSeesTheImageButNotWithWhomElse() throws Exception {
    assertThat(api.get(ApiFixture.BOB_KEY, "/v1/images/m-1").status()).isEqualTo(404);

    Reply reply = api.post(SHARE, "{\"addAccounts\":[\"bob\"]}");

    assertThat(reply.status()).as(reply.text()).isEqualTo(200);
    assertThat(image().path("sharedWith").toString()).isEqualTo("[\"bob\"]");
    JsonNode seen = api.get(ApiFixture.BOB_KEY, "/v1/images/m-1").json();
    assertThat(seen.path("owner").asText()).isEqualTo(ALICE.value());
    assertThat(seen.path("sharedWith")).isEmpty();
    for (String query : List.of("owner=others", "owner=others&region=east")) {
      JsonNode list = api.get(ApiFixture.BOB_KEY, "/v1/images?" + query).json();
      assertThat(list.path("images").path(0).path("imageId").asText()).isEqualTo("m-1");
      assertThat(list.path("total").asInt()).isEqualTo(1);
    }
    assertThat(api.get(ApiFixture.BOB_KEY, "/v1/images").json().path("images")).isEmpty();
    assertThat(api.send(ApiFixture.BOB_KEY, "POST", TAGS, "{\"tags\":{}}").status()).isEqualTo(404);

    api.post(SHARE, "{\"removeAccounts\":[\"bob\"]}");

    assertThat(api.send(ApiFixture.BOB_KEY, "POST", "/v1/images/m-1/download", "").status())
        .isEqualTo(404);

    assertThat(image().path("sharedWith")).isEmpty();
    assertThat(api.get(ApiFixture.BOB_KEY, "/v1/images/m-1").status()).isEqualTo(404);
  }

  @Test
  void theOwnersNotesAreNeitherShownNorFoundByOthers() throws Exception {
    api.post(SHARE, "{\"addAccounts\":[\"bob\"]}");
    api.post(TAGS, "{\"tags\":{\"customer\":\"initech\"}}");

    JsonNode own = image();
    JsonNode seen = api.get(ApiFixture.BOB_KEY, "/v1/images/m-1").json();

    assertThat(own.path("tags").toString()).contains("initech");
    assertThat(own.has("jobId") && own.has("origin")).isTrue();
    assertThat(seen.path("name")).isEqualTo(own.path("name"));
    assertThat(seen.path("tags")).isEmpty();
    assertThat(seen.fieldNames())
        .toIterable()
        .doesNotContain(
            "jobId", "sourceImageId", "sourceRegion", "origin", "keyId", "resourceGroup");
    assertThat(found("search=initech")).containsExactly("m-1");
    JsonNode others = api.get(ApiFixture.BOB_KEY, "/v1/images?owner=others&search=initech").json();
    assertThat(others.path("total").asInt()).isZero();
  }

  @Test
  void theEcsInterfaceHidesTheOwnersNotesToo() throws Exception {
    api.post(SHARE, "{\"addAccounts\":[\"bob\"]}");
    api.post(TAGS, "{\"tags\":{\"customer\":\"initech\"}}");

    assertThat(described(ApiFixture.ALICE_KEY)).contains("initech");
    assertThat(described(ApiFixture.BOB_KEY)).contains("m-1").doesNotContain("initech");
    assertThat(described(ApiFixture.BOB_KEY, "Tag.1.Key", "customer")).doesNotContain("m-1");
  }

  private String described(AccessKey key, String... more) throws Exception {
    RpcClient rpc = new RpcClient(api);
    Map<String, String> parameters = rpc.old(key, "DescribeImages", more);
    parameters.put("RegionId", "east");
    return rpc.get(RpcClient.signed(key, "GET", parameters)).text();
  }

  @ParameterizedTest
  @CsvSource({
    "{}, 400, addAccounts: name an account",
    "'{\"addAccounts\":[\"nobody\"]}', 404, addAccounts: there is no account nobody",
    "'{\"addAccounts\":[\"alice\"]}', 400, addAccounts: an image cannot be shared with its own",
    "'{\"removeAccounts\":[\"a\",\"a\",\"a\",\"a\",\"a\",\"a\",\"a\",\"a\",\"a\",\"a\",\"a\"]}',"
        + " 400, removeAccounts: at most 10"
  })
  void whatIsNoShareIsRefused(String body, int status, String message) throws Exception {
    Reply reply = api.post(SHARE, body);

    assertThat(reply.status()).isEqualTo(status);
    assertThat(reply.message()).startsWith(message);
    assertThat(image().path("sharedWith")).isEmpty();
  }

  @Test
  void anImageUnderTheServiceKeyIsNotShared() throws Exception {
    api.cluster.image("s", ALICE, ImageStatus.AVAILABLE, KeyReference.SERVICE, "sealed");

    Reply reply = api.post("/v1/images/m-s/share", "{\"addAccounts\":[\"bob\"]}");

    assertThat(reply.status()).isEqualTo(403);
    assertThat(reply.message()).contains("service key").doesNotContain("\n");
  }

  @Test
  void copiesAreFoundByTheirSourceAndSealedOnesByTheirKey() throws Exception {
    api.cluster.image("s", ALICE, ImageStatus.AVAILABLE, KeyReference.SERVICE, "sealed");

    assertThat(found("sourceImageId=m-source")).containsExactly("m-runs");
    assertThat(found("sourceImageId=m-1")).isEmpty();
    assertThat(found("keyId=alias/acs/ecs")).containsExactly("m-s");
    assertThat(found("keyId=key-1")).isEmpty();
    assertThat(found("owner=self&region=east")).contains("m-1", "m-s");
    assertThat(api.get("/v1/images?owner=bob").message())
        .isEqualTo("owner: must be one of self, others");
  }

  @ParameterizedTest
  @CsvSource({
    "{}, 400, tags",
    "'{\"tags\":{\"acs:x\":\"y\"}}', 400, tags key",
    "'{\"tags\":{\"\":\"y\"}}', 400, tags key",
    "'{\"tags\":{\"x\":\"http://y\"}}', 400, tags value",
    "'{\"tags\":{\"x\":\"\\u009b31m\"}}', 400, tags value"
  })
  void whatIsNoTagIsRefusedByName(String body, int status, String field) throws Exception {
    Reply reply = api.post(TAGS, body);

    assertThat(reply.status()).isEqualTo(status);
    assertThat(reply.message()).startsWith(field);
    assertThat(image().path("tags").path("k").asText()).isEqualTo("v");
  }
}
