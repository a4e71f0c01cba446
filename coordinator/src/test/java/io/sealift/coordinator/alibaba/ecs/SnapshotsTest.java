package io.sealift.coordinator.alibaba.ecs;

import static io.sealift.coordinator.api.FakeJournal.ALICE;
import static io.sealift.coordinator.api.FakeJournal.BOB;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.coordinator.api.ApiFixture;
import io.sealift.coordinator.api.ApiFixture.Reply;
import io.sealift.coordinator.api.DecidingEngine;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.SnapshotAttributes;
import io.sealift.model.KeyReference;
import io.sealift.model.SnapshotId;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Lists of snapshots, and images that are made of them; decided by the real rules. */
final class SnapshotsTest {
  private ApiFixture api;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    api = new ApiFixture(directory);
    api.engine.decides(new DecidingEngine(api.replica));
    snapshot("s-root", "web-root", KeyReference.DEFAULT);
    snapshot("s-data", "web-data", KeyReference.DEFAULT);
    snapshot("s-sealed", "vault", KeyReference.SERVICE);
    api.cluster.put(
        api.cluster
            .snapshot("s-bobs", BOB, KeyReference.DEFAULT, Snapshot.Status.AVAILABLE)
            .withName("web-of-bob"));
  }

  @AfterEach
  void stop() {
    api.close();
  }

  private void snapshot(String id, String name, KeyReference key) {
    api.cluster.put(api.cluster.snapshot(id, ALICE, key, Snapshot.Status.AVAILABLE).withName(name));
  }

  private static String request(String token, String name, String snapshots) {
    return """
    {"requestToken":"%s","region":"east","name":"%s","snapshotIds":[%s],"tags":{"env":"prod"}}\
    """
        .formatted(token, name, snapshots);
  }

  @ParameterizedTest
  @CsvSource({
    "search=WEB, s-data s-root, 2",
    "search=sealed, s-sealed, 1",
    "region=west, '', 0",
    "keyId=alias/acs/ecs, s-sealed, 1",
    "keyId=alias/sealift/storage, '', 0",
    "region=east&offset=1&limit=1, s-root, 3",
  })
  void theyAreFoundAndShownInParts(String query, String expected, int total) throws Exception {
    JsonNode list = api.get("/v1/snapshots?" + query).json();

    assertThat(String.join(" ", list.path("snapshots").findValuesAsText("snapshotId")))
        .isEqualTo(expected);
    assertThat(list.path("total").asInt()).isEqualTo(total);
  }

  @Test
  void whatItsOwnerSaysOfOneIsShown() throws Exception {
    api.cluster.put(
        new SnapshotAttributes(
            new SnapshotId("s-root"),
            Optional.of("before the upgrade"),
            Optional.empty(),
            Map.of(),
            Optional.of(30)));
    JsonNode snapshot = api.get("/v1/snapshots/s-root").json();

    assertThat(snapshot.path("description").asText()).isEqualTo("before the upgrade");
    assertThat(snapshot.path("retentionDays").asInt()).isEqualTo(30);
    assertThat(snapshot.path("imageIds")).isEmpty();
    assertThat(api.get("/v1/snapshots/s-data").json().has("retentionDays")).isFalse();
  }

  @Test
  void howLongOneIsMeantToBeKeptIsChangedAndTakenBack() throws Exception {
    String path = "/v1/snapshots/s-root";
    assertThat(api.post(path + "/retention", "{\"retentionDays\":7}").text()).isEqualTo("{}");
    assertThat(api.get(path).json().path("retentionDays").asInt()).isEqualTo(7);
    assertThat(api.post(path + "/retention", "{\"retentionDays\":0}").message())
        .isEqualTo("retentionDays: must be 1 to 65536, not 0");

    assertThat(api.post(path + "/retention", "").status()).isEqualTo(200);
    assertThat(api.get(path).json().has("retentionDays")).isFalse();
    assertThat(api.post("/v1/snapshots/s-bobs/retention", "").status()).isEqualTo(404);
  }

  @Test
  void anImageIsMadeOfSnapshotsOnceForEachToken() throws Exception {
    String wish = request("token-1", "web", "\"s-root\",\"s-data\"");
    Reply reply = api.post("/v1/images", wish);

    assertThat(reply.status()).as(reply.text()).isEqualTo(200);
    String imageId = reply.json().path("imageId").asText();
    JsonNode image = api.get("/v1/images/" + imageId).json();
    assertThat(image.path("status").asText()).isEqualTo("AVAILABLE");
    assertThat(image.path("origin").asText()).isEqualTo("SNAPSHOTS");
    assertThat(image.path("disks").findValuesAsText("snapshotId"))
        .containsExactly("s-root", "s-data");
    assertThat(image.at("/tags/env").asText()).isEqualTo("prod");
    assertThat(api.get("/v1/snapshots/s-data").json().path("imageIds").toString())
        .isEqualTo("[\"%s\"]".formatted(imageId));
    assertThat(api.post("/v1/images", wish).json().path("imageId").asText()).isEqualTo(imageId);
    assertThat(api.get("/v1/images").json().path("total").asInt()).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({
    "web, 's-root,s-sealed', 409, snapshotIds: the snapshots of an image must be encrypted",
    "web, s-bobs, 404, snapshotIds: there is no snapshot s-bobs",
    "web, '', 400, snapshotIds: must be 1 to 17",
    "1web, s-root, 400, name: must start with a letter",
  })
  void whatCannotBeAnImageIsRefused(String name, String ids, int status, String message)
      throws Exception {
    String snapshots = ids.isEmpty() ? "" : "\"" + ids.replace(",", "\",\"") + "\"";
    Reply reply = api.post("/v1/images", request("token-2", name, snapshots));

    assertThat(reply.status()).as(reply.text()).isEqualTo(status);
    assertThat(reply.message()).startsWith(message);
    assertThat(api.get("/v1/images").json().path("total").asInt()).isZero();
  }
}
