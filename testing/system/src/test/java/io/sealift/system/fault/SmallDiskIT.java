package io.sealift.system.fault;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.testing.RealDisk;
import io.sealift.system.process.SealiftProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The fault sweep runs beside tests that create mount namespaces. */
class SmallDiskIT {
  @Test
  void powerReturnsWhileAnotherNamespaceHasTheMount(@TempDir(factory = RealDisk.class) Path work)
      throws IOException {
    try (SmallDisk disk = new SmallDisk(work)) {
      requirePrograms("mkfs.ext4");
      assumeMachine(disk.isOwn(), "needs ext4 and the right to mount");
      try (SealiftProcess other =
          SealiftProcess.startShell(
              work, Map.of(), "unshare --mount sh -c 'echo ready; exec cat'")) {
        other.awaitLine("ready");

        disk.cutPower();
        disk.restorePower();

        assertThat(Files.writeString(disk.root().resolve("file"), "new")).hasContent("new");
        assertThat(other.isAlive()).isTrue();
      }
    }
  }
}
