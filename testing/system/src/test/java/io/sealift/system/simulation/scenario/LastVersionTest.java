package io.sealift.system.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.VersionApi;
import io.sealift.system.simulation.host.SimulatedHost;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A host in the shop has {@code web:1}, the only version. Only a decision takes it away. */
@Tag("gate")
class LastVersionTest extends JoinedClusterScenario {
  private SimulatedHost host;

  @BeforeEach
  void follow() {
    host =
        new SimulatedHost(
            cluster, "pve1", shop().region(), "web", () -> operator.login(shop().region()));
    assertThat(versionAfterPass()).contains(1);
  }

  private Optional<Integer> versionAfterPass() {
    cluster.run(Duration.ofSeconds(30));
    host.passNow(false);
    return host.version();
  }

  private void decide(ApiRoute<VersionApi.VersionChange, ?> route) throws Exception {
    office.call(route, new VersionApi.VersionChange("web:1", false));
    cluster.run(Duration.ofSeconds(15));
  }

  @Test
  void aWithdrawalThatTheSiteHasGotWorksWithoutTheHeadOfficeAndAReleaseEndsIt() throws Exception {
    decide(VersionApi.WITHDRAW_VERSION);
    shop().machine().cutOff(true);

    assertThat(versionAfterPass()).isEmpty();
    assertThat(host.error()).isEmpty();

    shop().machine().cutOff(false);
    host.passNow(false);
    cluster.run(Duration.ofMinutes(2));
    assertThat(office.problems().toString()).doesNotContain("HOST_");
    decide(VersionApi.RELEASE_VERSION);
    assertThat(versionAfterPass()).contains(1);
  }

  @Test
  void anAbsentHeadOfficeAndARebuiltJournalRemoveNothing() throws Exception {
    shop().machine().cutOff(true);
    assertThat(versionAfterPass()).contains(1);
    shop().machine().cutOff(false);

    operator.loseJournalAndRebuild();

    assertThat(versionAfterPass()).contains(1);
  }

  @Test
  void aRestoreThatBringsBackAnEndedWithdrawalRemovesNothing() throws Exception {
    decide(VersionApi.WITHDRAW_VERSION);
    operator.copyOfficeFiles();
    decide(VersionApi.RELEASE_VERSION);
    assertThat(versionAfterPass()).contains(1);

    operator.putOldFilesBack();
    awaitProblem("RESTORE_UNCONFIRMED");
    assertThat(versionAfterPass()).contains(1);
    operator.confirmRestore();

    assertThat(versionAfterPass()).contains(1);
    assertThat(host.error().orElseThrow()).contains("release it there again");
    decide(VersionApi.RELEASE_VERSION);
    assertThat(versionAfterPass()).contains(1);
    assertThat(host.error()).isEmpty();
  }
}
