package io.sealift.coordinator.decision.region;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.CatalogCommand.DeleteImage;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.query.RestoreStatusReader;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.JournalRevision;
import io.sealift.protocol.api.RestoreJson;
import io.sealift.protocol.message.TaskMessage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Nothing that the old journal only intended happens after a restore. */
class RestoreBarrierTest {
  private final TestName web = new TestName();
  private final FakeRegions cluster = web.cluster;

  @Test
  void aDeletionThatWasPendingInTheBackupIsDropped() {
    Image image = web.imported();
    cluster.done(
        ACME,
        new DeleteImage(
            Optional.empty(), image.imageId().value(), CatalogCommand.SnapshotRetention.DELETE));
    web.stores.backUp();

    web.stores.restore();
    web.work();

    assertThat(web.availableIn(NORTH)).containsExactly(1);

    assertThat(new RestoreStatusReader(cluster.state).read().returned())
        .containsExactly(new RestoreJson.ReturnedVersions(ACME, "web", List.of(1), List.of(1)));
  }

  @Test
  void anExpiredVersionComesBackAndIsDeletedOnlyAfterTheConfirmation() {
    web.imported();
    web.set(TestRule.to(SOUTH).noGrace());
    web.imported();
    web.slow.add(SOUTH);
    web.set(TestRule.to().keep(1));
    web.stores.backUp();

    web.stores.restore();
    web.recover(SOUTH);
    web.pass(Duration.ofDays(2));
    assertThat(web.availableIn(SOUTH)).containsExactly(1, 2);

    assertThat(web.administer(new Command.ConfirmRestore(List.of()))).isEmpty();
    web.pass(Duration.ofMinutes(1));
    assertThat(web.availableIn(SOUTH)).containsExactly(2);
  }

  @Test
  void aStoreIsListedOnlyWhenNoAgentWorksForTheOldJournal() {
    web.stores.backUp();
    web.stores.restore();
    long epoch = JournalRevision.journalEpoch(cluster.state);

    register("old", epoch - 1);
    register("new", epoch);
    assertThat(cluster.tasks).isEmpty();

    register("old", epoch);
    assertThat(cluster.take(TaskMessage.ReadManifests.class).head().epoch()).contains(epoch);
  }

  @Test
  void aSiteThatHasNotReportedYetIsNotShownToLackItsVersions() {
    web.imported();
    web.set(TestRule.to(SOUTH));
    web.stores.backUp();
    web.down.add(SOUTH);

    web.stores.restore();
    web.work();

    assertThat(web.versions.regionsSeemingToLack(TestName.WEB.version(1), List.of(SOUTH)))
        .isEmpty();
    assertThat(web.versions.regionsLacking(TestName.WEB.version(1), List.of(SOUTH)))
        .contains(SOUTH);
  }

  private void register(String agent, long epoch) {
    cluster
        .decider()
        .agentRegistered(
            TestAgents.agent(agent, NORTH, 4, 4, cluster.now).withEpoch(Optional.of(epoch)),
            cluster.now);
    cluster.pass(Duration.ZERO);
  }
}
