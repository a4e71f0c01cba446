package io.sealift.app.layout;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.app.setup.ServerSetup;
import io.sealift.app.setup.SettingOverrides;
import io.sealift.coordinator.tunnel.LocalTargets;
import io.sealift.model.RegionId;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HeadOfficeRolesTest {
  @TempDir private Path site;

  private void setUp(Map<String, String> settings) throws Exception {
    ServerSetup server =
        ServerSetup.of(MachineLayout.in(site), "north.example", new RegionId("north"));
    server.apply(new SettingOverrides(settings));
    for (SettingsFile role : server.roles()) {
      role.save();
    }
  }

  private LocalTargets targets() throws IOException {
    return HeadOfficeRoles.targets(Optional.of(Role.COORDINATOR.fileIn(site)));
  }

  private Optional<String> url() throws IOException {
    return HeadOfficeRoles.coordinatorUrl(Optional.of(Role.AGENT.fileIn(site))).map(URI::toString);
  }

  @Test
  void theRolesFindEachOtherOnLoopback() throws Exception {
    setUp(Map.of("broker.local-port", "20001", "coordinator.port", "443"));

    assertThat(targets().brokerPorts()).containsExactly(20001);
    assertThat(targets().agent().orElseThrow().control()).hasToString("127.0.0.1:9102");
    assertThat(url()).hasValue("https://localhost:443");
    assertThat(Role.COORDINATOR.fileIn(site))
        .content()
        .contains("join-url = https://north.example\n");
  }

  @Test
  void aRoleThatListensOnOneAddressIsCalledThere() throws Exception {
    setUp(Map.of("agent.bind-host", "10.0.0.5", "coordinator.bind-host", "10.0.0.6"));

    assertThat(targets().agent().orElseThrow().block()).hasToString("10.0.0.5:9103");
    assertThat(url()).hasValue("https://10.0.0.6:8080");
  }

  @Test
  void anotherKafkaAndAChangingPortAreNoTargets() throws Exception {
    setUp(Map.of(SettingsFile.KAFKA, "kafka.example:9092", "agent.block-port", "0"));

    assertThat(targets()).isEqualTo(LocalTargets.NONE);
  }

  @Test
  void missingAndUnusedFilesNameNothing() throws Exception {
    assertThat(url()).isEmpty();
    setUp(Map.of());
    assertThat(HeadOfficeRoles.targets(Optional.of(site.resolve("second.properties"))))
        .isEqualTo(LocalTargets.NONE);

    Files.delete(Role.KAFKA.fileIn(site));
    Files.delete(Role.AGENT.fileIn(site));

    assertThat(targets()).isEqualTo(LocalTargets.NONE);
  }

  @Test
  void aNewHostAndANewAuthorityKeepThePortThatSitesForward() throws Exception {
    RegionId north = new RegionId("north");
    setUp(Map.of("coordinator.port", "443"));
    int port = targets().brokerPorts().get(0);
    ServerSetup moved = ServerSetup.of(MachineLayout.in(site), "new.example", north);
    moved.createCertificates(north, true);

    assertThat(moved.changeHost(north, "sealift")).contains("  sealift join https://new.example");
    assertThat(targets().brokerPorts()).containsExactly(port);
  }
}
