package io.sealift.agent.server;

import static io.sealift.agent.site.TestViews.ACME;
import static io.sealift.agent.site.TestViews.HOST;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.FakeCoordinator;
import io.sealift.agent.TestDisk;
import io.sealift.agent.TestRegion;
import io.sealift.agent.UserCalls;
import io.sealift.agent.UserCalls.Answer;
import io.sealift.agent.UserCalls.Message;
import io.sealift.agent.site.TestViews;
import io.sealift.model.AccountId;
import io.sealift.model.KeyId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.model.release.ReleaseHeader;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.ErrorJson;
import io.sealift.protocol.api.KeyJson;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TransferMode;
import io.sealift.protocol.view.HostAccessKey;
import io.sealift.protocol.view.HostAccessKeyProof;
import io.sealift.protocol.view.HostApi;
import io.sealift.protocol.view.HostApi.DiskPassphrase;
import io.sealift.protocol.view.HostApi.NewDiskKey;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.signature.AccessKey;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The requests of a host, over real sockets. */
class HostRequestsTest {

  private static final SnapshotGeometry GEOMETRY = new SnapshotGeometry(40_000, 4096, 16_384);
  private static final SnapshotId DISK = new SnapshotId("s-web");
  private static final byte[] KEY = UserCalls.key(7);
  private static final String SEGMENT = "/v1/downloads/s-web/0";

  @TempDir Path directory;

  private final byte[] disk = new byte[40_000];
  private FakeCoordinator cluster;
  private TestRegion north;
  private String proof;

  @BeforeEach
  void start() throws Exception {
    new Random(3).nextBytes(disk);
    cluster = new FakeCoordinator(directory);
    north = cluster.north;
    cluster.imported(north, DISK.value(), GEOMETRY, disk);
    serve(Optional.empty(), List.of(TestViews.host()), List.of());
    HttpResponse<byte[]> answer =
        FakeCoordinator.call(
            north, FakeCoordinator.request(north, HostApi.GREET.path(), "").build());
    HostApi.Greeting greeting =
        StrictJson.mapper().readValue(answer.body(), HostApi.Greeting.class);
    assertThat(greeting.certificateSha256()).isEqualTo(north.registration().certificateSha256());
    proof = HostAccessKeyProof.of(HOST, north.region, greeting.challenge()).text();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void serve(
      Optional<Long> maxOffline, List<HostAccessKey> accessKeys, List<KeyJson> keys) {
    DiskDigest digest = new TestDisk(GEOMETRY, disk).plan(DISK).digest();
    TestViews.serve(
        north.authorizer,
        maxOffline,
        TestViews.page(
            0, accessKeys, keys, TestViews.image("web", DISK, digest, Optional.empty())));
  }

  private HttpResponse<byte[]> post(ApiRoute<?, ?> route, String ticket, Object body)
      throws Exception {
    return FakeCoordinator.call(
        north,
        FakeCoordinator.request(north, route.path(), ticket)
            .POST(HttpRequest.BodyPublishers.ofByteArray(StrictJson.bytes(body)))
            .build());
  }

  private static String refusal(HttpResponse<byte[]> answer) throws Exception {
    return answer.statusCode()
        + " "
        + StrictJson.mapper().readValue(answer.body(), ErrorJson.class).message();
  }

  private HttpResponse<byte[]> announce(String path) throws Exception {
    return new UserCalls(north).announce(path, proof, KEY, TransferMode.FULL);
  }

  private static Answer run(HttpResponse<byte[]> announcement) throws Exception {
    return UserCalls.run(
        announcement, SEGMENT, KEY, UserCalls.seal(KEY, List.of(Message.of(UserCalls.DONE, ""))));
  }

  @Test
  void aProofTakesThePlaceOfADownloadTicketAndIsRecordedOnce() throws Exception {
    var hashes =
        FakeCoordinator.call(
            north, FakeCoordinator.request(north, "/v1/downloads/s-web/hashes", proof).build());

    assertThat(hashes.statusCode()).isEqualTo(200);
    assertThat(run(announce(SEGMENT)).statusCode()).isEqualTo(200);
    assertThat(announce("/v1/reads/s-web").statusCode()).isEqualTo(200);
    assertThat(post(HostApi.FIND_IMAGES, proof, Map.of()).statusCode()).isEqualTo(200);
    assertThat(north.auditLines)
        .filteredOn(line -> line.contains(HOST.id()))
        .singleElement()
        .asString()
        .contains("site:read", "s-web", "ACCEPTED")
        .doesNotContain("host:");
  }

  @Test
  void aProofAllowsNoUploadAndNoOtherSnapshot() throws Exception {
    cluster.imported(north, "s-other", GEOMETRY, disk);

    assertThat(announce("/v1/uploads/s-web/0").statusCode()).isEqualTo(401);
    assertThat(announce("/v1/reads/s-other").statusCode()).isEqualTo(401);
  }

  @Test
  void aNewViewEndsATransferThatWasAccepted() throws Exception {
    HttpResponse<byte[]> accepted = announce(SEGMENT);

    serve(Optional.empty(), List.of(), List.of());

    assertThat(run(accepted).statusCode()).isEqualTo(401);
  }

  @Test
  void aSiteBeyondItsLimitLetsReadersWait() throws Exception {
    HttpResponse<byte[]> accepted = announce(SEGMENT);

    serve(Optional.of(60L), List.of(TestViews.host()), List.of());

    assertThat(run(accepted).statusCode()).isEqualTo(503);
    assertThat(announce(SEGMENT).statusCode()).isEqualTo(503);
    assertThat(refusal(post(HostApi.FIND_IMAGES, proof, Map.of())))
        .startsWith("503 ")
        .contains("--max-offline");
  }

  @Test
  void anUnknownKeyAndAWrongSecretGetTheSameAnswerAndARecord() throws Exception {
    String challenge = HostAccessKeyProof.parse(proof).orElseThrow().challenge();
    for (AccessKey key :
        List.of(new AccessKey("ak-2", HOST.secret()), new AccessKey(HOST.id(), "wrong"))) {
      assertThat(
              refusal(
                  post(
                      HostApi.FIND_IMAGES,
                      HostAccessKeyProof.of(key, north.region, challenge).text(),
                      Map.of())))
          .isEqualTo("401 the access key is unknown or disabled, or its secret is wrong");
    }
    assertThat(north.auditLines).filteredOn(line -> line.contains("DENIED")).hasSize(2);
  }

  @Test
  void aTicketOrAMalformedBodyIsRefused() throws Exception {
    assertThat(refusal(post(HostApi.FIND_IMAGES, cluster.downloadTicket(north, DISK), Map.of())))
        .startsWith("401 ");
    assertThat(refusal(post(HostApi.CREATE_DISK_KEY, proof, Map.of()))).startsWith("400 ");
  }

  private HttpResponse<byte[]> postWithHeaders(String path, String... headers) throws Exception {
    byte[] body = StrictJson.bytes(Map.of("key", Base64.getEncoder().encodeToString(KEY)));
    return FakeCoordinator.call(
        north,
        FakeCoordinator.request(north, path, proof)
            .headers(headers)
            .POST(HttpRequest.BodyPublishers.ofByteArray(body))
            .build());
  }

  @Test
  void aHostOfAnyReleaseIsServedUnlessItsProtocolDiffers() throws Exception {
    for (String path : List.of(HostApi.FIND_IMAGES.path(), SEGMENT, "/v1/reads/s-web")) {
      assertThat(postWithHeaders(path, ReleaseHeader.NAME, "0.3.0").statusCode()).isEqualTo(200);
      assertThat(
              postWithHeaders(path, ReleaseHeader.NAME, "99.1.0", ReleaseHeader.PROTOCOL, "99.0.0")
                  .body())
          .asString()
          .contains("region north has Sealift", "upgrade it to Sealift 99.1.0");
    }
  }

  @Test
  void aDiskKeyNeedsAnOwnKeyThatTheViewShowsAsEnabled() throws Exception {
    KeyId id = new KeyId(KeyId.PREFIX + "vms");
    north.run(
        new TaskMessage.ChangeKey(
            cluster.head(north),
            TaskMessage.KeyAction.CREATE,
            id,
            ACME,
            "",
            Optional.empty(),
            Optional.empty()));
    NewDiskKey wanted = new NewDiskKey(new UUID(0, 1), ACME, "web", "vms");
    serve(Optional.empty(), List.of(TestViews.host()), List.of(key(id, KeyState.ENABLED, ACME)));

    DiskPassphrase made =
        StrictJson.mapper()
            .readValue(post(HostApi.CREATE_DISK_KEY, proof, wanted).body(), DiskPassphrase.class);
    assertThat(made.keyName()).isEqualTo("vms");
    assertThat(post(HostApi.UNWRAP_DISK_KEY, proof, made.wrapped()).body())
        .isEqualTo(StrictJson.bytes(made));
    assertThat(north.auditLines)
        .noneMatch(line -> line.contains(made.passphrase()))
        .filteredOn(line -> line.contains(HOST.id()))
        .hasSize(2);

    serve(Optional.empty(), List.of(TestViews.host()), List.of(key(id, KeyState.DISABLED, ACME)));
    assertThat(refusal(post(HostApi.CREATE_DISK_KEY, proof, wanted)))
        .isEqualTo("409 key: key vms is disabled");
    assertThat(refusal(post(HostApi.UNWRAP_DISK_KEY, proof, made.wrapped())))
        .isEqualTo("409 key: key vms is disabled");

    serve(
        Optional.empty(),
        List.of(TestViews.host()),
        List.of(key(id, KeyState.ENABLED, new AccountId("other"))));
    assertThat(refusal(post(HostApi.CREATE_DISK_KEY, proof, wanted)))
        .isEqualTo("404 key: there is no key vms");
    assertThat(refusal(post(HostApi.UNWRAP_DISK_KEY, proof, made.wrapped()))).startsWith("404 ");
  }

  private KeyJson key(KeyId id, KeyState state, AccountId owner) {
    return new KeyJson(
        id,
        "vms",
        north.region,
        state,
        1,
        Optional.empty(),
        List.of("alias/vms"),
        "",
        Instant.EPOCH,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.of(owner),
        Optional.empty());
  }
}
