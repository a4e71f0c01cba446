package io.sealift.system.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.protocol.api.VersionApi;
import io.sealift.system.simulation.site.SimulatedSite;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Ten versions pass through three regions while coordinators and agents are killed. */
@Tag("gate")
class ReleaseSeriesTest extends JoinedClusterScenario {
  @Test
  void theLatestVersionIsAlwaysInAllRegionsAndOnlyKeptVersionsStay() throws Exception {
    office.addCoordinator().start();
    replicate(
        Map.of(
            "keep",
            3,
            "graceSeconds",
            0,
            "add",
            List.of(new VersionApi.RuleTarget("shop", Optional.of(createKey(shop()).value())))));
    office.observe(batch ->
        assertThat(cluster.sites())
            .as("the sites have the latest version")
            .allMatch(site -> availableAt(site, latest()).isPresent()));

    for (int version = 2; version <= 10; version++) {
      importBuild(version);
      if (version % 4 == 0) {
        office.coordinators().get(version / 4 - 1).kill();
      } else {
        cluster.sites().get(version % 3).kill();
      }
      cluster.run(Duration.ofSeconds(20));
      office.start();
      cluster.sites().forEach(SimulatedSite::start);
      awaitEverywhere(version);
      awaitNoProblem();
      assertThat(latest()).isEqualTo(version);
    }

    cluster.run(Duration.ofMinutes(1));
    for (SimulatedSite site : cluster.sites()) {
      assertThat(availableAt(site))
          .map(image -> image.version().number())
          .containsExactlyInAnyOrder(8, 9, 10);
      assertThat(site.storeDirectory().resolve("snapshots").toFile().list())
          .containsExactlyInAnyOrderElementsOf(
              availableAt(site).stream().map(image -> image.snapshots().get(0).value()).toList());
    }
    awaitEverywhere(8);
    awaitEverywhere(9);
  }

  private int latest() {
    return new ImageVersions(office.state(), WEB).latest().orElseThrow().number();
  }
}
