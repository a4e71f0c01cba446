package io.sealift.app.layout;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemdServicesTest {
  @Test
  void servicesMayWriteInOtherPlacesAndNeedNoDriveForBackups(@TempDir Path root)
      throws IOException {
    MachineLayout layout = MachineLayout.in(root);
    SettingsFile agent = new SettingsFile(Role.AGENT, layout);
    agent.set(SettingsFile.KEY_RING, "/srv/keys");
    agent.set(SettingsFile.STORE, "/srv/store");

    new SystemdServices(layout).allowDirectories(agent, root);

    assertThat(root.resolve("sealift-region-agent.service.d/directories.conf"))
        .content()
        .contains("ReadWritePaths=\"/srv/keys\" \"/srv/store\"");

    SettingsFile coordinator = new SettingsFile(Role.COORDINATOR, layout);
    coordinator.set("coordinator.backup-directory", "/mnt/nas");
    new SystemdServices(layout).allowDirectories(coordinator, root);
    assertThat(root.resolve("sealift-coordinator.service.d/directories.conf"))
        .content()
        .contains("\"-/mnt/nas\"")
        .containsOnlyOnce("/mnt/nas");
  }
}
