package io.sealift.system.installation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** All services that handle keys have the same protection by systemd. */
class ServiceSandboxTest {
  private static final Path SERVICES = Path.of("../../deploy/dist/systemd");

  /** TutorialIT shows the effect, but only in the rotation. */
  @ParameterizedTest
  @ValueSource(strings = {"sealift-region-agent.service", "sealift-serve.service"})
  void aServiceThatVmsNeedStartsWithoutAWritableTmp(String service) throws IOException {
    assertThat(Files.readAllLines(SERVICES.resolve(service)))
        .contains("DevicePolicy=closed")
        .doesNotContain("PrivateDevices=yes");
  }

  @ParameterizedTest
  @ValueSource(strings = {"sealift-region-agent.service"})
  void aServiceHasTheSandboxOfTheCoordinator(String service) throws IOException {
    List<String> sandbox =
        Files.readAllLines(SERVICES.resolve("sealift-coordinator.service")).stream()
            .dropWhile(line -> !line.startsWith("ProtectSystem="))
            .takeWhile(line -> !line.isEmpty())
            // Only the coordinator may bind port 443.
            .filter(line -> !line.startsWith("#") && !line.endsWith("=CAP_NET_BIND_SERVICE"))
            .toList();

    assertThat(Files.readAllLines(SERVICES.resolve(service)))
        .containsAll(sandbox)
        .contains("CapabilityBoundingSet=");
  }
}
