package io.sealift.app.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/**
 * The brokers of Compose have a small heap, as the included broker has. Kafka's default buffers are
 * made for a large one: the log cleaner alone asks for 128 MiB in one piece when it starts.
 */
class ComposeBrokerBuffersTest {
  private static final Path INCLUDED_BROKER =
      Path.of("src/main/resources/io/sealift/app/broker/broker.properties");
  private static final Path COMPOSE = Path.of("../deploy/compose/compose.yaml");

  @Test
  void theyAreThoseOfTheIncludedBroker() throws IOException {
    List<String> buffers =
        Files.readAllLines(INCLUDED_BROKER).stream()
            .filter(line -> line.matches("[a-z.]+\\.buffer\\.size=\\d+"))
            .map(ComposeBrokerBuffersTest::asVariable)
            .toList();

    assertThat(buffers).anyMatch(line -> line.contains("LOG_CLEANER_DEDUPE_BUFFER_SIZE"));
    assertThat(Files.readAllLines(COMPOSE))
        .map(String::strip)
        .filteredOn(line -> line.contains("_BUFFER_SIZE:"))
        .containsExactlyInAnyOrderElementsOf(buffers);
  }

  /** Returns a setting as the Compose file passes it to Kafka's image. */
  private static String asVariable(String setting) {
    return "KAFKA_" + setting.toUpperCase(Locale.ROOT).replace('.', '_').replace("=", ": ");
  }
}
