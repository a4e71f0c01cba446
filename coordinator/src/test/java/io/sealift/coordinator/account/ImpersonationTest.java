package io.sealift.coordinator.account;

import static io.sealift.coordinator.api.ApiFixture.ADMIN_KEY;
import static io.sealift.coordinator.api.ApiFixture.BOB_KEY;
import static io.sealift.coordinator.api.FakeJournal.ALICE;
import static io.sealift.coordinator.api.FakeJournal.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.api.FakeEngine;
import io.sealift.coordinator.api.FakeJournal;
import io.sealift.coordinator.api.ProblemsFixture;
import io.sealift.coordinator.decision.lifecycle.RebuildScheduler;
import io.sealift.coordinator.problem.ProblemCode;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.PreexistingSnapshotsMarker;
import io.sealift.model.CopyJobId;
import io.sealift.model.KeyReference;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.TransferApi;
import io.sealift.protocol.api.VersionApi;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What an administrator may do for another account, and who must ask one. */
final class ImpersonationTest extends ProblemsFixture {
  @Test
  void aRemedySaysWhoCanRunIt() throws Exception {
    api.cluster.put(new PreexistingSnapshotsMarker(WEST));
    assertThat(problem(BOB_KEY, ProblemCode.STORE_UNKNOWN).at("/remedy/purpose").asText())
        .endsWith("(ask an administrator)");
    assertThat(problem(ADMIN_KEY, ProblemCode.STORE_UNKNOWN).at("/remedy/purpose").asText())
        .doesNotContain("ask");
  }

  @Test
  void anAdministratorSeesAnotherAccountsImageButGetsNoTicketAndGivesNoShare() throws Exception {
    api.cluster.image("web", ALICE, ImageStatus.AVAILABLE, KeyReference.DEFAULT);
    assertThat(api.send(ADMIN_KEY, "GET", "/v1/images/m-web", "").status()).isEqualTo(200);
    for (ApiRoute<?, ?> route : List.of(TransferApi.DOWNLOAD_IMAGE, TransferApi.READ_IMAGE)) {
      String path = route.of("m-web").path();
      assertThat(api.send(ADMIN_KEY, "POST", path, "").status()).isEqualTo(404);
      assertThat(api.send(ADMIN_KEY, "POST", path + "?account=alice", "").status()).isEqualTo(400);
    }
    assertThat(List.of(VersionApi.SHARE_IMAGE, VersionApi.CHANGE_SHARES, VersionApi.DROP_SHARE))
        .noneMatch(route -> AccessKeyRestrictions.allowsImpersonation(route.toString()));
  }

  @Test
  void anAdministratorCancelsTheOperationOfAnotherAccount() throws Exception {
    CopyJobId id = new CopyJobId("j-other");
    api.cluster.put(
        Operation.started(
            id,
            ALICE,
            FakeJournal.EAST,
            RebuildScheduler.newRebuild(Operation.Effect.ADD),
            FakeJournal.NOW));

    assertThat(api.send(ADMIN_KEY, "POST", "/v1/operations/j-other/cancel", "").status())
        .isEqualTo(200);

    assertThat(api.engine.sent()).extracting(FakeEngine.Sent::account).containsExactly(ALICE);
  }
}
