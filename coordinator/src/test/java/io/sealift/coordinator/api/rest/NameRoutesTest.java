package io.sealift.coordinator.api.rest;

import static io.sealift.coordinator.api.FakeJournal.ALICE;
import static io.sealift.coordinator.api.FakeJournal.BOB;
import static io.sealift.coordinator.api.FakeJournal.EAST;
import static io.sealift.coordinator.api.FakeJournal.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.coordinator.api.ApiFixture;
import io.sealift.coordinator.api.ApiFixture.Reply;
import io.sealift.coordinator.api.DecidingEngine;
import io.sealift.coordinator.api.FakeJournal;
import io.sealift.coordinator.api.RpcClient;
import io.sealift.coordinator.api.WithApi;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.security.signature.AccessKey;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** ImageNameLookup, versions and names over REST and ECS; decided by the real rules. */
final class NameRoutesTest extends WithApi {
  private static final Map<String, String> TAGS = Map.of("note", "initech");
  private DecidingEngine engine;

  /** The east has web:1 to web:3, and the west has web:1 and web:2. */
  @BeforeEach
  void seed() {
    IntStream.rangeClosed(1, 3).forEach(number -> image(ALICE, "web", number, EAST));
    IntStream.rangeClosed(1, 2).forEach(number -> image(ALICE, "web", number, WEST));
    image(ALICE, "db", 1, EAST);
    engine = new DecidingEngine(api.replica);
    api.engine.decides(engine);
  }

  /** The id is like m-aliceweb1east. */
  private void image(AccountId owner, String name, int number, RegionId region) {
    String id = owner.value() + name + number + region;
    api.cluster.put(
        api.cluster.snapshot("s-" + id, owner, KeyReference.DEFAULT, Snapshot.Status.AVAILABLE));
    api.cluster.put(
        new Image(
            new ImageId("m-" + id),
            region,
            owner,
            new Image.Attributes(name, Optional.empty(), Optional.empty(), TAGS),
            ImageStatus.AVAILABLE,
            KeyReference.DEFAULT,
            List.of(new SnapshotId("s-" + id)),
            new CopyJobId("j-" + id),
            Optional.empty(),
            FakeJournal.NOW,
            new ImageNameId(owner, name).version(number)));
  }

  private Reply post(String path, String singleQuoted) throws Exception {
    return api.post("/v1/" + path, singleQuoted.replace('\'', '"'));
  }

  private static JsonNode ok(Reply reply) {
    assertThat(reply.status()).as(reply.text()).isEqualTo(200);
    return reply.json();
  }

  private String meant(AccessKey key, String query) throws Exception {
    return ok(api.get(key, "/v1/lookup?" + query)).at("/image/imageId").asText();
  }

  private JsonNode web() throws Exception {
    return ok(api.get("/v1/names?name=web")).at("/names/0");
  }

  private void shareWithBob(String imageId) throws Exception {
    ok(post("images/" + imageId + "/share", "{'addAccounts':['bob']}"));
  }

  @Test
  void namesAreListedInOrderWithTheirNewestVersionsFirst() throws Exception {
    JsonNode all = ok(api.get("/v1/names"));
    JsonNode page = ok(api.get("/v1/names?offset=1&limit=1&versions=1"));

    assertThat(all.findValuesAsText("name")).containsExactly("db", "web");
    assertThat(web().findValuesAsText("version")).containsExactly("3", "2", "1");
    assertThat(web().at("/versions/1").findValuesAsText("region")).containsExactly("east", "west");
    assertThat(page.path("total").asInt()).isEqualTo(2);
    assertThat(page.findValuesAsText("version")).as("west is behind").containsExactly("3", "2");
    assertThat(page.at("/names/0/versionCount").asInt()).isEqualTo(3);
    assertThat(ok(api.get("/v1/names?search=m-alicedb")).findValuesAsText("name"))
        .containsExactly("db");
    assertThat(ok(api.get("/v1/names?search=web:3")).path("total").asInt()).isOne();
  }

  @ParameterizedTest
  @CsvSource({
    "image=web, m-aliceweb3east",
    "image=web:latest, m-aliceweb3east",
    "image=alice/web:1&region=west, m-aliceweb1west",
    "image=m-aliceweb2west, m-aliceweb2west"
  })
  void aReferenceMeansOneImage(String query, String imageId) throws Exception {
    assertThat(meant(ApiFixture.ALICE_KEY, query)).isEqualTo(imageId);
  }

  @Test
  void aRegionThatLacksTheLatestSaysSo() throws Exception {
    JsonNode found = ok(api.get("/v1/lookup?image=web&region=west"));

    assertThat(found.at("/image/version").asInt()).isEqualTo(2);
    assertThat(found.path("copies")).hasSize(2);
    assertThat(found.path("notice").asText()).contains("behind", "web:3");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "lookup|400|image: must be given",
        "lookup?image=web:9|404|web:3, web:2, web:1",
        "lookup?image=web:99999999999|404|no such version",
        "lookup?image=web:3&region=west|404|it is in: east",
        "lookup?image=web&region=moon|404|region: ",
        "lookup?image=a/b/c|404|imageId: ",
        "lookup?image=|404|imageId: ",
        "names?versions=0|400|versions: "
      })
  void aBadQuestionGetsOneLine(String target, int status, String message) throws Exception {
    Reply reply = api.get("/v1/" + target);

    assertThat(reply.status()).as(reply.text()).isEqualTo(status);
    assertThat(reply.message()).contains(message).doesNotContain("\n");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "names/replicate|{}|400|name: is missing",
        "names/replicate|{'name':'none','allRegions':true}|404|none",
        "names/replicate|{'name':'web','allRegions':true,'keep':0}|400|keep: ",
        "names/replicate|{'name':'web','allRegions':true,'graceSeconds':-1}|400|graceSeconds: ",
        "names/replicate|{'name':'web','targets':[{'region':'moon'}]}|404|moon",
        "names/replicate|{'name':'web','targets':[{'region':'west','keyId':'none'}]}|404|keyId:"
            + " ",
        "names/replicate|{'name':'web','allRegions':true,'transfer':'x'}|400|transfer: ",
        "names/stop|{'name':''}|404|imageId: ",
        "versions/rollback|{'image':'db'}|409|earlier",
        "versions/withdraw|{'image':'web'}|400|name the version",
        "versions/release|{'image':'web:0'}|404|no such version",
        "versions/pin|{'image':'web:9'}|404|web:3, web:2, web:1",
        "versions/unpin|{'image':7}|400|image: must be text",
        "versions/delete|{'image':'web'}|400|--all-versions",
        "versions/delete|{'image':'web:1','allVersions':true}|400|allVersions: ",
        "versions/delete|{'image':'web:3','region':'west'}|404|does not have web:3"
      })
  void aBadChangeGetsOneLineAndChangesNothing(String path, String body, int status, String message)
      throws Exception {
    Reply reply = post(path, body);

    assertThat(reply.status()).as(reply.text()).isEqualTo(status);
    assertThat(reply.message()).contains(message).doesNotContain("\n");
    assertThat(engine.takeBack()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"\\u0000", "web\\u001b[2J", "web\\n:1", "\\u202e/web", "/", "alice/", ":1"})
  void aHostileReferenceIsNotFoundAndNotQuotedAsItIs(String text) throws Exception {
    for (Reply reply :
        List.of(
            post("versions/delete", "{'image':'%s'}".formatted(text)),
            post("names/replicate", "{'name':'%s','allRegions':true}".formatted(text)))) {
      assertThat(reply.status()).as(reply.text()).isIn(400, 404);
      assertThat(reply.message()).doesNotContainPattern("[\\p{Cc}\\p{Cf}]");
    }
  }

  @Test
  void aDryRunOfARuleNamesItsCopiesAndDeletionsAndChangesNothing() throws Exception {
    JsonNode plan =
        ok(post("names/replicate", "{'name':'web','allRegions':true,'keep':2,'dryRun':true}"));

    assertThat(plan.path("copies").toString()).isEqualTo("[{\"version\":3,\"region\":\"west\"}]");
    assertThat(plan.path("deletions").toString()).isEqualTo("[1]");
    assertThat(api.engine.sent()).allMatch(sent -> sent.conditions().dryRun());
  }

  @Test
  void aDryRunOfARuleThatIsNoLongerManualNamesTheHeldVersionAndNoRelease() throws Exception {
    ok(post("names/replicate", "{'name':'web','targets':[{'region':'east'}],'manual':true}"));
    image(ALICE, "web", 4, EAST);
    api.cluster.put(
        Version.of(new ClusterState(), new ImageNameId(ALICE, "web").version(4))
            .withStatus(Version.Status.READY));

    String rule = "{'name':'web','keep':2,'manual':%s,'dryRun':true}";
    JsonNode manual = ok(post("names/replicate", rule.formatted(true)));
    JsonNode automatic = ok(post("names/replicate", rule.formatted(false)));

    assertThat(manual.path("deletions")).hasToString("[1]");
    assertThat(automatic.path("deletions")).hasToString("[1]");
    assertThat(manual.path("releases")).hasToString("[]");
    assertThat(automatic.path("releases")).hasToString("[]");
    assertThat(automatic.at("/consequences/0/text").asText()).isEqualTo("web:4 stays unreleased");
  }

  @Test
  void aRuleKeepsTheValuesThatAChangeLeavesOutUntilItStops() throws Exception {
    ok(post("names/replicate", "{'name':'web','allRegions':true,'keep':2}"));
    ok(post("names/replicate", "{'name':'web','manual':true}"));

    assertThat(web().at("/rule/keep").asInt()).isEqualTo(2);
    assertThat(web().at("/rule/manual").asBoolean()).isTrue();
    assertThat(web().at("/versions/0/waitsFor").toString()).isEqualTo("[\"west\"]");
    assertThat(ok(post("names/stop", "{'name':'web'}")).has("rule")).isFalse();
  }

  @Test
  void onlyItsOwnerNamesAKeyAndOnlyOnce() throws Exception {
    api.cluster.key("key-one", Optional.of(ALICE));
    api.cluster.key("key-two", Optional.of(ALICE));
    api.cluster.key("key-bobs", Optional.of(BOB));

    for (int i = 0; i < 2; i++) {
      assertThat(ok(post("keys/key-one/name", "{'name':'prod'}")).path("name").asText())
          .isEqualTo("prod");
    }
    assertThat(post("keys/key-one/name", "{'name':'test'}").status()).isEqualTo(409);
    assertThat(post("keys/key-two/name", "{'name':'prod'}").message()).contains("key prod");
    assertThat(post("keys/key-two/name", "{'name':'default'}").status()).isEqualTo(400);
    assertThat(post("keys/key-bobs/name", "{'name':'mine'}").status()).isEqualTo(404);
  }

  @Test
  void aRollbackOfANumberCanBeRepeated() throws Exception {
    for (int i = 0; i < 2; i++) {
      assertThat(ok(post("versions/rollback", "{'image':'web:3'}")).path("latest").asInt())
          .isEqualTo(2);
    }
    assertThat(ok(api.get("/v1/lookup?image=web:3")).path("notice").asText())
        .isEqualTo("web:3 is withdrawn");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "versions/rollback|{'image':'web'}|version:3 m-aliceweb3east",
        "versions/withdraw|{'image':'web:1'}|version:1 m-aliceweb1east m-aliceweb1west",
        "versions/release|{'image':'web:3'}|version:3 m-aliceweb3east",
        "versions/pin|{'image':'web:2'}|version:2 m-aliceweb2east m-aliceweb2west",
        "versions/unpin|{'image':'m-aliceweb3east'}|m-aliceweb3east version:3",
        "versions/delete|{'image':'web:1'}|version:1 m-aliceweb1east m-aliceweb1west",
        "names/replicate|{'name':'web','allRegions':true}|version:3 m-aliceweb3east",
        "names/stop|{'name':'web'}|version:3 m-aliceweb3east"
      })
  void theAuditLogHasTheNumberAndTheImagesOfTheChangedVersionButNoName(
      String path, String body, String resources) throws Exception {
    ok(post(path, body));

    assertThat(api.audits.records()).hasSize(1);
    JsonNode what = api.audits.records().get(0).path("what");
    assertThat(what.path("resources"))
        .extracting(JsonNode::asText)
        .containsExactly(resources.split(" ", -1));
    assertThat(what.has("jobId")).isFalse();
    assertThat(what.toString()).doesNotContain("\"web");
  }

  @Test
  void anotherAccountSeesOnlyTheSharedImagesOfAName() throws Exception {
    ok(post("names/replicate", "{'name':'web','allRegions':true}"));
    ok(post("versions/pin", "{'image':'web:2'}"));
    assertThat(api.get(ApiFixture.BOB_KEY, "/v1/lookup?image=alice/web").status()).isEqualTo(404);

    shareWithBob("m-aliceweb2east");

    JsonNode named = ok(api.get(ApiFixture.BOB_KEY, "/v1/names?owner=others")).at("/names/0");
    JsonNode found = ok(api.get(ApiFixture.BOB_KEY, "/v1/lookup?image=alice/web"));
    assertThat(named.findValuesAsText("imageId")).containsExactly("m-aliceweb2east");
    assertThat(named.path("versionCount").asInt()).isEqualTo(1);
    assertThat(named.at("/versions/0/pinned").asBoolean()).isFalse();
    assertThat(found.findValuesAsText("imageId")).containsOnly("m-aliceweb2east");
    assertThat(named.toString() + found)
        .doesNotContain("rule", "jobId", "initech", "west", "web:3");
    assertThat(api.get(ApiFixture.BOB_KEY, "/v1/lookup?image=alice/web:3").message())
        .endsWith("there are: web:2");
    assertThat(
            ok(api.get(ApiFixture.BOB_KEY, "/v1/names?owner=others&search=initech")).path("names"))
        .isEmpty();
    assertThat(
            api.send(
                    ApiFixture.BOB_KEY,
                    "POST",
                    "/v1/versions/withdraw",
                    "{\"image\":\"alice/web:2\"}")
                .status())
        .isEqualTo(403);
  }

  @Test
  void aBareNameNeverMeansASharedImage() throws Exception {
    shareWithBob("m-aliceweb3east");

    assertThat(api.get(ApiFixture.BOB_KEY, "/v1/lookup?image=web").status()).isEqualTo(404);
    assertThat(fromFamily(ApiFixture.BOB_KEY, "east")).isEmpty();

    image(BOB, "web", 1, EAST);
    assertThat(meant(ApiFixture.BOB_KEY, "image=web")).isEqualTo("m-bobweb1east");
    assertThat(fromFamily(ApiFixture.BOB_KEY, "east")).isEqualTo("m-bobweb1east");
  }

  private JsonNode ecs(AccessKey key, String action, String... parameters) throws Exception {
    RpcClient rpc = new RpcClient(api);
    return ok(rpc.get(RpcClient.signed(key, "GET", rpc.old(key, action, parameters))));
  }

  private String fromFamily(AccessKey key, String region) throws Exception {
    return ecs(key, "DescribeImageFromFamily", "RegionId", region, "ImageFamily", "web")
        .at("/Image/ImageId")
        .asText();
  }

  private void modify(String imageId, String name, String value) throws Exception {
    ecs(
        ApiFixture.ALICE_KEY,
        "ModifyImageAttribute",
        "RegionId",
        "east",
        "ImageId",
        imageId,
        name,
        value);
  }

  @Test
  void deprecatingAnImageOverEcsWithdrawsItsVersionInAllRegions() throws Exception {
    modify("m-aliceweb3east", "Status", "Deprecated");
    modify("m-aliceweb2east", "Status", "Deprecated");

    assertThat(fromFamily(ApiFixture.ALICE_KEY, "west")).isEqualTo("m-aliceweb1west");
    assertThat(web().at("/versions/1/state").asText()).isEqualTo("WITHDRAWN");

    modify("m-aliceweb2east", "Status", "Available");
    assertThat(fromFamily(ApiFixture.ALICE_KEY, "west")).isEqualTo("m-aliceweb2west");
  }

  @Test
  void anImageThatJoinsAFamilyOverEcsIsItsNextVersion() throws Exception {
    modify("m-alicedb1east", "ImageFamily", "web");

    assertThat(meant(ApiFixture.ALICE_KEY, "image=web:4")).isEqualTo("m-alicedb1east");
    assertThat(fromFamily(ApiFixture.ALICE_KEY, "east")).isEqualTo("m-alicedb1east");
    assertThat(
            ecs(ApiFixture.ALICE_KEY, "DescribeImages", "RegionId", "east", "ImageFamily", "web")
                .path("TotalCount")
                .asInt())
        .isEqualTo(4);
  }

  @Test
  void aPausedCopySaysSoInAField() throws Exception {
    String copy =
        "{'requestToken':'t','region':'east','imageId':'m-aliceweb3east','targets':[{'region':'west'}]}";
    String job = post("jobs", copy).json().path("jobId").asText();
    assertThat(web().toString() + api.get("/v1/jobs").text()).doesNotContain("paused");

    ok(post("jobs/" + job + "/pause", "{}"));

    assertThat(web().at("/versions/0/regions/1/paused").asBoolean()).isTrue();
    assertThat(api.get("/v1/jobs?state=PAUSED").text()).contains(job, "\"paused\":true");
  }

  @ParameterizedTest
  @CsvSource({"none, NO_SUCH_IMAGE", "web:3, NOT_IN_REGION", "db, NOT_IN_REGION", "web:9, ''"})
  void programsCanTellWhatIsMissing(String image, String reason) throws Exception {
    assertThat(api.get("/v1/lookup?region=west&image=" + image).json().path("reason").asText())
        .isEqualTo(reason);
  }

  private Reply postSeen(AccessKey key, String path, String singleQuoted, String revision)
      throws Exception {
    byte[] body = singleQuoted.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    Map<String, String> headers = new HashMap<>(api.signed(key, "POST", "/v1/" + path, body));
    headers.put("if-match", '"' + revision + '"');
    return api.sendRaw("POST", "/v1/" + path, body, headers);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          POST   | versions/rollback                      | {'image':'web:3'}                 | LATEST_CHANGES
          POST   | versions/delete                        | {'image':'web:1'}                 | LAST_COPY_GOES
          DELETE | images/m-aliceweb2west                 | ""                                | COPY_GOES
          POST   | shares                                 | {'image':'web','addAccounts':['bob']} | RIGHT_GRANTED
          POST   | accounts/bob/keys/ak-bob/disable       | {}                                | RIGHT_ENDS
          POST   | accounts/bob/keys                      | {'kafka':true}                    | RIGHT_GRANTED
          DELETE | regions/west                           | ""                                | RIGHT_ENDS
          POST   | regions                                | {'region':'south'}                | ""
          """)
  void aDryRunListsTheConsequencesAndChangesNothing(
      String method, String path, String body, String kind) throws Exception {
    AccessKey key =
        path.matches("(accounts|regions).*") ? ApiFixture.ADMIN_KEY : ApiFixture.ALICE_KEY;
    Supplier<List<Entity>> state =
        () ->
            api.replica.read(ClusterState::entities).values().stream()
                .filter(entity -> !(entity instanceof CommandOutcome))
                .toList();
    List<Entity> before = state.get();

    JsonNode answer =
        ok(api.send(key, method, "/v1/" + path + "?dryRun=true", body.replace('\'', '"')));

    assertThat(answer.at("/consequences/0/kind").asText()).isEqualTo(kind);
    assertThat(answer.properties())
        .extracting(Map.Entry::getKey)
        .containsExactly("consequences", "consequencesDigest");
    assertThat(state.get()).isEqualTo(before);
  }

  @Test
  void anOperationWithoutADryRunRefusesTheParameter() throws Exception {
    assertThat(post("tokens?dryRun=true", "{}").status()).isEqualTo(400);
    assertThat(post("versions/delete?dryRun=yes", "{'image':'web:1'}").status()).isEqualTo(400);
  }

  @Test
  void changedConsequencesAreRefusedWithTheCurrentOnesWhoseDigestThenWorks() throws Exception {
    String deletion = "{'image':'web:2'}";
    String shown =
        ok(post("versions/delete?dryRun=true", deletion)).path("consequencesDigest").asText();
    ok(post("versions/rollback", "{'image':'web:3'}"));

    Reply refused = post("versions/delete?consequences=" + shown, deletion);
    JsonNode done =
        ok(
            post(
                "versions/delete?consequences="
                    + refused.json().path("consequencesDigest").asText(),
                deletion));

    assertThat(refused.status()).isEqualTo(412);
    assertThat(refused.json().path("reason").asText()).isEqualTo("CONSEQUENCES_CHANGED");
    assertThat(refused.json().at("/consequences/0/text").asText())
        .isEqualTo("web:1 becomes the latest version in place of web:2");
    assertThat(done.path("consequences")).isEqualTo(refused.json().path("consequences"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          names?name=web         | /names/0/ruleRevision   | names/replicate             | {'name':'web','allRegions':true}
          names?name=web         | /names/0/sharesRevision | shares                      | {'image':'web','addAccounts':['bob']}
          images/m-aliceweb1east | /tagsRevision           | images/m-aliceweb1east/tags | {'tags':{'a':'b'}}
          regions                | /regions/0/revision     | region-settings | {'regions':['east'],'change':{'maxOfflineSeconds':600}}
          accounts               | /accounts/1/revision    | accounts/alice/keys         | {}
          """)
  void aRevisionIsAcceptedOnlyUntilItsObjectChanges(
      String list, String field, String path, String body) throws Exception {
    AccessKey key = list.matches("accounts|regions") ? ApiFixture.ADMIN_KEY : ApiFixture.ALICE_KEY;
    String revision = ok(api.get(key, "/v1/" + list)).at(field).asText();

    ok(postSeen(key, path, body, revision));
    Reply second = postSeen(key, path, body, revision);

    assertThat(second.status()).isEqualTo(412);
    assertThat(second.json().path("reason").asText()).isEqualTo("REVISION_CHANGED");
    assertThat(postSeen(key, path, body, "nonsense").status()).isEqualTo(400);
  }

  @Test
  void anEcsActionListsItsConsequencesToo() throws Exception {
    JsonNode answer =
        ecs(
            ApiFixture.ALICE_KEY,
            "ModifyImageAttribute",
            "RegionId",
            "east",
            "ImageId",
            "m-alicedb1east",
            "ImageFamily",
            "web");

    assertThat(answer.at("/Consequences/Consequence").findValuesAsText("Text"))
        .anyMatch(text -> text.startsWith("web:4 becomes the latest version in place of web:3"))
        .contains("db has no latest version, so hosts stop offering it");
  }

  @Test
  void anEcsDryRunListsTheConsequencesAndChangesNothing() throws Exception {
    RpcClient rpc = new RpcClient(api);
    AccessKey key = ApiFixture.ALICE_KEY;

    JsonNode answer =
        rpc.get(
                RpcClient.signed(
                    key,
                    "GET",
                    rpc.old(
                        key,
                        "DeleteImage",
                        "RegionId",
                        "east",
                        "ImageId",
                        "m-aliceweb3east",
                        "DryRun",
                        "true")))
            .json();

    assertThat(answer.path("Code").asText()).isEqualTo("DryRunOperation");
    assertThat(answer.findValuesAsText("Kind")).containsExactly("LATEST_CHANGES", "LAST_COPY_GOES");
    assertThat(web().path("latest").asInt()).isEqualTo(3);
  }
}
