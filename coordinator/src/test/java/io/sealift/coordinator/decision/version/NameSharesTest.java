package io.sealift.coordinator.decision.version;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.BOLD;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestImages;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestStores;
import io.sealift.coordinator.query.RestoreStatusReader;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.index.ImageIndex;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.VersionApi.RuleChange;
import io.sealift.protocol.api.VersionApi.RuleTarget;
import io.sealift.protocol.message.CopyRequest;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Shares of a name and of a version. */
class NameSharesTest {
  private final TestName web = new TestName().checked();
  private final FakeRegions cluster = web.cluster;

  @BeforeEach
  void start() {
    web.imports(2);
  }

  private void share(String image) {
    web.run(new ImageVersionCommand.ChangeShares(image, List.of("bold"), List.of()));
  }

  private static Command unshare(String image) {
    return new ImageVersionCommand.ChangeShares(image, List.of(), List.of("bold"));
  }

  private void replicate(int keep) {
    web.run(
        new ImageVersionCommand.Replicate(
            new RuleChange(
                "web",
                empty(),
                Optional.of(List.of(new RuleTarget(SOUTH.value(), empty()))),
                empty(),
                Optional.of(keep),
                false,
                Optional.empty(),
                Optional.empty(),
                false,
                Optional.of(0L),
                empty(),
                Optional.empty(),
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false)));
  }

  private List<Integer> seenIn(RegionId region) {
    return cluster
        .state
        .images()
        .seenBy(BOLD, region, Set.of(ImageIndex.Relation.SHARED), EnumSet.allOf(ImageStatus.class))
        .stream()
        .map(image -> image.version().number())
        .sorted()
        .toList();
  }

  private String id(int number) {
    return web.image(number, NORTH).imageId().value();
  }

  @Test
  void aShareOfANameCoversLaterVersionsAndKeepsNoneFromRetention() {
    share("web");
    replicate(2);
    web.imported();
    web.pass(ReplicationReconciler.POLL_INTERVAL);

    assertThat(seenIn(NORTH)).containsExactly(2, 3);
    assertThat(seenIn(SOUTH)).containsExactly(2, 3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"web:2", "web:latest"})
  void aShareOfAVersionCoversOnlyItsCopiesAndKeepsThem(String version) {
    share(version);
    replicate(1);
    web.imported();
    web.pass(ReplicationReconciler.POLL_INTERVAL);
    assertThat(seenIn(SOUTH)).containsExactly(2);

    web.run(unshare("web:2"));
    web.pass(ReplicationReconciler.POLL_INTERVAL);
    assertThat(web.availableIn(SOUTH)).containsExactly(3);
  }

  @Test
  void aReceiverKeepsAVersionWhileItsCopyRunsButNotWhileItIsPaused() {
    share("web");
    web.slow.add(NORTH);
    CopyRequest copy = web.copy("acme/web:1", TestImages.named(NORTH, "old", empty()));
    CopyJobId job = cluster.accepted(BOLD, new Command.SubmitCopy(copy));
    replicate(1);
    web.pass(ReplicationReconciler.POLL_INTERVAL);
    assertThat(web.availableIn(NORTH)).containsExactly(1, 2);

    cluster.done(BOLD, new Command.ControlJob(job, empty(), Command.Action.PAUSE));
    web.pass(ReplicationReconciler.POLL_INTERVAL);

    assertThat(web.availableIn(NORTH)).containsExactly(2);
  }

  @Test
  void aShareOfARunningCopyHoldsWhenTheCopyIsAvailable() {
    web.slow.add(SOUTH);
    replicate(2);
    web.share(web.image(2, SOUTH), true);
    assertThat(seenIn(SOUTH)).isEmpty();

    web.recover(SOUTH);
    assertThat(seenIn(SOUTH)).containsExactly(2);
  }

  @Test
  void unsharingANameEndsItsNarrowerSharesAndAnnouncesEachOnce() {
    List.of("web", "web", "web:1", id(2)).forEach(this::share);
    web.run(unshare("web"));
    web.run(unshare("web"));

    assertThat(seenIn(NORTH)).isEmpty();
    assertThat(cluster.events).filteredOn(event -> event.type().endsWith("share.added")).hasSize(3);
    assertThat(cluster.events)
        .filteredOn(event -> event.type().endsWith("share.removed"))
        .hasSize(3);
  }

  @Test
  void aRemovalThatWouldLeaveTheAccessIsRefused() {
    share("web");

    assertThat(web.refusal(unshare("web:1"))).contains("unshare acme/web instead");
    assertThat(web.refusal(unshare(id(1)))).contains("unshare acme/web instead");
    assertThat(web.refusal(new ImageVersionCommand.ChangeShares("web", List.of(), List.of("bolt"))))
        .contains("no account bolt");
  }

  @Test
  void aSharedImageKeepsItsName() {
    share("web");

    assertThat(
            web.refusal(
                new CatalogCommand.ModifyImage(
                    new CatalogCommand.ImageChange(
                        NORTH.value(),
                        id(1),
                        Optional.of("db"),
                        empty(),
                        empty(),
                        empty(),
                        empty(),
                        empty(),
                        empty(),
                        empty()))))
        .contains("stop sharing");
  }

  @Test
  void aShareEndsWithTheLastVersion() {
    share("web");
    web.run(TestName.delete("web", empty(), true));
    web.imported();

    assertThat(seenIn(NORTH)).isEmpty();
  }

  @Test
  void aRestoredShareWaitsForItsConfirmationAndCanEndBeforeIt() {
    web.imported();
    List.of("web:1", "web:2", "web:3").forEach(this::share);
    web.stores.backUp();
    web.stores.restore();
    assertThat(seenIn(NORTH)).isEmpty();
    assertThat(new RestoreStatusReader(cluster.state).read().shares()).hasSize(3);

    cluster.done(ACME, unshare("web:1"));
    for (int repetition = 0; repetition < 2; repetition++) {
      cluster.done(Account.FIRST_ADMINISTRATOR, TestStores.enablingAll("acme/web:2:bold"));
    }
    assertThat(seenIn(NORTH)).containsExactly(3);
  }
}
