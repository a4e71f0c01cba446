package io.sealift.coordinator.decision.key;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.model.AgentId;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.KeyRingCondition;
import io.sealift.protocol.message.DirectiveMessage;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.WrappedKey;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KeyDirectivesTest {
  @Test
  void aChangedKeyRingDoesNotSendTheRegionsKeysAgain() {
    FakeRegions cluster = new FakeRegions();
    RegionId region = new RegionId("south");
    BatchChanges changes = new BatchChanges(cluster.state, cluster.now);
    changes.put(
        new RegionKey(
            new KeyDescription(
                new KeyId("key-1"),
                region,
                Optional.empty(),
                KeyState.ENABLED,
                1,
                "",
                cluster.now,
                Optional.empty(),
                Optional.empty(),
                0)));
    KeyRingRecord ring = KeyRingRecord.of(cluster.state, region);
    changes.put(ring);
    changes.clear();

    changes.put(
        ring.withProblem(
            Optional.of(
                new KeyRingRecord.Problem(
                    KeyRingCondition.MISSING, new AgentId("south-1"), "gone"))));

    assertThat(KeyDirectiveFactory.changed(changes))
        .singleElement()
        .isInstanceOf(DirectiveMessage.KeyRingAccepted.class);
  }

  @Test
  void agentsLearnOfTheFirstDiskUnderVault() {
    FakeRegions cluster = new FakeRegions();
    Snapshot disk = cluster.image(0).disks(cluster.state).findFirst().orElseThrow();
    BatchChanges changes = new BatchChanges(cluster.state, cluster.now);
    WrappedKey underVault = new WrappedKey(new KeyId("key-1"), 1, "dmF1bHQ6djE6AAAA");

    changes.put(
        disk.prepared(new PreparedSnapshot(disk.snapshotId(), new SealId("c-1"), underVault)));

    assertThat(KeyDirectiveFactory.changed(changes))
        .singleElement()
        .isInstanceOfSatisfying(
            DirectiveMessage.KeyRingAccepted.class, ring -> assertThat(ring.needsVault()).isTrue());

    changes.clear();
    changes.put(
        cluster
            .state
            .snapshot(disk.snapshotId())
            .orElseThrow()
            .withSnapshotId(new SnapshotId("s-second")));
    assertThat(KeyDirectiveFactory.changed(changes)).as("all sites would read it").isEmpty();
  }
}
