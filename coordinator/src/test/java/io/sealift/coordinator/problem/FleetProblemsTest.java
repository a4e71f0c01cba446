package io.sealift.coordinator.problem;

import static io.sealift.coordinator.api.ApiFixture.ALICE_KEY;
import static io.sealift.coordinator.api.FakeJournal.ALICE;
import static io.sealift.coordinator.api.FakeJournal.EAST;
import static io.sealift.coordinator.api.FakeJournal.NOW;
import static io.sealift.coordinator.api.FakeJournal.WEST;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.api.ProblemsFixture;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.SiteContacts;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.model.AgentId;
import io.sealift.model.ClusterId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyReference;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.model.StoreId;
import io.sealift.protocol.api.BandwidthCalendar;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.SiteContact;
import io.sealift.protocol.message.TunnelAccess;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The problems that anybody sees at any time, in a fleet whose head office runs the east. */
final class FleetProblemsTest extends ProblemsFixture {
  private static final String CUT_OFF = "HEAD_OFFICE_CUT_OFF cluster";
  private static final RegionId SHOP = new RegionId("shop-1");

  private final List<RegionId> sites = new ArrayList<>(List.of(WEST));
  private final Set<RegionId> silent = new HashSet<>();
  private final Set<RegionId> resting = new HashSet<>();

  @BeforeEach
  void joinThirtySites() {
    IntStream.range(1, 30).forEach(i -> sites.add(new RegionId("shop-" + i)));
    for (RegionId site : sites) {
      api.cluster.put(new Region(site, 1, Region.Status.ADDED, empty()));
      api.cluster.put(
          new RegionStore(
              site,
              new StoreId(StoreId.PREFIX + "1"),
              new ClusterId(ClusterId.PREFIX + "1"),
              empty(),
              Optional.empty()));
    }
    startCoordinator();
    pass(1, sites.toArray(RegionId[]::new));
  }

  private void startCoordinator() {
    api.replica.visit(state ->
        api.agents.contacts().start(state, EAST::equals, api.kafka::isUnreachable, api.now));
  }

  /** Returns all problems of this time. Resting sites are heard each minute, at different times. */
  private Set<String> during(int seconds) throws Exception {
    Set<String> seen = new TreeSet<>();
    for (int i = 0; i < seconds; i += 5) {
      pass(5, EAST);
      for (RegionId site : sites) {
        boolean rests = resting.contains(site);
        boolean isDue = !rests || (api.now.getEpochSecond() / 5 + sites.indexOf(site)) % 12 == 0;
        if (isDue && !silent.contains(site)) {
          api.agents.recordRegistration(
              TestAgents.agent("a-" + site, site, 1, 1, api.now).withResting(rests), api.now);
        }
      }
      api.replica.visit(state -> api.agents.dueRollCalls(state, api.now));
      seen.addAll(listed(ALICE_KEY));
    }
    return seen;
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "30, 0", "29, 0", "0, 2"})
  void aDeadUplinkIsOneProblemAndNeverBlamesASite(int atRest, int inTheLan) throws Exception {
    resting.addAll(sites.subList(0, atRest));
    assertThat(during(60)).isEmpty();

    silent.addAll(sites.subList(inTheLan, 30));
    assertThat(during(140)).containsExactly(CUT_OFF);
    assertThat(api.agents.contacts().of(sites.get(9), api.now)).isEqualTo(SiteContact.UNKNOWN);

    resting.clear();
    sites.subList(0, 10).forEach(silent::remove);
    assertThat(during(60)).isEmpty();
    silent.retainAll(List.of(sites.get(29)));
    assertThat(during(40)).containsExactly("NO_AGENT shop-29");
  }

  @Test
  void aSiteThatWasOfflineBeforeKeepsItsOwnProblem() throws Exception {
    silent.add(SHOP);
    assertThat(during(65)).containsExactly("NO_AGENT shop-1");

    silent.addAll(sites);
    during(65);

    assertThat(listed(ALICE_KEY)).containsExactly(CUT_OFF, "NO_AGENT shop-1");
    assertThat(consequences(ALICE_KEY, ProblemCode.HEAD_OFFICE_CUT_OFF)).hasSize(29);
  }

  @Test
  void kafkasPortIsNamedOnlyIfOtherSitesHaveATunnel() throws Exception {
    silent.add(SHOP);
    during(65);
    assertThat(problem(ALICE_KEY, ProblemCode.NO_AGENT).path("detail").asText())
        .doesNotContain("Kafka");

    api.agents.recordRegistration(
        TestAgents.agent("a-" + WEST, WEST, 1, 1, api.now)
            .withTunnel(Optional.of(new TunnelAccess(false))),
        api.now);

    assertThat(problem(ALICE_KEY, ProblemCode.NO_AGENT).path("detail").asText())
        .contains(
            "Kafka's own port must be open for shop-1", "repeat 'sealift join URL' at shop-1");
  }

  @Test
  void sitesGetTimeToCatchUpAfterAnOutage() throws Exception {
    silent.addAll(sites);
    sites.forEach(site -> api.agents.views().setDesiredView(site, "view-2", api.now));
    assertThat(during(120)).containsExactly(CUT_OFF);

    silent.clear();

    assertThat(during(50)).isEmpty();
  }

  @Test
  void aRestartMakesNoSiteOfflineAndHidesNoAbsentOne() throws Exception {
    api.cluster.put(new RegionAbsence(SHOP, NOW, empty(), 0, empty()));
    silent.add(SHOP);
    during(65);
    silent.addAll(sites);
    pass(600);
    startCoordinator();

    assertThat(during(85)).containsExactly("NO_AGENT shop-1");
    assertThat(api.get(ALICE_KEY, "/v1/regions").json().findValuesAsText("contact"))
        .filteredOn("RECONNECTING"::equals)
        .hasSize(29);
    assertThat(during(10)).contains(CUT_OFF);
  }

  @Test
  void sitesGetTimeToReturnAfterAnOutageOfKafka() throws Exception {
    silent.addAll(sites);
    api.kafka.reportPersistent("Kafka", "does not answer");
    assertThat(during(120)).containsExactly("KAFKA_UNAVAILABLE cluster");

    api.kafka.markReachable();

    assertThat(during(60)).isEmpty();
  }

  @Test
  void sitesThatVanishWithTheirHubAreListedBelowIt() throws Exception {
    for (RegionId site : sites.subList(1, 6)) {
      api.cluster.put(
          new RegionSettings(
              site,
              Optional.of(WEST),
              new BandwidthCalendar(empty(), List.of(), "UTC"),
              empty(),
              empty()));
    }
    silent.addAll(sites.subList(0, 6));

    assertThat(during(90)).containsExactly("NO_AGENT west");
  }

  @Test
  void lateHeartbeatsNeitherStartNorEndAProblem() throws Exception {
    silent.add(SHOP);
    for (int round = 0; round < 3; round++) {
      api.agents.recordRegistration(
          TestAgents.withVault("a-shop-1", SHOP, Optional.of("sealed"), api.now), api.now);

      assertThat(during(50)).containsExactly("KEYS_UNAVAILABLE shop-1");
      assertThat(listed(ALICE_KEY)).hasSize(1);
    }
  }

  @Test
  void anAgentThatSignsOffIsOfflineAtOnce() throws Exception {
    api.agents.unregister(new QualifiedAgentId(SHOP, new AgentId("a-shop-1")));

    assertThat(listed(ALICE_KEY)).containsExactly("NO_AGENT shop-1");
  }

  @Test
  void sitesThatDoNotFindARestoredHeadOfficeAreOneProblem() throws Exception {
    api.cluster.put(new Restore(NOW, List.of(EAST), true, 0, empty()));
    SiteContacts restored = new LiveAgents().contacts();
    Instant later = NOW.plusSeconds(100);

    api.replica.visit(state -> {
      restored.start(state, EAST::equals, () -> false, NOW);
      for (Instant at = NOW; !at.isAfter(later); at = at.plusSeconds(5)) {
        restored.update(state, at);
      }
    });

    assertThat(restored.cutOffSince()).contains(NOW);
    assertThat(restored.of(SHOP, later)).isEqualTo(SiteContact.UNKNOWN);
  }

  @Test
  void sitesThatARestoreHasSuspendedDoNotBlameTheFirewall() throws Exception {
    silent.addAll(sites);
    during(120);
    assertThat(problem(ALICE_KEY, ProblemCode.HEAD_OFFICE_CUT_OFF).path("detail").asText())
        .contains("firewall");

    api.cluster.put(new Restore(NOW, List.of(EAST), false, 0, empty()));
    sites.forEach(site -> api.cluster.put(new SuspendedRight.SuspendedRegion(site)));
    during(5);

    assertThat(problem(ALICE_KEY, ProblemCode.HEAD_OFFICE_CUT_OFF).path("detail").asText())
        .contains("confirm-restore")
        .doesNotContain("firewall");
  }

  @Test
  void aVersionThatAllSitesHaveLostIsOneProblem() throws Exception {
    Image gone = api.cluster.image("gone", ALICE, ImageStatus.LOST, KeyReference.DEFAULT);
    sites.forEach(site ->
        api.cluster.put(
            gone.withImageId(new ImageId("m-at" + sites.indexOf(site))).withRegion(site)));

    assertThat(during(5)).containsExactly("IMAGES_LOST alice/east");
    assertThat(problem(ALICE_KEY, ProblemCode.IMAGES_LOST).path("remedy").toString())
        .contains("m-gone:1");
  }
}
