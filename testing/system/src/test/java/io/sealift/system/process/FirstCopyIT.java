package io.sealift.system.process;

import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of the README, in a shell, with a real qcow2 file. */
class FirstCopyIT {
  private static final Path REPOSITORY = Path.of("..", "..").toAbsolutePath().normalize();

  @TempDir Path directory;

  @Test
  void theCommandsOfTheReadmeCopyAnImage() throws IOException {
    requirePrograms("qemu-img");
    Path disk = DiskImages.write(directory.resolve("disk.raw"), 12, 7);
    Path image = directory.resolve("web.qcow2");
    Shell.run("qemu-img", "convert", "-O", "qcow2", disk.toString(), image.toString());
    SealiftProcess.install(directory);
    List<String> commands = commandsOfReadme();
    assertThat(commands).hasSize(4).first().asString().startsWith("./sealift up ");

    try (SealiftProcess cluster = run(commands.get(0))) {
      cluster.awaitLine("  ./sealift image copy web --to south,west --wait");
      for (String command : commands.subList(1, commands.size())) {
        try (SealiftProcess process = run(command)) {
          assertThat(process.awaitExit()).as("%s: %s", command, process.err()).isZero();
        }
      }
      Terminal terminal = new Terminal(directory, directory.resolve(".sealift"));
      JsonNode images = terminal.here("image", "list", "web").path("images");
      assertThat(images.findValuesAsText("region"))
          .containsExactlyInAnyOrder("north", "south", "west");
      assertThat(images.findValuesAsText("status")).containsOnly("AVAILABLE");
      for (JsonNode copy : images) {
        terminal.assertExportIsSame(
            copy.path("imageId").asText(), copy.path("region").asText(), disk);
      }
    }
  }

  private SealiftProcess run(String command) {
    return SealiftProcess.startShell(directory, Map.of(), command);
  }

  private static List<String> commandsOfReadme() throws IOException {
    String readme = Files.readString(REPOSITORY.resolve("README.md"));
    // DemoIT runs the demo, and this is one of the tests.
    return readme.lines().filter(line -> line.matches("[.]/sealift (?!demo$|test$).*")).toList();
  }
}
