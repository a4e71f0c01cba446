package io.sealift.system.installation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The agent's service must allow the sandbox of {@code qemu-img}. Otherwise {@code qemu-img} runs
 * without it, and nothing else fails.
 */
class ServiceSandboxTest {
  private static final Path SERVICE = Path.of("../dist/systemd/sealift-region-agent.service");

  /** The sandbox needs namespaces, and a {@code /proc} on which systemd has mounted nothing. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "RestrictNamespaces",
        "SystemCallFilter",
        "ProcSubset",
        "ProtectHostname",
        "ProtectKernelLogs",
        "ProtectKernelTunables",
        "ProtectProc"
      })
  void theServiceHasNoSettingThatBreaksTheSandbox(String setting) throws IOException {
    assertThat(Files.readAllLines(SERVICE)).noneMatch(line -> line.startsWith(setting + "="));
  }

  @Test
  void theBackupHasTheSandboxOfTheCoordinator() throws IOException {
    List<String> sandbox =
        Files.readAllLines(SERVICE.resolveSibling("sealift-coordinator.service")).stream()
            .dropWhile(line -> !line.startsWith("ProtectSystem="))
            .takeWhile(line -> !line.isEmpty())
            .toList();

    assertThat(Files.readAllLines(SERVICE.resolveSibling("sealift-backup.service")))
        .containsAll(sandbox);
  }
}
