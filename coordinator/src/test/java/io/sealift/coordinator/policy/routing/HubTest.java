package io.sealift.coordinator.policy.routing;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.RegionCommand;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.policy.copy.ReadSourceSelector;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.MissingStoreKeys;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.TestRegions;
import io.sealift.model.AgentId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.KeyRingCondition;
import io.sealift.protocol.message.CopyTargetRequest;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.TaskMessage;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The west fetches through its hub, the south. */
class HubTest {
  private final TestName web = new TestName();
  private final FakeRegions cluster = web.cluster;
  private final Image image = web.imported();

  @BeforeEach
  void hub() {
    assertThat(via(WEST, SOUTH)).isEmpty();
  }

  private String via(RegionId region, RegionId hub) {
    return web.administer(TestRegions.set(region, "'via':'%s'".formatted(hub)));
  }

  private CopyJobId copy(CopyTargetRequest... targets) {
    CopyJobId job =
        cluster.accepted(
            ACME, new Command.SubmitCopy(FakeRegions.copy("t-" + cluster.next(), image, targets)));
    web.work();
    return job;
  }

  private void assertCameFromHub(TargetCopy target) {
    assertThat(target.state()).isInstanceOf(TargetState.Available.class);
    assertThat(cluster.snapshot(target).source().map(SourceSnapshot::region)).contains(SOUTH);
  }

  @Test
  void aTargetWaitsForItsHubAndReadsItsCopy() {
    web.slow.add(SOUTH);
    CopyJobId job = copy(to(WEST), to(SOUTH));
    assertThat(web.waitingReason(cluster.target(job, WEST))).isEqualTo("waits for hub " + SOUTH);
    assertThat(cluster.state.queue().contains(new TargetId(job, WEST))).isFalse();
    assertThat(HubRouting.route(cluster.state, image.disks(cluster.state).toList(), WEST))
        .containsExactly(NORTH, SOUTH, WEST);

    web.recover(SOUTH);

    assertCameFromHub(cluster.target(job, WEST));
    assertThat(cluster.target(job, WEST).keyReference()).isEqualTo(KeyReference.DEFAULT);
  }

  @Test
  void aHubWithAnotherKeySharesNoDataKey() {
    CopyJobId job = copy(to(SOUTH, Optional.of(true), Optional.empty()), to(WEST));

    assertCameFromHub(cluster.target(job, WEST));
    assertThat(cluster.target(job, WEST).keyReference()).isEqualTo(KeyReference.DEFAULT);
  }

  @Test
  void theHubMustBeNamedUnlessItHasOrGetsTheImage() {
    assertThat(web.refusal(new Command.SubmitCopy(web.copy("web", to(WEST)))))
        .contains("add south-1 to the targets");
    web.slow.add(SOUTH);
    copy(to(SOUTH));
    CopyJobId later = copy(to(WEST));

    web.recover(SOUTH);

    assertCameFromHub(cluster.target(later, WEST));
  }

  @Test
  void aFailureOfTheHubFailsThoseBehindItAndARetryRestartsBoth() {
    web.slow.add(SOUTH);
    CopyJobId job = copy(to(SOUTH), to(WEST));
    cluster.fail(cluster.take(TaskMessage.PrepareTarget.class), FailureCode.NO_SPACE);
    web.recover(SOUTH);
    assertThat(cluster.target(job, WEST).state())
        .asString()
        .contains("the copy to hub south-1 has failed");

    cluster.control(job, Command.Action.RETRY);
    web.work();

    assertCameFromHub(cluster.target(job, WEST));
  }

  @Test
  void theHubsCopyStaysWhileItIsReadAndVmsReadItToo() {
    web.slow.add(WEST);
    CopyJobId job = copy(to(SOUTH), to(WEST));
    Command delete = TestName.delete("web:1", Optional.of(SOUTH), false);

    assertThat(web.refusal(delete)).contains(job.value());
    assertThat(
            ReadSourceSelector.select(
                    cluster.state, cluster.image(cluster.target(job, WEST)), any -> false)
                .region())
        .isEqualTo(SOUTH);
    web.recover(WEST);
    web.run(delete);
    assertThat(web.availableIn(SOUTH)).isEmpty();
  }

  @Test
  void aRuleNeedsTheHubAndNeverGoesAroundIt() {
    assertThat(web.refusal(TestRule.to(WEST).command())).contains("add south-1 to the rule");
    web.stop(SOUTH);
    web.set(TestRule.to().all());
    assertThat(web.availableIn(WEST)).isEmpty();

    web.recover(SOUTH);

    assertThat(
            web.versions.in(image.version(), WEST).flatMap(Image::source).map(Image.Source::region))
        .contains(SOUTH);
    assertThat(web.availableIn(WEST)).containsExactly(1);
  }

  @Test
  void cyclesAndLongRoutesAreRefusedAndAHubIsNotRemoved() {
    RegionId far = new RegionId("far");
    web.administer(new RegionCommand.AddRegion(far, 1));

    assertThat(via(SOUTH, SOUTH)).contains("through itself");
    assertThat(via(SOUTH, WEST)).contains("through itself");
    assertThat(via(SOUTH, NORTH)).isEmpty();
    assertThat(via(far, WEST)).contains("at most 2 hubs");
    assertThat(RegionSettings.of(cluster.state, far).via()).isEmpty();
    assertThat(web.administer(new RegionCommand.RemoveRegion(SOUTH.value(), true)))
        .contains("region set west-1 --via none");
  }

  @Test
  void aHubWithoutItsKeyRingHasNoUsableCopy() {
    copy(to(SOUTH));
    var problem =
        new KeyRingRecord.Problem(KeyRingCondition.MISSING, new AgentId("agent-1"), "no ring");
    var ring =
        new KeyRingRecord(
            SOUTH, Optional.empty(), Optional.empty(), Optional.of(problem), MissingStoreKeys.NONE);
    cluster.state.apply(ring.key(), ring);

    assertThat(HubRouting.copiesAtHub(cluster.state, SOUTH, image.disks(cluster.state).toList()))
        .isEmpty();
  }
}
