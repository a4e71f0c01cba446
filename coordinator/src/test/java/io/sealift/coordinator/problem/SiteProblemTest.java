package io.sealift.coordinator.problem;

import static io.sealift.coordinator.api.ApiFixture.ALICE_KEY;
import static io.sealift.coordinator.api.FakeJournal.EAST;
import static io.sealift.coordinator.api.FakeJournal.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.api.ApiFixture;
import io.sealift.model.RegionId;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When the list of problems names a site that is behind. */
final class SiteProblemTest {
  private static JsonNode problemsAfter(int seconds, ApiFixture api) throws Exception {
    api.now = api.now.plusSeconds(seconds);
    for (RegionId region : List.of(EAST, WEST)) {
      api.agents.recordRegistration(
          TestAgents.agent("a-" + region, region, 1, 1, api.now), api.now);
    }
    return api.get(ALICE_KEY, "/v1/problems").json().path("problems");
  }

  @Test
  void aSiteIsBehindOnceAChangeHasWaitedForAMinute(@TempDir Path directory) throws Exception {
    try (ApiFixture api = new ApiFixture(directory)) {
      Instant changed = api.now;
      api.agents.views().setDesiredView(EAST, "view-2", changed);
      assertThat(problemsAfter(5, api)).isEmpty();

      assertThat(problemsAfter(6, api)).isEmpty();
      JsonNode problems = problemsAfter(60, api);

      assertThat(problems.findValuesAsText("code")).containsExactly("SITE_BEHIND");
      JsonNode behind = problems.path(0);
      assertThat(behind.path("message").asText()).isEqualTo("east is behind");
      assertThat(behind.path("detail").asText()).contains("disabled keys", "not confirmed");
      assertThat(Instant.parse(behind.path("since").asText())).isEqualTo(changed);
      api.agents.views().keepLastView(EAST, Optional.empty(), api.now);
      assertThat(problemsAfter(29, api)).hasSize(1);
      assertThat(problemsAfter(1, api)).isEmpty();
    }
  }
}
