package io.sealift.system.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.api.ImageApi;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.protocol.view.HostApi;
import io.sealift.security.signature.AccessKey;
import io.sealift.system.simulation.network.SiteCalls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The agent's real tasks work on the simulated network and disks. */
class AgentTasksTest extends CopyScenario {
  @Test
  void oneSeedGivesTheSameTraceTwice() throws Exception {
    List<String> first = traceOfCopies();
    closeCluster();
    var second = new AgentTasksTest();
    try {
      assertIterableEquals(first, second.traceOfCopies());
    } finally {
      second.closeCluster();
    }
  }

  /** The long link needs several connections, and the crash leaves a part to resume. */
  private List<String> traceOfCopies() throws Exception {
    cluster.network().setLink(south.machine(), Duration.ofMillis(40), 1 << 20);
    cluster.start();
    byte[] disk = randomDisk(8 * BLOCK);
    CopyJobId job = submit(request(importImage(north, "web", disk), south, west));
    await("most bytes have crossed", () -> bytes(north, south) > 6 * BLOCK);
    south.kill();
    south.start();
    assertContent(awaitImage(job), disk);
    byte[] next = nextVersion(disk);
    assertContent(copy(importImage(north, "web", next), south), next);
    cluster.simulation().note(cluster.simulation().handledEvents() + " events");
    return List.copyOf(cluster.simulation().trace());
  }

  @Test
  void aHostReadsACopyUntilItIsDeleted() throws Exception {
    cluster.start();
    byte[] disk = randomDisk(BLOCK + 4096);
    ImageId copy = copy(importImage(north, "web", disk), south);
    Path files = directory(copy);
    AccessKey key = newKey(KeyPermission.PULL, Optional.empty());
    SiteCalls host = hostAt(south);
    var web = new HostApi.ImageSelector(Optional.of("web"), Optional.empty());
    cluster.run(Duration.ofSeconds(5));

    assertThat(host.findImages(key, south.region(), web).images()).hasSize(1);
    assertThat(
            host.readDisk(
                key,
                south.region(),
                image(copy).disks().get(0).snapshotId(),
                SnapshotGeometry.ofSize(disk.length)))
        .isEqualTo(disk);

    office.call(ImageApi.DELETE_IMAGE.of(copy.value()), new ImageApi.ImageDeletion(false, true));
    await("the files are deleted", () -> Files.notExists(files));
  }

  @Test
  void aCopyWaitsForTheClosedPortsOfItsSource() throws Exception {
    cluster.start();
    byte[] disk = randomDisk(4096);
    ImageId source = importImage(south, "web", disk);
    cluster.network().closePorts(south.machine(), true);

    CopyJobId job = submit(request(source, west));
    cluster.run(Duration.ofMinutes(2));

    assertThat(target(job).waitingReason().orElseThrow().code().name())
        .isEqualTo("SOURCE_UNREACHABLE");
    cluster.network().closePorts(south.machine(), false);
    assertContent(awaitImage(job), disk);
  }
}
