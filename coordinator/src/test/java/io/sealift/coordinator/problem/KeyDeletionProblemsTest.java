package io.sealift.coordinator.problem;

import static io.sealift.coordinator.api.ApiFixture.ADMIN_KEY;
import static io.sealift.coordinator.api.ApiFixture.ALICE_KEY;
import static io.sealift.coordinator.api.ApiFixture.BOB_KEY;
import static io.sealift.coordinator.api.FakeJournal.ALICE;
import static io.sealift.coordinator.api.FakeJournal.EAST;
import static io.sealift.coordinator.api.FakeJournal.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.coordinator.api.ProblemsFixture;
import io.sealift.coordinator.state.Hold;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyState;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The losses that the scheduled deletion of a key will cause. */
final class KeyDeletionProblemsTest extends ProblemsFixture {
  private static final KeyId KEY = new KeyId("key-one");

  @BeforeEach
  void aKey() {
    api.cluster.key(KEY.value(), Optional.of(ALICE));
  }

  private void scheduleDeletion() {
    KeyDescription key = api.replica.read(state -> state.key(KEY).orElseThrow().description());
    api.cluster.put(
        new RegionKey(
            key.withState(KeyState.PENDING_DELETION)
                .withDeletionAt(Optional.of(NOW.plus(Duration.ofDays(7))))));
  }

  private void linkedDisk() {
    Image image = api.cluster.image("base", ALICE, ImageStatus.AVAILABLE, KeyReference.DEFAULT);
    api.cluster.put(
        new Hold(
            "h-1",
            image.imageId(),
            ALICE,
            EAST,
            new UUID(0, 1),
            "pve1",
            "/vm1.qcow2",
            NOW,
            List.of("ak-host"),
            Optional.of(KEY)));
  }

  @Test
  void anOnlyCopyIsNamedToItsOwnerAndToTheAdministrator() throws Exception {
    api.cluster.image("only", ALICE, ImageStatus.AVAILABLE, KeyReference.of(KEY));
    assertThat(listed(ADMIN_KEY)).isEmpty();

    scheduleDeletion();

    assertThat(listed(ALICE_KEY)).containsExactly("LOSS_SCHEDULED key-one");
    assertThat(listed(BOB_KEY)).isEmpty();
    JsonNode problem = problem(ADMIN_KEY, ProblemCode.LOSS_SCHEDULED);
    assertThat(problem.path("message").asText())
        .isEqualTo("m-only:1 is due to be lost on 2026-03-08");
    assertThat(problem.at("/remedy/arguments"))
        .hasToString("[\"key-one\",\"--account\",\"alice\"]");
  }

  @Test
  void theDeletionOfAKeyThatNothingNeedsIsNoProblem() throws Exception {
    scheduleDeletion();

    assertThat(listed(ADMIN_KEY)).isEmpty();
  }

  @Test
  void theAlertNamesTheVmDiskAndTheDate() throws Exception {
    linkedDisk();
    scheduleDeletion();
    URI metrics = URI.create("http://127.0.0.1:%d/metrics".formatted(api.metricsPort));

    String scraped =
        api.client
            .send(HttpRequest.newBuilder(metrics).build(), HttpResponse.BodyHandlers.ofString())
            .body();

    assertThat(scraped.lines().filter(line -> line.startsWith("sealift_problem_age_seconds")))
        .singleElement()
        .asString()
        .contains("LOSS_SCHEDULED", "NEEDS_PERSON", "2026-03-08", "pve1:/vm1.qcow2");
  }

  @Test
  void theAnswerAboutAKeyListsItsVmDisksExceptForAScopedCaller() throws Exception {
    linkedDisk();

    assertThat(
            api.get(ALICE_KEY, "/v1/keys/key-one").json().path("vmDisks").findValuesAsText("path"))
        .containsExactly("/vm1.qcow2");
    assertThat(api.get(scoped(KeyPermission.PUSH, EAST, "other"), "/v1/keys/key-one").text())
        .contains("key-one")
        .doesNotContain("vm1");
  }
}
