package io.sealift.system.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.agent.kms.local.KeyRingBackupCopy;
import io.sealift.model.KeyRingId;
import io.sealift.protocol.api.RegionApi;
import io.sealift.system.simulation.recovery.SafeBackups;
import java.time.Duration;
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
    assertThatThrownBy(
            () ->
                office.call(
                    RegionApi.REPLACE_MACHINE.of("shop"),
                    new RegionApi.Replacement(Optional.of(true), Optional.empty())))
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
}
