package io.sealift.coordinator.decision.region;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.command.RegionCommand;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.decision.TestStores;
import io.sealift.coordinator.decision.batch.EnginePolicy;
import io.sealift.coordinator.decision.version.ReplicationReconciler;
import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.policy.catalog.RegionRemovalCheck;
import io.sealift.coordinator.query.RestoreStatusReader;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TestRegions;
import io.sealift.model.KeyRingId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.KeyRingDifferences;
import io.sealift.protocol.message.LinkProbeResult;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.TaskMessage.KeyAction;
import io.sealift.protocol.message.UntrustedText;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Adding and removing regions. */
class RegionsTest {
  private static final RegionId EAST = new RegionId("east");

  private final TestName web = new TestName();
  private final FakeRegions cluster = web.cluster;
  private final Image image = web.imported();

  private String remove(RegionId region, boolean force) {
    return web.administer(new RegionCommand.RemoveRegion(region.value(), force));
  }

  @Test
  void aRuleForAllRegionsFillsANewOne() {
    web.set(TestRule.to().all());
    assertThat(web.refusal(new RegionCommand.AddRegion(EAST, 1))).contains("administrator");

    web.administer(new RegionCommand.AddRegion(EAST, 1));
    web.pass(ReplicationReconciler.POLL_INTERVAL);

    assertThat(web.availableIn(EAST)).containsExactly(1);
  }

  @Test
  void aReplacedMachineLosesItsUserStoreAndImagesButNotTheSettingsOfItsRegion() {
    web.set(TestRule.to(SOUTH));
    web.administer(TestRegions.set(SOUTH, "'maxBytesPerSecond':100000"));
    web.pass(ReplicationReconciler.POLL_INTERVAL);
    assertThat(web.availableIn(SOUTH)).containsExactly(1);
    RegionSettings settings = RegionSettings.of(cluster.state, SOUTH);
    web.slow.add(SOUTH);
    cluster.pass(Duration.ofMinutes(5));

    web.administer(new RegionCommand.ReplaceMachine(SOUTH, 1, false, Optional.empty()));
    web.administer(new RegionCommand.ReplaceMachine(SOUTH, 1, false, Optional.empty()));

    assertThat(Region.active(cluster.state, SOUTH).map(Region::principal))
        .contains("agent-south-1.2");
    assertThat(web.availableIn(SOUTH)).isEmpty();
    assertThat(RegionStore.of(cluster.state, SOUTH)).isEmpty();
    assertThat(KeyRingRecord.of(cluster.state, SOUTH).ringId()).isEmpty();
    assertThat(RegionSettings.of(cluster.state, SOUTH)).isEqualTo(settings);
    assertThat(new RegionRemovalCheck(cluster.state, SOUTH).namesWithAffectedRules()).hasSize(1);
  }

  @Test
  void theMachineWithAnOnlyCopyIsReplacedOnlyByForce() {
    cluster.pass(Duration.ofMinutes(5));

    assertThat(web.administer(new RegionCommand.ReplaceMachine(NORTH, 1, false, Optional.empty())))
        .contains("has the only copy of web:1", "--force");
    assertThat(web.availableIn(NORTH)).containsExactly(1);

    cluster.pass(Duration.ofMinutes(5));
    web.administer(new RegionCommand.ReplaceMachine(NORTH, 1, true, Optional.empty()));
    assertThat(web.availableIn(NORTH)).isEmpty();
  }

  @Test
  void theMachineOfAStalledAgentIsNotReplaced() {
    cluster.agents(NORTH, 1, 1);
    cluster.pass(Duration.ofSeconds(20));

    assertThat(web.administer(new RegionCommand.ReplaceMachine(NORTH, 1, true, Optional.empty())))
        .contains("has a running agent");
    assertThat(web.availableIn(NORTH)).containsExactly(1);
  }

  @Test
  void theMachineOfARunningOrUnknownRegionIsNotReplaced() {
    cluster.agents(NORTH, 1, 1);

    assertThat(web.administer(new RegionCommand.ReplaceMachine(NORTH, 1, false, Optional.empty())))
        .contains("has a running agent");
    assertThat(web.administer(new RegionCommand.ReplaceMachine(EAST, 1, false, Optional.empty())))
        .contains("east");
    assertThat(web.refusal(new RegionCommand.ReplaceMachine(SOUTH, 1, false, Optional.empty())))
        .contains("administrator");
    assertThat(web.availableIn(NORTH)).containsExactly(1);
  }

  @Test
  void theOnlyCopyNeedsForceAndTheLastRegionStays() {
    web.slow.add(SOUTH);
    TargetCopy running = web.copied("web", to(SOUTH));
    assertThat(remove(NORTH, false)).contains("only copy of web:1");

    assertThat(remove(NORTH, true)).isEmpty();

    assertThat(cluster.state.image(image.imageId())).isEmpty();
    assertThat(cluster.again(running).state()).asString().contains("region north-1 was removed");
    assertThat(remove(SOUTH, false)).isEmpty();
    assertThat(remove(WEST, true)).contains("last region");
  }

  @Test
  void onlyHistoryNamesARemovedRegionAndItsStoreGetsNoTask() {
    cluster.key(ACME, SOUTH);
    web.set(TestRule.to(SOUTH, WEST));
    web.administer(TestRegions.set(SOUTH, "'maxBytesPerSecond':100000,'scrubEverySeconds':0"));
    web.slow.add(SOUTH);
    web.imported();
    cluster.tasks.clear();

    assertThat(remove(SOUTH, false)).isEmpty();
    web.pass(Duration.ofHours(1));

    assertThat(cluster.tasks).isEmpty();
    web.run(ImageVersionCommand.VersionAction.RELEASE, "web:2");
    assertThat(web.latest()).isEqualTo(2);
    assertThat(cluster.state.entities().values())
        .filteredOn(entity -> entity.toString().contains(SOUTH.value()))
        .extracting(entity -> entity.key().replaceFirst("/.*", ""))
        .isSubsetOf("region", "job", "target", "target-history", "operation", "version");
  }

  @Test
  void noSettingBringsARegionBackAndItsNameGetsAnotherUser() {
    remove(SOUTH, false);
    cluster.takeOver(cluster.policy);
    assertThat(cluster.state.regions()).doesNotContain(SOUTH);

    web.administer(new RegionCommand.AddRegion(SOUTH, 1));

    assertThat(Region.active(cluster.state, SOUTH).map(Region::principal))
        .contains("agent-south-1.2");
  }

  @Test
  void aRemovalAfterTheBackupIsRepeated() {
    web.copied("web", to(SOUTH));
    web.stores.backUp();
    web.stores.restore();

    cluster.takeOver(
        new EnginePolicy(
            5,
            5,
            Duration.ofDays(30),
            CatalogPolicy.DEFAULTS,
            List.of(Region.configured(SOUTH).removed(), Region.configured(SOUTH))));

    assertThat(cluster.state.regions()).containsExactly(NORTH, WEST);
    assertThat(web.availableIn(SOUTH)).isEmpty();
  }

  @Test
  void anAddedRegionOfABackupWaitsForTheConfirmation() {
    web.administer(new RegionCommand.AddRegion(EAST, 1));
    web.down.add(EAST);
    web.stores.backUp();
    web.stores.restore();
    assertThat(new RestoreStatusReader(cluster.state).read().suspendedRegions())
        .containsExactly(EAST);

    assertThat(web.administer(new Command.ConfirmRestore(List.of("region:east")))).isEmpty();

    assertThat(cluster.state.regions()).doesNotContain(EAST);
    assertThat(Restore.of(cluster.state)).isEmpty();
    assertThat(web.administer(new Command.ConfirmRestore(List.of("region:east")))).isEmpty();
    assertThat(web.administer(new Command.ConfirmRestore(List.of("region:south-1"))))
        .contains("is not withdrawn");
  }

  @Test
  void aRuleAvoidsASourceThatTheRegionCannotReach() {
    web.set(TestRule.to(SOUTH));
    cluster
        .decider()
        .roster()
        .recordProbes(
            new AgentMessage.LinksProbed(
                TestStores.AGENT,
                WEST,
                List.of(
                    new LinkProbeResult(
                        NORTH,
                        "",
                        new Endpoint("north", 9102),
                        Optional.of(new UntrustedText("no answer")),
                        0,
                        Optional.empty(),
                        false))));

    web.set(TestRule.to(SOUTH, WEST));

    assertThat(cluster.state.images().in(WEST))
        .singleElement()
        .matches(image -> image.source().orElseThrow().region().equals(SOUTH));
  }

  @Test
  void aCopyWithAnUnusableKeyDoesNotSaveASnapshot() {
    String key = cluster.key(ACME, SOUTH).value();
    web.copied("web", to(SOUTH, Optional.of(true), Optional.of(key)));
    cluster.done(
        ACME,
        new CatalogCommand.DeleteImage(
            Optional.empty(), image.imageId().value(), CatalogCommand.SnapshotRetention.KEEP));
    assertThat(new RegionRemovalCheck(cluster.state, NORTH).impact().onlyCopies()).isEmpty();

    cluster.done(ACME, new Command.ChangeKey(key, KeyAction.SCHEDULE_DELETION, Optional.of(7)));
    cluster.work();

    assertThat(remove(NORTH, false)).contains("only copy of snapshot");
  }

  private void startAgent(RegionId region, boolean hasSnapshots) {
    cluster.report(
        new ReportMessage.KeyRingChecked(
            TestStores.AGENT,
            region,
            Optional.empty(),
            Optional.of(
                new KeyRingDifferences(new KeyRingId("kr-1"), List.of(), List.of(), List.of())),
            Optional.empty(),
            false,
            Optional.empty(),
            hasSnapshots));
    web.recover(region);
  }

  @Test
  void aRuleWaitsForTheRebuildOfARegionThatReturnsWithItsStore() {
    web.set(TestRule.to().all());
    web.stop(SOUTH);
    remove(SOUTH, false);
    web.imported();
    web.administer(new RegionCommand.AddRegion(SOUTH, 1));
    startAgent(SOUTH, true);
    assertThat(web.availableIn(SOUTH)).isEmpty();
    assertThat(web.waitingReason(2, SOUTH)).endsWith("sealift rebuild --region south-1");

    web.administer(new Command.RebuildRegion(SOUTH.value(), Operation.Effect.ADD, List.of()));
    web.pass(ReplicationReconciler.POLL_INTERVAL);

    assertThat(web.availableIn(SOUTH)).containsExactly(1, 2);
  }

  @Test
  void anUnknownSnapshotInAKnownStoreStopsNoRule() {
    startAgent(SOUTH, false);
    startAgent(SOUTH, true);

    web.set(TestRule.to(SOUTH));

    assertThat(web.availableIn(SOUTH)).containsExactly(1);
  }
}
