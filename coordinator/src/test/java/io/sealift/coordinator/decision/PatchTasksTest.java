package io.sealift.coordinator.decision;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.state.TestRegions;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TransferMode;
import io.sealift.protocol.ticket.TransferTicket;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which tasks may use a patch, and between which versions. */
final class PatchTasksTest {
  private final TestName web = new TestName();
  private final FakeRegions cluster = web.cluster;

  /** Lets a slow region prepare its copy, and returns its first segment's task. */
  private TaskMessage.CopySegment firstSegment() {
    cluster.perform(cluster.take(TaskMessage.PrepareTarget.class));
    return cluster.all(TaskMessage.CopySegment.class).findFirst().orElseThrow();
  }

  private SnapshotId firstVersionIn(RegionId region) {
    return web.image(1, region).snapshots().get(0);
  }

  private TransferTicket.PatchBase pair(RegionId site, RegionId source) {
    return new TransferTicket.PatchBase(firstVersionIn(site), Optional.of(firstVersionIn(source)));
  }

  /**
   * Lets the rule bring a first version to all its regions. The south then waits with the second.
   */
  private void replicate(TestRule rule, Optional<String> importTransfer) {
    web.imported();
    web.set(rule);
    web.slow.add(SOUTH);
    web.imported(ACME, web.request("web", empty(), empty(), empty()).withTransfer(importTransfer));
  }

  @Test
  void aRuleUsesAPatchOnAnyLink() {
    replicate(TestRule.to(SOUTH), empty());

    TaskMessage.CopySegment task = firstSegment();

    assertThat(task.transfer()).isEqualTo(TransferMode.COMPACT);
    assertThat(task.patch()).contains(new TaskMessage.Patch(true, false));
    assertThat(cluster.pairOf(task)).contains(pair(SOUTH, NORTH));
  }

  @Test
  void aSingleCopyLeavesTheChoiceToTheAgent() {
    web.imported();
    web.copied("web", FakeRegions.to(SOUTH));
    web.imported();
    web.slow.add(SOUTH);
    web.copied("web", FakeRegions.to(SOUTH));

    TaskMessage.CopySegment task = firstSegment();

    assertThat(task.transfer()).isEqualTo(TransferMode.AUTO);
    assertThat(cluster.pairOf(task)).contains(pair(SOUTH, NORTH));
  }

  @Test
  void aRuleDoesNotForceAPatchOnADiskThatIsStoredUncompressed() {
    replicate(TestRule.to(SOUTH), Optional.of("plain"));

    TaskMessage.CopySegment task = firstSegment();

    assertThat(task.snapshot().compressed()).isFalse();
    assertThat(task.transfer()).isEqualTo(TransferMode.AUTO);
  }

  @ParameterizedTest
  @CsvSource({"plain, PLAIN, true", "full, FULL, false"})
  void aRuleCanRefusePatches(String mode, TransferMode transfer, boolean usesEqualBlocks) {
    replicate(TestRule.to(SOUTH).transfer(mode), empty());

    TaskMessage.CopySegment task = firstSegment();

    assertThat(task.transfer()).isEqualTo(transfer);
    assertThat(task.base().isPresent()).isEqualTo(usesEqualBlocks);
    assertThat(task.patch()).isEmpty();
    assertThat(cluster.pairOf(task)).isEmpty();
  }

  @Test
  void aFirstCopyHasNoPatch() {
    web.imported();
    web.slow.add(SOUTH);
    web.set(TestRule.to(SOUTH));

    TaskMessage.CopySegment task = firstSegment();

    assertThat(task.patch()).isEmpty();
    assertThat(cluster.pairOf(task)).isEmpty();
  }

  @Test
  void aHubKeepsThePatchAndItsSiteAsksForTheHubsOwnPair() {
    assertThat(web.administer(TestRegions.set(WEST, "'via':'%s'".formatted(SOUTH)))).isEmpty();
    replicate(TestRule.to(SOUTH, WEST), empty());
    TaskMessage.CopySegment ofHub = firstSegment();
    web.slow.add(WEST);
    web.recover(SOUTH);

    TaskMessage.CopySegment ofSite = firstSegment();

    assertThat(ofHub.patch()).contains(new TaskMessage.Patch(true, true));
    assertThat(ofHub.base()).contains(firstVersionIn(SOUTH));
    assertThat(ofSite.patch()).contains(new TaskMessage.Patch(true, false));
    assertThat(cluster.pairOf(ofSite)).contains(pair(WEST, SOUTH));
  }
}
