package io.sealift.coordinator.problem;

import static io.sealift.coordinator.api.ApiFixture.ALICE_KEY;
import static io.sealift.coordinator.api.ApiFixture.BOB_KEY;
import static io.sealift.coordinator.api.FakeJournal.ALICE;
import static io.sealift.coordinator.api.FakeJournal.EAST;
import static io.sealift.coordinator.api.FakeJournal.NOW;
import static io.sealift.coordinator.api.FakeJournal.WEST;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.coordinator.api.ProblemsFixture;
import io.sealift.coordinator.state.FollowingHost;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Version;
import io.sealift.model.ClusterId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.StoreId;
import io.sealift.model.release.ProgramRelease;
import io.sealift.protocol.api.BandwidthCalendar;
import io.sealift.protocol.api.HostReportApi;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.protocol.api.Problem;
import io.sealift.runtime.json.StrictJson;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One cause is one problem. Version 1 of m-web is in the east, and goes to all regions. */
final class ConsequencesTest extends ProblemsFixture {
  private static final RegionId FAR = new RegionId("far");

  @BeforeEach
  void addCandidate() {
    Image web = api.cluster.image("web", ALICE, ImageStatus.AVAILABLE, KeyReference.DEFAULT);
    ReplicationRule all = ReplicationRule.DEFAULTS.withAllRegions(true);
    api.cluster.put(
        new ImageNameRecord(web.version().nameId(), 1, Optional.of(all), List.of(), empty()));
    api.cluster.put(
        new Version(
            web.version(),
            Version.Status.CANDIDATE,
            empty(),
            empty(),
            empty(),
            false,
            Map.of(),
            List.of(),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            false));
  }

  private void offline(RegionId region, RegionId... others) {
    pass(300, others);
    api.cluster.put(new RegionAbsence(region, NOW, Optional.of(NOW), 0, Optional.empty()));
  }

  private void join(RegionId region) {
    add(region);
    api.cluster.put(storeOf(region));
  }

  private static RegionStore storeOf(RegionId region) {
    return new RegionStore(
        region,
        new StoreId(StoreId.PREFIX + "1"),
        new ClusterId(ClusterId.PREFIX + "1"),
        empty(),
        Optional.empty());
  }

  private void add(RegionId region) {
    api.cluster.put(new Region(region, 1, Region.Status.ADDED, empty()));
  }

  @Test
  void anOfflineSiteIsOneProblem() throws Exception {
    var report =
        new HostReportApi.HostReport(
            "m-web",
            WEST,
            "pve1",
            "e",
            true,
            empty(),
            empty(),
            Optional.of(ProgramRelease.CURRENT));
    api.cluster.put(new FollowingHost(new ImageNameId(ALICE, "m-web"), ALICE, report, NOW));
    api.agents.views().setDesiredView(WEST, "view-2", NOW);
    offline(WEST, EAST);

    assertThat(listed(ALICE_KEY)).containsExactly("NO_AGENT west");
    JsonNode problem = problem(ALICE_KEY, ProblemCode.NO_AGENT);
    assertThat(problem.path("message").asText()).isEqualTo("west is offline");
    assertThat(problem.at("/consequences/0/until").asText()).isEqualTo("2026-03-02T12:00:00Z");
    assertThat(consequences(ALICE_KEY, ProblemCode.NO_AGENT))
        .containsExactly(
            "m-web:1 waits for it",
            "west is behind: releases, rollbacks and disabled keys do not reach it",
            "The version of m-web on host pve1 is unknown");
    assertThat(problem(BOB_KEY, ProblemCode.NO_AGENT).toString()).doesNotContain("m-web");
  }

  @Test
  void aCallerWhoCannotSeeTheCauseSeesTheConsequence() throws Exception {
    offline(WEST, EAST);

    assertThat(listed(scoped(KeyPermission.PUSH, EAST, "m-web")))
        .containsExactly("RELEASE_BLOCKED alice/m-web");
  }

  @Test
  void aReleaseWaitsForItsOnlySource() throws Exception {
    offline(EAST, WEST);

    assertThat(listed(ALICE_KEY)).containsExactly("NO_AGENT east");
    assertThat(consequences(ALICE_KEY, ProblemCode.NO_AGENT))
        .containsExactly("m-web:1 waits for it");
  }

  @Test
  void anOfflineHubExplainsItsSites() throws Exception {
    join(FAR);
    api.cluster.put(
        new RegionSettings(
            FAR,
            Optional.of(WEST),
            new BandwidthCalendar(empty(), List.of(), "UTC"),
            empty(),
            Optional.empty()));
    offline(WEST, EAST, FAR);

    assertThat(listed(ALICE_KEY)).containsExactly("NO_AGENT west");
  }

  @Test
  void anOfflineSiteHidesNoSecondReason() throws Exception {
    join(FAR);
    api.cluster.put(
        new RegionSettings(
            FAR,
            empty(),
            new BandwidthCalendar(Optional.of(0L), List.of(), "UTC"),
            empty(),
            Optional.empty()));
    offline(WEST, EAST, FAR);

    assertThat(listed(ALICE_KEY)).containsExactly("NO_AGENT west", "RELEASE_BLOCKED alice/m-web");
    assertThat(problem(ALICE_KEY, ProblemCode.RELEASE_BLOCKED).has("until")).isFalse();
  }

  @Test
  void theFirstCauseOfAChainHasAllConsequences() throws Exception {
    api.cluster.put(storeOf(WEST).missing(empty(), NOW));
    offline(WEST, EAST);

    assertThat(listed(ALICE_KEY)).containsExactly("STORE_MISSING west");
    assertThat(consequences(ALICE_KEY, ProblemCode.STORE_MISSING))
        .containsExactly("west is offline", "m-web:1 waits for west");
  }

  @Test
  void theLongestNameFitsIntoTheFirstLineAndIsWholeInTheDetail() throws Exception {
    String name = "shop-" + "x".repeat(32) + "-17";
    add(new RegionId(name));

    Problem problem =
        StrictJson.mapper().treeToValue(problem(ALICE_KEY, ProblemCode.NO_AGENT), Problem.class);

    assertThat(problem.firstLine(any -> "2026-03-01 12:00"))
        .hasSize(80)
        .matches("Problem: shop-x+…x+-17 waits for its first agent since .*");
    assertThat(problem.detail().orElseThrow()).startsWith(name);
  }

  @Test
  void aRegionThatHasNeverJoinedIsNotCalledOffline() throws Exception {
    add(new RegionId("paper"));

    assertThat(
            api.get("/v1/regions")
                .json()
                .path("regions")
                .valueStream()
                .filter(region -> region.path("region").asText().equals("paper"))
                .map(region -> region.path("contact").asText()))
        .containsExactly("NOT_JOINED");
  }
}
