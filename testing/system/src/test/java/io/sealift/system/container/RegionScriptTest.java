package io.sealift.system.container;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code deploy/compose/region}, which writes regions into the cluster's files; needs no engine.
 */
class RegionScriptTest {
  private static final Path COMPOSE = Path.of("../../deploy/compose");
  private static final List<String> FILES = List.of("compose.yaml", "prometheus.yml");

  @TempDir private Path work;

  @BeforeEach
  void copy() throws IOException {
    Files.copy(COMPOSE.resolve("region"), work.resolve("region"));
    for (String file : FILES) {
      Files.copy(COMPOSE.resolve(file), work.resolve(file));
    }
  }

  private int region(String... arguments) throws IOException, InterruptedException {
    List<String> line = new ArrayList<>(List.of("bash", "region"));
    line.addAll(List.of(arguments));
    return new ProcessBuilder(line)
        .directory(work.toFile())
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .start()
        .waitFor();
  }

  private String text(String file) throws IOException {
    return Files.readString(work.resolve(file));
  }

  @Test
  void aNewRegionHasAllThatTheOthersHaveAndLeavesNothingBehind() throws Exception {
    assertThat(region("add", "east")).isZero();

    for (String file : FILES) {
      // A new region joins by token, so the set-up of the first start does not know it.
      String rest =
          text(file).replaceAll(".*(SEALIFT_REGIONS|--regions|authority/agent-).*west.*", "");
      assertThat(rest.split("\\beast\\b", -1)).as(file).hasSameSizeAs(rest.split("\\bwest\\b", -1));
    }
    assertThat(text("prometheus.yml")).contains("agent-west, agent-east]");

    assertThat(region("remove", "east")).isZero();
    for (String file : FILES) {
      assertThat(text(file)).isEqualTo(Files.readString(COMPOSE.resolve(file)));
    }
  }

  @Test
  void theFirstRegionCanBeTakenOutToo() throws Exception {
    assertThat(region("remove", "north")).isZero();

    for (String file : FILES) {
      assertThat(text(file)).doesNotContain("north").contains("south");
    }
  }

  @Test
  void whatIsThereIsNotAddedAndWhatIsNotIsNotTakenOut() throws Exception {
    assertThat(region("add", "west")).isOne();
    assertThat(region("remove", "east")).isOne();
    assertThat(region("add", "no name")).isEqualTo(2);

    assertThat(text("compose.yaml")).isEqualTo(Files.readString(COMPOSE.resolve("compose.yaml")));
  }
}
