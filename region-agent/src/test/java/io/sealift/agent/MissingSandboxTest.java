package io.sealift.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.agent.importexport.ImportExportDirectory;
import io.sealift.copy.AgentId;
import io.sealift.disk.image.ImageFormat;
import io.sealift.disk.image.InspectedImage;
import io.sealift.disk.image.QemuImg;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * An agent's converter on machines that lack a program. Only a new process can have another PATH.
 */
@Tag("slow")
class MissingSandboxTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "bwrap,install the package qemu-utils",
    "qemu-img,install the package bubblewrap",
    "qemu-img bwrap,bwrap does not work here (no namespaces)"
  })
  void anAgentRefusesToConvertAndSaysWhy(String programs, String reason) throws Exception {
    for (String name : programs.split(" ", -1)) {
      Path program =
          Files.writeString(
              directory.resolve(name), "#!/bin/sh\n: >\"$0.ran\"; echo no namespaces; exit 1\n");
      Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    }
    ProcessBuilder java =
        new ProcessBuilder(
            System.getProperty("java.home") + "/bin/java",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            getClass().getName(),
            reason);
    java.environment().put("PATH", directory.toString());

    Process process = java.directory(directory.toFile()).redirectErrorStream(true).start();

    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(said).isZero();
    assertThat(directory.resolve("qemu-img.ran")).doesNotExist();
  }

  /** Expects the reason of the refusal as its argument. */
  public static void main(String[] arguments) throws Exception {
    RegionAgentSettings settings =
        RegionAgentConfig.of(
            RegionAgentConfig.read(
                Optional.empty(),
                Map.of(
                    "SEALIFT_AGENT_ID",
                    "north-1",
                    "SEALIFT_AGENT_REGION",
                    "north",
                    "SEALIFT_KAFKA_BOOTSTRAP_SERVERS",
                    "localhost:9092",
                    "SEALIFT_AGENT_STORE_DIRECTORY",
                    "store",
                    "SEALIFT_AGENT_KEY_RING_DIRECTORY",
                    "keys",
                    "SEALIFT_EXCHANGE_DIRECTORY",
                    "exchange",
                    "SEALIFT_EXCHANGE_CONVERSION",
                    "true")));
    Optional<QemuImg> converter = settings.exchange().orElseThrow().converter();
    ImportExportDirectory exchange =
        ImportExportDirectory.open(
            Files.createDirectory(Path.of("exchange")),
            Files.createDirectory(Path.of("store")),
            new AgentId("north-1"),
            converter);
    InspectedImage disk = InspectedImage.raw(Files.write(Path.of("disk"), new byte[512]));

    exchange.requireExportFormat("raw");
    exchange.requireExportFormat("qcow2");
    assertThatThrownBy(() -> exchange.requireExportFormat("vhd"))
        .hasMessageContaining(arguments[0]);
    assertThatThrownBy(() -> converter.orElseThrow().convert(disk, ImageFormat.VHD, Path.of("out")))
        .hasMessageContaining(arguments[0]);
  }
}
