package io.sealift.system.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.view.HostApi;
import io.sealift.security.signature.AccessKey;
import io.sealift.system.simulation.network.SiteCalls;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The timeouts after which a site and its head office notice that they have lost each other. */
class SiteAloneTest extends CopyScenario {
  private static final HostApi.ImageSelector WEB =
      new HostApi.ImageSelector(Optional.of("web"), Optional.empty());

  private final SiteCalls host = hostAt(south);
  private final byte[] disk = randomDisk(4096);
  private SnapshotId snapshot;
  private AccessKey key;

  @BeforeEach
  void logIn() throws Exception {
    cluster.start();
    snapshot = image(importImage(south, "web", disk)).disks().get(0).snapshotId();
    key = newKey(KeyPermission.PULL, Optional.empty());
    cluster.run(Duration.ofSeconds(5));
  }

  private void assertReads() throws Exception {
    assertThat(host.readDisk(key, south.region(), snapshot, SnapshotGeometry.ofSize(disk.length)))
        .isEqualTo(disk);
  }

  /** The agent still reaches Kafka, so only the missing announcements show the outage. */
  @Test
  void hostsKeepReadingAndLearnThatTheHeadOfficeIsOff() throws Exception {
    office.stop();
    assertThat(host.findImages(key, south.region(), WEB).alone()).isEmpty();

    for (int step = 0; step <= 10; step++) {
      cluster.run(AgentMessage.RESTING_HEARTBEAT_TIMEOUT.dividedBy(10));
      assertReads();
    }

    assertThat(host.findImages(key, south.region(), WEB).alone()).isPresent();
  }

  @Test
  void aRestartedHeadOfficeNamesASiteThatIsBehindUntilItCatchesUp() throws Exception {
    south.machine().cutOff(true);
    office.stop();
    office.start();
    await("the head office is ready", office::isReady);

    disable(key);

    awaitProblem("south is behind");
    assertReads();
    south.machine().cutOff(false);
    await("the site has caught up", () -> !office.problems().toString().contains("is behind"));
    cluster.run(Duration.ofSeconds(5));
    assertThatThrownBy(this::assertReads).hasMessageContaining("unknown or disabled");
  }
}
