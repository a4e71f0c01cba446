package io.sealift.system.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.simulation.runtime.SimulatedMachine;
import io.sealift.system.simulation.site.SimulatedSite;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The files of a running agent are copied, and a second agent starts from the copy. */
class ClonedAgentTest extends CopyScenario {
  @Test
  void aRebootedCloneReplacesAnOriginalThatIsAwayAndTheOriginalThenYields() throws Exception {
    cluster.start();
    importImage(south, "web", randomDisk(4096));
    SimulatedSite clone = south.cloneTo(new SimulatedMachine("clone"));
    try {
      clone.start();
      awaitProblem("the first at south:");
      south.pause(true);
      cluster.run(Duration.ofMinutes(3));
      assertThat(clone.isReady()).as("a clone works without a reboot").isFalse();

      reboot(clone);
      await("the clone works", clone::isReady);
      south.pause(false);
      await("the original ends", () -> !south.isRunning());

      assertThat(south.failure().orElseThrow()).contains("another machine has become agent");
      byte[] disk = randomDisk(4096);
      assertContent(copy(importImage(south, "db", disk), west), disk);
      south.start();
      awaitProblem("the first at clone:");
      assertThat(south.isReady()).isFalse();
    } finally {
      clone.kill();
    }
  }

  /** To an agent, another lock file looks like a reboot. The old one keeps its inode in use. */
  private static void reboot(SimulatedSite site) throws IOException {
    site.stop();
    Files.move(
        site.storeDirectory().resolve("agents/" + site.settings().agentId() + ".lock"),
        site.directory().resolve("old.lock"));
    site.start();
  }
}
