package io.sealift.coordinator.api.rest;

import static io.sealift.coordinator.api.ApiFixture.ALICE_KEY;
import static io.sealift.coordinator.api.ApiFixture.BOB_KEY;
import static io.sealift.coordinator.api.FakeJournal.ALICE;
import static io.sealift.coordinator.api.FakeJournal.BOB;
import static io.sealift.coordinator.api.FakeJournal.EAST;
import static io.sealift.coordinator.api.FakeJournal.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.api.ApiFixture;
import io.sealift.coordinator.api.FakeEngine;
import io.sealift.coordinator.command.SnapshotRepairCommand;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.DigestMismatch;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.model.ImageId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.security.signature.AccessKey;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A reader reports wrong bytes of Alice's image in the east. She has a copy in the west. */
final class MismatchReportTest {
  private static final SnapshotId DISK = new SnapshotId("s-web");
  private static final AccessKey HOST = new AccessKey("ak-host", "hosts-secret");

  private ApiFixture api;
  private Image image;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    api = new ApiFixture(directory);
    for (RegionId region : List.of(EAST, WEST)) {
      api.agents.recordRegistration(
          TestAgents.agent("a-" + region, region, 1, 1, api.now), api.now);
    }
    image = api.cluster.image("web", ALICE, ImageStatus.AVAILABLE, KeyReference.DEFAULT);
    SnapshotId other = new SnapshotId("s-copy");
    api.cluster.put(disk().with().snapshotId(other).region(WEST).build());
    api.cluster.put(
        image.with().imageId(new ImageId("m-copy")).region(WEST).snapshots(List.of(other)).build());
    api.engine.decides((account, command) -> {
      var report = (SnapshotRepairCommand.ReportMismatch) command;
      var reporter = DigestMismatch.Reporter.ofKey(account, report.accessKeyId());
      api.cluster.put(new DigestMismatch(report.snapshotId(), reporter, api.now));
      return FakeEngine.accepted(report.snapshotId().value());
    });
  }

  @AfterEach
  void stop() {
    api.close();
  }

  private Snapshot disk() {
    return api.replica.read(state -> state.snapshot(DISK)).orElseThrow();
  }

  /** Gives Alice a second access key, which pulls in these regions. */
  private void host(RegionId... regions) {
    AccessScope scope = new AccessScope(KeyPermission.PULL, List.of(regions), List.of());
    api.cluster.account(
        ALICE,
        AccountRole.OPERATOR,
        new Account.StoredAccessKey(
            ALICE_KEY.id(), api.sealer.seal(ALICE_KEY.id(), ALICE_KEY.secret()), true),
        new Account.StoredAccessKey(
            HOST.id(),
            api.sealer.seal(HOST.id(), HOST.secret()),
            true,
            Optional.of(scope),
            Optional.empty(),
            Optional.empty()));
  }

  private int report(AccessKey key, String snapshot) throws Exception {
    String body = "{\"snapshotId\":\"%s\"}".formatted(snapshot);
    return api.send(key, "POST", "/v1/images/m-web/mismatch", body).status();
  }

  private String offered(AccessKey key, String route) throws Exception {
    ApiFixture.Reply reply = api.send(key, "POST", "/v1/images/m-web/" + route, "");
    assertThat(reply.status()).as(reply.text()).isEqualTo(200);
    return reply.json().at("/disks/0/snapshotId").asText();
  }

  private List<JsonNode> problems(AccessKey key) throws Exception {
    return api.get(key, "/v1/problems")
        .json()
        .path("problems")
        .valueStream()
        .filter(problem -> problem.path("code").asText().equals("SOURCE_FAULTY"))
        .toList();
  }

  @Test
  void onlyTheReporterGetsAnotherCopy() throws Exception {
    host(EAST, WEST);

    assertThat(report(HOST, "s-web")).isEqualTo(200);

    assertThat(offered(HOST, "download")).isEqualTo("s-copy");
    assertThat(offered(HOST, "read")).isEqualTo("s-copy");
    assertThat(api.send(HOST, "POST", "/v1/images/m-web/read", "").json().path("notice").asText())
        .isEqualTo("reading from region west, because region east has sent wrong bytes");
    assertThat(offered(ALICE_KEY, "download")).isEqualTo("s-web");
  }

  @Test
  void anExportGoesOnAfterTheRegionHasFoundTheDamage() throws Exception {
    assertThat(report(ALICE_KEY, "s-web")).isEqualTo(200);

    api.cluster.put(disk().damaged(new Snapshot.Damage("a flipped bit", api.now)));
    api.cluster.put(image.withStatus(ImageStatus.DAMAGED));

    assertThat(offered(ALICE_KEY, "download")).isEqualTo("s-copy");
  }

  @Test
  void aKeyNeitherReadsNorReportsACopyOutsideItsScope() throws Exception {
    host(EAST);

    assertThat(report(HOST, "s-copy")).isEqualTo(404);
    assertThat(report(HOST, "s-web")).isEqualTo(200);

    assertThat(offered(HOST, "read")).isEqualTo("s-web");
  }

  @Test
  void aReaderGetsItsUsualCopyAfterItHasReportedEveryCopy() throws Exception {
    assertThat(report(ALICE_KEY, "s-web")).isEqualTo(200);
    assertThat(report(ALICE_KEY, "s-copy")).isEqualTo(200);

    assertThat(offered(ALICE_KEY, "read")).isEqualTo("s-web");
    assertThat(offered(ALICE_KEY, "download")).isEqualTo("s-web");
  }

  @Test
  void aDamagedImageIsReadButNotExportedWhileTheOtherCopyHasNoAgent() throws Exception {
    assertThat(report(ALICE_KEY, "s-web")).isEqualTo(200);
    api.cluster.put(disk().damaged(new Snapshot.Damage("a flipped bit", api.now)));
    api.cluster.put(image.withStatus(ImageStatus.DAMAGED));
    api.now = api.now.plus(Duration.ofMinutes(5));
    api.agents.recordRegistration(TestAgents.agent("a-" + EAST, EAST, 1, 1, api.now), api.now);

    assertThat(offered(ALICE_KEY, "read")).isEqualTo("s-web");
    assertThat(api.send(ALICE_KEY, "POST", "/v1/images/m-web/download", "").message())
        .contains("DAMAGED");
  }

  @Test
  void aStrangerCannotReport() throws Exception {
    assertThat(report(BOB_KEY, "s-web")).isEqualTo(404);
    assertThat(api.engine.sent()).isEmpty();
  }

  @Test
  void theOwnerSeesAProblemThatNamesBothSides() throws Exception {
    api.cluster.put(
        new DigestMismatch(DISK, DigestMismatch.Reporter.ofRegion(ALICE, WEST), api.now));

    JsonNode problem = problems(ALICE_KEY).get(0);

    assertThat(problem.path("detail").asText())
        .isEqualTo(
            "In region east, account alice has 1 disk from which region west got wrong bytes:"
                + " m-web:1 (m-web).");
    assertThat(problem.path("severity").asText()).isEqualTo("NEEDS_PERSON");
    assertThat(problem.at("/remedy/command").asText()).isEqualTo("image verify");
    assertThat(problems(BOB_KEY)).isEmpty();
  }

  @Test
  void theReportOfAnotherAccountIsAWarningWithoutItsAccessKey() throws Exception {
    api.cluster.put(
        new DigestMismatch(DISK, DigestMismatch.Reporter.ofKey(BOB, BOB_KEY.id()), api.now));

    JsonNode problem = problems(ALICE_KEY).get(0);

    assertThat(problem.path("detail").asText())
        .contains("account bob")
        .doesNotContain(BOB_KEY.id());
    assertThat(problem.path("severity").asText()).isEqualTo("WARNING");
  }
}
