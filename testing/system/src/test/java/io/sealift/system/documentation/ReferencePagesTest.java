package io.sealift.system.documentation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.config.RegionAgentConfig;
import io.sealift.app.broker.BrokerConfig;
import io.sealift.coordinator.CoordinatorSettings;
import io.sealift.coordinator.alibaba.rpc.CompatibilityPage;
import io.sealift.coordinator.api.openapi.OpenApiPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Run with {@code -Dsealift.pages.write=true} to write the pages again. */
@Tag("gate")
class ReferencePagesTest {
  private static final Path DOCS = Path.of("../../docs");
  private static final Path EXAMPLE =
      Path.of("src/test/java/io/sealift/system/cluster/CopyImageExample.java");
  private static final String OPEN_API =
      "../coordinator/src/main/resources/io/sealift/coordinator/api/rest/openapi.json";
  private static final String KAFKA_CLIENT =
      """
      Properties with the prefix `kafka.client.` are passed to the Kafka clients, for example `kafka.client.security.protocol`.
      Properties that could break the correctness of Sealift are refused.\
      """;

  private static final String KAFKA_ROLE =
      "These are the settings of `sealift kafka`, a single broker for a small cluster. For any"
          + " other Kafka, see its own documentation.";

  @Test
  void theMetricsPageIsUpToDate() throws IOException {
    isUpToDate("reference/metrics.md", MetricsPage.write());
  }

  @Test
  void theCodeMapListsAllPackages() throws IOException {
    String name = "dev/code-map.md";
    String written =
        Files.readString(DOCS.resolve(name)).replaceAll("(?s)(\n## Packages\n).*", "$1");
    isUpToDate(name, written + PackageList.write(Path.of("../..")));
  }

  @Test
  void theConfigurationPageIsUpToDate() throws IOException {
    isUpToDate(
        "reference/configuration.md",
        ConfigReference.page(
            ConfigReference.section("Coordinator", KAFKA_CLIENT, CoordinatorSettings.KEYS),
            ConfigReference.section("Region agent", KAFKA_CLIENT, RegionAgentConfig.KEYS),
            ConfigReference.section("Kafka", KAFKA_ROLE, BrokerConfig.KEYS)));
  }

  @Test
  void theApiCompatibilityPageIsUpToDate() throws IOException {
    partIsUpToDate(
        "reference/ecs-api.md", "actions", CompatibilityPage.write(RegisteredActions.all()));
  }

  @Test
  void theCommandsPageIsUpToDate() throws IOException {
    partIsUpToDate("reference/commands.md", "commands", CommandsPage.write());
  }

  @Test
  void theProblemsAndAlertsAreUpToDate() throws IOException {
    partIsUpToDate("reference/alerts.md", "problems", AlertsPage.problems());
    partIsUpToDate("reference/alerts.md", "alerts", AlertsPage.alerts());
  }

  @Test
  void theTopicsAndRightsOfKafkaAreUpToDate() throws IOException {
    partIsUpToDate("reference/kafka.md", "topics", KafkaPage.topics());
    partIsUpToDate("reference/kafka.md", "rights", KafkaPage.rights());
  }

  @Test
  void theOpenApiDocumentAndItsPageAreUpToDate() throws IOException {
    String document = OpenApiPage.write(Path.of("../.."));

    isUpToDate(OPEN_API, document);
    isUpToDate("reference/rest-operations.md", RestOperationsPage.write(document));
  }

  /** The example that the test suite runs is the one that users read. */
  @Test
  void theExampleForJavaIsUpToDate() throws IOException {
    String example = Files.readString(EXAMPLE);
    String shown =
        example
            .substring(example.indexOf("  // begin\n") + 11, example.indexOf("  // end"))
            .stripTrailing()
            .stripIndent();

    Path page = DOCS.resolve("guides/clients.md");
    String text = Files.readString(page);
    int begin = text.indexOf("```java\n") + 8;
    String before = text.substring(begin, text.indexOf("\n```", begin));
    if (Boolean.getBoolean("sealift.pages.write")) {
      Files.writeString(page, text.replace(before, shown));
    }
    assertThat(Files.readString(page)).contains("```java\n" + shown + "\n```");
  }

  /** Checks the text between the two comments that mark a generated part of a page. */
  private static void partIsUpToDate(String name, String part, String text) throws IOException {
    String page = Files.readString(DOCS.resolve(name));
    String marker = "<!-- Generated: %s -->".formatted(part);
    assertThat(page).containsOnlyOnce(marker);
    int begin = page.indexOf(marker) + marker.length();
    String rest = page.substring(page.indexOf("<!-- End -->", begin));
    isUpToDate(name, page.substring(0, begin) + "\n\n" + text.strip() + "\n\n" + rest);
  }

  private static void isUpToDate(String name, String page) throws IOException {
    Path file = DOCS.resolve(name);
    if (Boolean.getBoolean("sealift.pages.write")) {
      Files.writeString(file, page);
    }

    assertThat(file).as("run with -Dsealift.pages.write=true to update the page").exists();
    assertThat(Files.readString(file))
        .as("run with -Dsealift.pages.write=true to update the page")
        .isEqualTo(page);
  }
}
