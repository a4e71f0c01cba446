package io.sealift.cli.command.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.cli.CliRun;
import io.sealift.cli.WithTransfers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The files of an interrupted export change before it continues. A segment has four blocks. */
@Tag("gate")
class DamagedExportTest extends WithTransfers {
  private Path system;
  private Path output;

  @BeforeEach
  void exportTwoOfThreeSegments() throws IOException {
    system = disk("system.raw", 1 << 20, 0, 5, 9);
    output = directory.resolve("out.raw");
    importing(system);
    interruptAt(agent.requests.get() + 3);
    assertThat(exporting("golden:1", output, "--connections", "1").exitCode()).isEqualTo(130);
    agent.fault = n -> 0;
  }

  /** Data and a hole of a finished segment, a hole of a missing one, and an empty segment. */
  @ParameterizedTest
  @CsvSource({"5, 2", "6, 2", "10, 1", "14, 1"})
  void damageAtAnyPlaceIsRepaired(int block, int receivedBlocks) throws IOException {
    change(directory.resolve("out.raw.part"), block);

    CliRun run = exporting("golden:1", output);

    assertThat(Files.mismatch(system, output)).as(run.err()).isEqualTo(-1);
    assertThat(run.json().path("receivedBytes").asInt()).isEqualTo(receivedBlocks * BLOCK);
  }

  @Test
  void aSegmentThatIsWronglyListedAsFinishedIsReceived() throws IOException {
    Files.writeString(
        directory.resolve("out.raw.part.state"), "2 65536\n3 65536\n", StandardOpenOption.APPEND);

    CliRun run = run("image export golden:1 -o " + output);

    assertThat(Files.mismatch(system, output)).as(run.err()).isEqualTo(-1);
    assertThat(run.err()).contains("out.raw.part differed from the image");
  }

  @Test
  void anExportThatKeepsFailingSaysWhy() throws IOException {
    int before = agent.requests.get();
    agent.fault = n -> n <= before + 4 ? 401 : 0;

    CliRun run = run("image export golden:1 -o %s --connections 1".formatted(output));

    assertThat(Files.mismatch(system, output)).as(run.err()).isEqualTo(-1);
    assertThat(run.err()).containsOnlyOnce("; trying again");
  }

  /** A second export has taken the name, after a cleaning job removed the files of this one. */
  @Test
  void anExportWhoseFileIsReplacedMeanwhileFails() {
    Path part = directory.resolve("out.raw.part");
    agent.fault =
        n -> {
          try {
            Files.move(
                Files.write(directory.resolve("other"), new byte[1 << 20]),
                part,
                StandardCopyOption.REPLACE_EXISTING);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          return 0;
        };

    CliRun run = exporting("golden:1", output, "--connections", "1");

    assertThat(run.exitCode()).isNotZero();
    assertThat(run.out() + run.err())
        .contains("out.raw.part was removed or changed during the export");
    assertThat(output).doesNotExist();
  }
}
