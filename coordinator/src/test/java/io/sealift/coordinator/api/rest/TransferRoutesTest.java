package io.sealift.coordinator.api.rest;

import static io.sealift.coordinator.api.FakeJournal.ALICE;
import static io.sealift.coordinator.api.FakeJournal.EAST;
import static io.sealift.coordinator.api.FakeJournal.MIB;
import static io.sealift.coordinator.api.FakeJournal.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.coordinator.api.ApiFixture;
import io.sealift.coordinator.api.ApiFixture.Reply;
import io.sealift.coordinator.api.FakeEngine;
import io.sealift.coordinator.api.FakeJournal;
import io.sealift.coordinator.api.WithApi;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.TestDigests;
import io.sealift.model.AccessRight;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.ImportAnswer;
import io.sealift.protocol.api.ImportAnswerBuilder;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.TransferApi.UploadedDisk;
import io.sealift.protocol.ticket.TicketVerifier;
import io.sealift.protocol.ticket.TransferTicket;
import io.sealift.runtime.schedule.SystemRuntime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class TransferRoutesTest extends WithApi {
  @Test
  void aCheckSaysWhetherAnImportEqualsTheNewestVersion() throws Exception {
    api.cluster.image("old", ALICE, ImageStatus.AVAILABLE, KeyReference.DEFAULT);
    JsonNode image = api.get("/v1/images/m-old").json();
    String request =
        """
        {"requestToken":"t","region":"east","name":"%s","disks":[{"sizeBytes":1,"digest":"%s"}]}\
        """;
    String name = image.path("name").asText();

    Reply equal =
        api.post(
            "/v1/imports/check", request.formatted(name, image.at("/disks/0/digest").asText()));
    Reply other = api.post("/v1/imports/check", request.formatted(name, TestDigests.of("other")));

    assertThat(equal.json().path("outcome").asText()).isEqualTo("UP_TO_DATE");
    assertThat(equal.json().path("version")).isEqualTo(image.path("version"));
    assertThat(other.json().path("outcome").asText()).isEqualTo("NEW_VERSION");
  }

  @Test
  void aCheckWithoutDisksRefusesMalformedFields() throws Exception {
    String request = "{\"requestToken\":\"\",\"region\":\"%s\",\"name\":\"%s\",\"disks\":[]}";

    assertThat(api.post("/v1/imports/check", request.formatted("east", "web")).text())
        .contains("DISKS_NEEDED");
    assertThat(api.post("/v1/imports/check", request.formatted("east", "acs:x")).message())
        .contains("acs:");
    assertThat(api.post("/v1/imports/check", request.formatted("moon", "web")).message())
        .contains("moon");
  }

  @Test
  void anImportIsAcceptedUploadedAndCompleted() throws Exception {
    api.agents.recordRegistration(FakeJournal.agent("east-1", EAST, 2), NOW);
    api.engine.decides((account, command) -> {
      if (command instanceof Command.SubmitImport) {
        api.cluster.job(
            "j-up", account, JobKind.IMPORT, JobState.RUNNING, new TargetState.Preflight(NOW));
        return FakeEngine.accepted(
            ImportAnswerBuilder.builder()
                .outcome(ImportAnswer.Outcome.NEW_VERSION)
                .name("new")
                .jobId(Optional.of(new CopyJobId("j-up")))
                .notices(List.of())
                .unfinished(List.of())
                .build());
      }
      return FakeEngine.accepted("j-up");
    });
    Reply accepted =
        api.post(
            "/v1/imports",
            """
            {"requestToken":"t","region":"east","name":"new","disks":[{"sizeBytes":268435456,\
            "digest":"%s"}]}\
            """
                .formatted(TestDigests.of("new")));
    assertThat(accepted.status()).isEqualTo(202);
    assertThat(accepted.json().path("jobId").asText()).isEqualTo("j-up");
    assertThat(api.post("/v1/imports/j-up/upload", "").status()).isEqualTo(409);

    api.cluster.put(
        api.cluster.snapshot("s-up", ALICE, KeyReference.DEFAULT, Snapshot.Status.CREATING));
    api.cluster.target("j-up", ALICE, JobKind.IMPORT, new TargetState.Creating(NOW));
    api.cluster.sealed("s-up", 2, MIB);
    api.cluster.image("old", ALICE, ImageStatus.AVAILABLE, KeyReference.DEFAULT);
    Reply upload = api.post("/v1/imports/j-up/upload", "");
    assertThat(upload.json().path("endpoint").asText()).isEqualTo("127.0.0.1:7002");
    JsonNode disk = upload.json().path("disks").path(0);
    assertThat(disk.path("sealedSegments").toString())
        .isEqualTo("[{\"segment\":2,\"attempt\":\"a-1\"}]");
    assertThat(disk.path("geometry").path("segmentSizeBytes").asLong()).isEqualTo(64 * MIB);
    TransferTicket.Upload ticket = (TransferTicket.Upload) verified(disk.path("ticket").asText());
    assertThat(ticket.rights())
        .containsExactlyInAnyOrder(
            AccessRight.accessKey(ApiFixture.ALICE_KEY.id()),
            AccessRight.signIns(ApiFixture.ALICE_KEY.id(), 0),
            AccessRight.image(new ImageId("m-up")));
    assertThat(ticket.head().jobId()).isEqualTo(new CopyJobId("j-up"));
    assertThat(ticket.region()).isEqualTo(EAST);
    assertThat(ticket.base()).contains(new SnapshotId("s-old"));
    assertThat(disk.path("baseSnapshotId").asText()).isEqualTo("s-old");

    String complete = "{\"disks\":[{\"snapshotId\":\"s-up\",\"dataSegments\":[2]}]}";
    assertThat(api.post("/v1/imports/j-up/complete", complete).text()).isEqualTo("{}");
    assertThat(api.engine.sent().get(1).command())
        .isEqualTo(
            new Command.CompleteImport(
                new CopyJobId("j-up"),
                List.of(new UploadedDisk(new SnapshotId("s-up"), List.of(2)))));
  }

  @Test
  void aCopyIsNoImport() throws Exception {
    api.cluster.job("j-copy", ALICE, JobKind.COPY, JobState.RUNNING, new TargetState.Creating(NOW));
    assertThat(api.post("/v1/imports/j-copy/upload", "").status()).isEqualTo(404);
  }

  @Test
  void anAvailableImageIsDownloadedFromTheIdlestAgent() throws Exception {
    api.cluster.image("one", ALICE, ImageStatus.AVAILABLE, KeyReference.DEFAULT);
    assertThat(api.post("/v1/images/m-one/download", "").status()).isEqualTo(503);
    api.agents.recordRegistration(FakeJournal.agent("east-1", EAST, 2), NOW);
    JsonNode offer = api.post("/v1/images/m-one/download", "").json();
    JsonNode disk = offer.path("disks").path(0);
    assertThat(disk.path("digest"))
        .isEqualTo(api.get("/v1/images/m-one").json().at("/disks/0/digest"));
    assertThat(offer.path("transfer").asText()).isEqualTo("auto");
    assertThat(offer.path("certificateSha256").asText()).hasSize(64);
    assertThat(verified(disk.path("ticket").asText())).isInstanceOf(TransferTicket.Download.class);
  }

  @Test
  void aDownloadTicketRestsOnTheAccessKeyTheImageAndItsKeyHoweverItWasAskedFor() throws Exception {
    api.cluster.image("one", ALICE, ImageStatus.AVAILABLE, new KeyReference("key-9"));
    api.agents.recordRegistration(FakeJournal.agent("east-1", EAST, 2), NOW);
    String token = api.post("/v1/tokens", "").json().path("token").asText();

    Reply signed = api.post("/v1/images/m-one/download", "");
    Reply byToken =
        api.sendRaw(
            "POST",
            "/v1/images/m-one/download",
            new byte[0],
            Map.of("authorization", "Bearer " + token));

    for (Reply offer : List.of(signed, byToken)) {
      String ticket = offer.json().path("disks").path(0).path("ticket").asText();
      assertThat(verified(ticket).rights())
          .containsExactlyInAnyOrder(
              AccessRight.accessKey(ApiFixture.ALICE_KEY.id()),
              AccessRight.signIns(ApiFixture.ALICE_KEY.id(), 0),
              AccessRight.image(new ImageId("m-one")),
              AccessRight.key(new KeyId("key-9")));
    }
  }

  @Test
  void anImageThatIsNotAvailableIsNotDownloaded() throws Exception {
    api.cluster.image("one", ALICE, ImageStatus.CREATING, KeyReference.DEFAULT);
    Reply reply = api.post("/v1/images/m-one/download", "");
    assertThat(reply.status()).isEqualTo(409);
    assertThat(reply.message())
        .startsWith(
            "imageId: image m-one is not available but CREATING; to wait for it: sealift job watch"
                + " j-");
  }

  private TransferTicket verified(String text) throws Exception {
    TicketVerifier verifier = new TicketVerifier(SystemRuntime.INSTANCE.monotonic());
    verifier.trust(api.tickets.announcement(), Duration.ZERO);
    return verifier.verify(text);
  }
}
