package io.sealift.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ImageListTest {

  private final FakeCoordinator coordinator = new FakeCoordinator();

  @AfterEach
  void stop() {
    coordinator.close();
  }

  private static String version(int number, String more, Stream<String> copies) {
    return "{\"version\":%d,\"createdAt\":\"%s\",\"sizeBytes\":1048576,%s,\"regions\":[%s]}"
        .formatted(
            number,
            Instant.now().minus(Duration.ofDays(7)),
            more,
            copies.collect(Collectors.joining(",")));
  }

  private static String copy(String region, String state) {
    return "{\"region\":\"%s\",\"state\":\"%s\",\"progress\":41%s}"
        .formatted(region, state, state.equals("MISSING") ? ",\"reason\":\"no agent\"" : "");
  }

  private String list(String... versions) {
    coordinator.replies.put(
        "GET /v1/families",
        new FakeCoordinator.Reply(
            200,
            "{\"families\":[{\"name\":\"web\",\"versions\":[%s]}]}"
                .formatted(String.join(",", versions))));
    return CliRun.of(coordinator.environment(), "image", "list").out();
  }

  @Test
  void eachVersionIsARowAndEachRegionAColumn() {
    String table =
        list(
            version(
                8,
                "\"state\":\"CANDIDATE\"",
                Stream.of(
                    copy("north", "AVAILABLE"),
                    copy("south", "MISSING"),
                    copy("west", "CREATING"))),
            version(
                7,
                "\"latest\":true,\"pinned\":true",
                Stream.of(copy("north", "KEY_DISABLED"), copy("west", "AVAILABLE"))));

    assertThat(table.lines())
        .containsExactly(
            "NAME  VERSION             CREATED  SIZE     north         south    west",
            "web   8                   7 d ago  1.0 MiB  ok            waiting  41 %",
            "web   7 (latest, pinned)  7 d ago  1.0 MiB  key disabled  -        ok",
            "",
            "web:8 in south: no agent");
  }

  @Test
  void thirtyRegionsAreSummedUp() {
    String table =
        list(
            version(
                1,
                "\"latest\":true",
                IntStream.range(0, 30)
                    .mapToObj(
                        region -> copy("site-" + region, region == 7 ? "CREATING" : "AVAILABLE"))));

    assertThat(table.lines()).last().asString().endsWith("  29 of 30 ok; site-7 41 %");
  }

  @Test
  void aSharedImageIsListedButNeverUnderABareName() {
    String family =
        "{\"families\":[{\"name\":\"web\",\"owner\":\"eve\",\"versions\":[%s]}]}"
            .formatted(version(1, "\"latest\":true", Stream.of(copy("north", "AVAILABLE"))));
    for (String query : List.of("owner=others", "name=web&owner=others")) {
      coordinator.replies.put("GET /v1/families?" + query, new FakeCoordinator.Reply(200, family));
    }
    coordinator.replies.put("GET /v1/images", new FakeCoordinator.Reply(200, "{}"));

    assertThat(list()).contains("eve/web  1 (latest)");
    assertThat(
            Stream.of("--json", "eve/web", "web", "bob/web")
                .filter(
                    option ->
                        CliRun.of(coordinator.environment(), "image", "list", option)
                            .out()
                            .contains("eve/web")))
        .containsExactly("--json", "eve/web");
  }
}
