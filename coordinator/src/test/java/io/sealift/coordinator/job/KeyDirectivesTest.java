package io.sealift.coordinator.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.job.batch.Changes;
import io.sealift.coordinator.job.key.KeyDirectives;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.copy.KeyId;
import io.sealift.copy.SealId;
import io.sealift.protocol.DirectiveMessage;
import io.sealift.protocol.PreparedSnapshot;
import io.sealift.protocol.WrappedKey;
import org.junit.jupiter.api.Test;

class KeyDirectivesTest {
  @Test
  void agentsLearnOfTheFirstDiskUnderVault() {
    TestCluster cluster = new TestCluster();
    Snapshot disk = cluster.image(0).disks(cluster.state).findFirst().orElseThrow();
    Changes changes = new Changes(cluster.state, cluster.now);
    WrappedKey underVault = new WrappedKey(new KeyId("key-1"), 1, "dmF1bHQ6djE6AAAA");

    changes.put(
        disk.prepared(new PreparedSnapshot(disk.snapshotId(), new SealId("c-1"), underVault)));

    assertThat(KeyDirectives.changed(cluster.state, changes.records()))
        .singleElement()
        .isInstanceOfSatisfying(
            DirectiveMessage.KeyRingAccepted.class, ring -> assertThat(ring.needsVault()).isTrue());
  }
}
