package io.sealift.app.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.RegionId;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What {@code up} prints when the cluster is ready. */
class WelcomeMessageTest {
  private static final int COLUMNS = 80;

  @Test
  void aNewUserSeesTheConsoleTheKeyAndTheNextCommands() {
    List<String> lines = steps(".sealift", "north", "south", "west");

    assertThat(lines)
        .contains(
            "  Console     http://127.0.0.1:8080/console/",
            "Or open the console, signed in: ./sealift console",
            "  Access key  .sealift/client.env",
            "  Login       context trial",
            "  ./sealift image import web.qcow2 --region north",
            "  ./sealift image copy web --to south,west --wait")
        .allMatch(line -> line.length() <= COLUMNS)
        .noneMatch(line -> line.contains("SEALIFT_DIR"));
  }

  @Test
  void withoutASavedLoginTheDirectoryIsNamedForTheNextCommands() {
    List<RegionId> regions = List.of(new RegionId("a"));
    WelcomeMessage steps =
        new WelcomeMessage(
            "sealift", Path.of("/srv/my cluster"), "", "", regions, Optional.empty());

    assertThat(steps("/srv/my cluster", "a")).noneMatch(line -> line.contains("SEALIFT_DIR"));
    assertThat(steps.lines()).contains("  export SEALIFT_DIR='/srv/my cluster'");
  }

  @Test
  void aSingleRegionHasNoTargetForACopy() {
    assertThat(steps(".sealift", "a")).noneMatch(line -> line.contains("copy web"));
  }

  private static List<String> steps(String directory, String... regions) {
    return new WelcomeMessage(
            "./sealift",
            Path.of(directory),
            "http://127.0.0.1:8080",
            "http://127.0.0.1:9104/metrics",
            Stream.of(regions).map(RegionId::new).toList(),
            Optional.of("trial"))
        .lines();
  }
}
