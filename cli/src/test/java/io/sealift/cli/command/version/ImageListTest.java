package io.sealift.cli.command.version;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.cli.WithCoordinator;
import io.sealift.coordinator.api.MemoryCoordinator;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImageListTest extends WithCoordinator {
  @Test
  void eachVersionIsARowAndEachRegionAColumn() {
    engine.ago(
        Duration.ofHours(3),
        () -> {
          imported("web");
          json("key create prod --region south");
          json("image replicate web --to south=prod,west");
          json("image pin web:1");
          json("key disable prod");
          engine.hold("west");
          imported("web");
        });
    engine.finish("west", 2);

    assertThat(run("image list").out().lines())
        .containsExactly(
            "NAME  VERSION             CREATED  SIZE     STORED    ADDED     north  south        "
                + " west",
            "web   2                   3 h ago  1.0 MiB  16.4 KiB  16.4 KiB  ok     waiting      "
                + " 25 %",
            "web   1 (latest, pinned)  3 h ago  1.0 MiB  16.4 KiB  16.4 KiB  ok     key disabled "
                + " ok",
            "",
            "web goes to south=prod, west; keeps all versions",
            "web is behind in south (2 versions), west (1 version)",
            "web:2 in south: key prod is disabled; give the rule another key, or enable this one:"
                + " sealift key enable prod --region south",
            "web:1 in south: its key is disabled; to enable it: sealift key enable prod --region"
                + " south");
  }

  @Test
  void aSharedImageIsListedButNeverUnderABareName() {
    imported("web");
    json("image share web bob");
    key = MemoryCoordinator.BOB;

    assertThat(run("image list").out()).contains("alice/web  1 (latest)");
    assertThat(
            Stream.of("--json", "alice/web", "web", "eve/web")
                .filter(option -> run("image list " + option).out().contains("alice/web")))
        .containsExactly("--json", "alice/web");
  }

  @Test
  @Tag("gate")
  void thirtyRegionsAreSummedUp(@TempDir Path files) {
    List<String> sites = IntStream.range(0, 30).mapToObj(number -> "site-" + number).toList();
    startOver(files, sites);
    engine.imported(ALICE, "site-0", "web");
    engine.hold("site-7");
    json("image replicate web --to all");
    engine.finish("site-7", 2);

    assertThat(run("image list").out().lines())
        .element(1)
        .asString()
        .endsWith("  29 of 30 ok; site-7 25 %");
  }
}
