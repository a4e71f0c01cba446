package io.sealift.coordinator.site;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.BOLD;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;
import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.account.SecretSealer;
import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.command.ImageVersionCommand.VersionAction;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.engine.CommandSender;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ViewSyncTracker;
import io.sealift.coordinator.query.TestStateReader;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Account.StoredAccessKey;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.FinishedRestore;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.JournalRevision;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.PreexistingSnapshotsMarker;
import io.sealift.coordinator.state.Restore;
import io.sealift.model.AccountId;
import io.sealift.model.AgentId;
import io.sealift.model.KeyRingId;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.AgentMessage.ViewApplied;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.view.DecisionSequenceNumber;
import io.sealift.protocol.view.HostAccessKey;
import io.sealift.protocol.view.HostAccessKeyProof;
import io.sealift.protocol.view.SiteImage;
import io.sealift.protocol.view.VacantName;
import io.sealift.protocol.view.VersionWithdrawalHistory;
import io.sealift.protocol.view.ViewMessage;
import io.sealift.protocol.view.ViewMessage.ImageWithReaders;
import io.sealift.protocol.view.ViewMessage.ViewHead;
import io.sealift.protocol.view.ViewMessage.ViewPage;
import io.sealift.runtime.json.StrictJson;
import io.sealift.runtime.schedule.ManualRuntime;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.telemetry.TraceParentFactory;
import io.sealift.security.signature.AccessKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which accounts and sites learn that a name has lost its last version. */
class VacantNameProjectorTest {
  private final TestName web = new TestName().checked();

  VacantNameProjectorTest() {
    web.imported();
    web.set(TestRule.to(SOUTH));
  }

  private List<VacantName> vacantNamesOf(AccountId reader) {
    return web.cluster.state.all(ImageNameRecord.class, ImageNameRecord.KIND).stream()
        .flatMap(record -> new VacantNameProjector(web.cluster.state, record, SOUTH).entries().stream())
        .filter(entry -> entry.readers().contains(reader))
        .map(UnsignedViewPage.VisibleVacantName::name)
        .toList();
  }

  @Test
  void aDeletionReachesTheAccountWhoseShareItEndsButLaterVersionsDoNot() {
    web.imported();
    web.run(new ImageVersionCommand.ChangeShares("web", List.of(BOLD.value()), List.of()));
    web.run(TestName.delete("web", Optional.empty(), true));

    web.imported();
    web.run(TestName.delete("web:3", Optional.empty(), false));

    assertThat(vacantNamesOf(ACME).getFirst().deleted()).containsExactly(3, 2, 1);
    assertThat(vacantNamesOf(BOLD).getFirst().deleted()).containsExactly(2, 1);
  }

  @Test
  void anAccountThatHasLostItsShareLearnsNoDecision() {
    web.share(web.image(1, SOUTH), true);
    web.share(web.image(1, SOUTH), false);

    web.run(VersionAction.WITHDRAW, "web:1");
    web.run(TestName.delete("web", Optional.empty(), true));

    assertThat(vacantNamesOf(BOLD)).isEmpty();
  }

  @Test
  void aSiteLearnsNothingOfANameThatItNeverHad() {
    web.imported(ACME, web.request("db", Optional.empty(), Optional.empty(), Optional.empty()));

    web.run(VersionAction.WITHDRAW, "db:1");
    web.run(TestName.delete("db:1", Optional.empty(), false));

    assertThat(vacantNamesOf(ACME)).isEmpty();
  }

}
