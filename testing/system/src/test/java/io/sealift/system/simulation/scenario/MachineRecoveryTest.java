package io.sealift.system.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.agent.kms.local.KeyRingBackupCopy;
import io.sealift.model.KeyRingId;
import io.sealift.protocol.api.RegionApi;
import io.sealift.protocol.api.VersionApi;
import io.sealift.system.simulation.SimulatedImages;
import io.sealift.system.simulation.recovery.SafeBackups;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Machines stall, die, go back in time, or have a wrong clock. */
@Tag("gate")
class MachineRecoveryTest extends JoinedClusterScenario {
  @Test
  void aStalledMachineDoesNotCountAsDead() throws Exception {
    shop().pause(true);
    // The heartbeats time out after 8 seconds.
    cluster.run(Duration.ofSeconds(20));

    assertThat(office.call(RegionApi.LIST_AGENTS).agents()).anyMatch(agent -> !agent.alive());
    assertThatThrownBy(() ->
            office.call(
                RegionApi.REPLACE_MACHINE.of("shop"),
                new RegionApi.Replacement(true, Optional.empty())))
        .hasMessageContaining("has a running agent");
  }

  @Test
  void aSiteWithAWrongClockIsNamedUntilTheCorrection() throws Exception {
    shop().machine().setClockError(Duration.ofDays(-3));
    awaitProblem("in region shop is 3 days behind");

    shop().machine().setClockError(Duration.ZERO);
    awaitNoProblem();
    importBuild(2);
    awaitEverywhere(2);
  }

  @Test
  void theHeadOfficeAndThenABranchReturnFromTheirBackups() throws Exception {
    cluster.run(Duration.ofMinutes(1));
    assertThat(new SafeBackups(cluster, operator).check()).isEqualTo(4);
    KeyRingId ring = KeyRingBackupCopy.read(shop().keyRingLocator()).ringId();

    operator.loseAndRestoreHeadOffice(shop(), false);
    awaitProblem("STORE_MISSING");
    operator.followRemedies();
    awaitNoProblem();
    operator.replaceBranch(shop());

    awaitEverywhere(1);
    awaitNoProblem();
    assertThat(KeyRingBackupCopy.read(shop().keyRingLocator()).ringId()).isEqualTo(ring);
  }

  @Test
  void theRemediesGiveUpAPinnedLatestVersionThatHasLostItsOnlyCopy() throws Exception {
    replicate(Map.of("targets", List.of(Map.of("region", "shop"))));
    new SimulatedImages(cluster).importDisk(WEB.name(), shop().region(), disk(2));
    cluster.await("the shop has web:2", () -> availableAt(shop(), 2).isPresent(), TIMEOUT);
    office.call(VersionApi.PIN_VERSION, new VersionApi.VersionChange("web:2", false));
    cluster.run(Duration.ofMinutes(1));
    operator.replaceBranch(shop());
    awaitAt(shop(), 1);

    awaitProblem("image unpin");
    operator.followRemedies();
    awaitProblem("image delete");
    operator.followRemedies();

    awaitNoProblem();
  }
}
