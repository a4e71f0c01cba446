package io.sealift.benchmark.fleet;

import static io.sealift.testing.Prerequisites.assumeMachine;

import io.sealift.benchmark.fleet.Fleet.Output;
import io.sealift.benchmark.fleet.FleetNetwork.Flow;
import io.sealift.benchmark.fleet.FleetScenario.FaultResult;
import io.sealift.benchmark.fleet.FleetScenario.ReleaseCost;
import io.sealift.benchmark.fleet.FleetScenario.StragglerResult;
import io.sealift.testing.RequiresPrograms;
import java.nio.file.Path;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Thirty real agents behind NAT, with the real broker and one open port. Asserts counts and bytes,
 * but no times. Joining takes minutes, so all steps share one fleet, and a failed assertion does
 * not end the run.
 */
@RequiresPrograms({"ip", "nft", "tc", "setpriv", "unshare"})
class FleetIT {

  private static final int SCREEN_LINES = 24;
  private static final String REPEATED_TASKS = "sealift_redispatches_total";

  private final SoftAssertions all = new SoftAssertions();

  @Test
  @Timeout(40 * 60)
  void thirtySitesGetEachReleaseThroughFaults(@TempDir Path work) throws Exception {
    assumeMachine(NetworkHost.isPermitted(), "only root can create networks");
    try (Fleet fleet = new Fleet(work)) {
      FleetScenario scenario = new FleetScenario(fleet, work);

      aSiteCostsTheSameAmongThirtyAsAmongFive(fleet, scenario);
      aRestartMakesNoSiteOffline(scenario.restart());
      anOutageIsOneProblem(scenario.outage());
      stragglersHoldNobodyBack(scenario.stragglers());

      all.assertThat(scenario.equalExports()).isEqualTo(FleetScenario.SITES);
      all.assertThat(fleet.headOffice.errors()).isEmpty();
    }
    all.assertAll();
  }

  private void aSiteCostsTheSameAmongThirtyAsAmongFive(Fleet fleet, FleetScenario scenario)
      throws Exception {
    scenario.growTo(FleetScenario.FEW_SITES);
    ReleaseCost few = scenario.smallReleases();
    blocksTakeTheDirectRouteWhileItIsOpen(scenario.growAndCompareRoutes());
    SiteBytes probes = fleet.network.bytes(Flow.TO_OTHER_BRANCHES);
    long repeated = fleet.metric(REPEATED_TASKS);

    ReleaseCost many = scenario.smallReleases();
    System.out.printf(
        "figure: bytes of a release: %.0f among 5 sites, %.0f among 30%n",
        few.addedBytes(), many.addedBytes());

    all.assertThat(many.addedBytes())
        .as("%s and %s", few, many)
        .isBetween(4096.0, 100_000.0)
        .isLessThan(1.5 * few.addedBytes());
    all.assertThat(fleet.network.bytes(Flow.TO_OTHER_BRANCHES)).isEqualTo(probes);
    all.assertThat(fleet.metric(REPEATED_TASKS)).as(REPEATED_TASKS).isEqualTo(repeated);
    all.assertThat(fleet.takeSeenProblems()).isEmpty();
    assertLines(many.waited(), 20);
    assertLines(scenario.status().succeeded(), SCREEN_LINES);
  }

  private void blocksTakeTheDirectRouteWhileItIsOpen(FleetScenario.ApiLatencies routes) {
    System.out.println("figure: " + routes);
    all.assertThat(routes.direct().directShare()).as("with open ports").isGreaterThan(0.9);
    all.assertThat(routes.tunnelled().directShare()).as("with one port").isLessThan(0.01);
  }

  private void aRestartMakesNoSiteOffline(FaultResult restart) {
    all.assertThat(restart.problems())
        .isSubsetOf("COORDINATOR_NOT_READY cluster", "KAFKA_UNAVAILABLE cluster");
    all.assertThat(restart.status().text()).doesNotContain("offline");
    assertLines(restart.status(), SCREEN_LINES);
  }

  private void anOutageIsOneProblem(FaultResult outage) {
    System.out.printf(
        "figure: data in an outage: %.2f times the change at the median site, %.2f at the worst, of"
            + " which %.2f arrived%n",
        outage.medianData(), outage.worstData(), outage.worstDelivered());
    all.assertThat(outage.problems()).hasSize(1).noneMatch(problem -> problem.contains("shop-"));
    // Copies that started again from zero would give about 1.35 at the median site, and 1.65 at the
    // worst. Sent bytes include the packets that the full uplink drops, which vary from run to run.
    all.assertThat(outage.medianData()).as("median data in an outage").isBetween(1.0, 1.25);
    all.assertThat(outage.worstData()).as("worst data in an outage").isLessThan(1.5);
    all.assertThat(outage.worstDelivered())
        .as("worst delivered data in an outage")
        .isBetween(1.0, 1.3);
    assertLines(outage.status(), SCREEN_LINES);
    assertLines(outage.waited(), 20);
  }

  private void stragglersHoldNobodyBack(StragglerResult result) {
    all.assertThat(result.finishedSlowSites()).as("slow sites before the healthy ones").isZero();
    // The router also counts headers. A slow machine only lowers the rate.
    all.assertThat(result.sendRate()).as("send rate").isLessThan(1.15 * FleetScenario.SEND_RATE);
    all.assertThat(result.release().problems())
        .isNotEmpty()
        .isSubsetOf(result.absent().stream().map(site -> "NO_AGENT " + site).toList());
    assertLines(result.release().status(), SCREEN_LINES);
  }

  private void assertLines(Output output, int max) {
    all.assertThat(output.lines()).as("%s", output.text()).isBetween(1, max);
  }
}
