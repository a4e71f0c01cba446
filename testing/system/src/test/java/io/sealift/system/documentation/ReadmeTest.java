package io.sealift.system.documentation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The README and the index quote figures from the page of measurements. */
class ReadmeTest {
  private static String page(String name) throws IOException {
    return Files.readString(Path.of("../..", name));
  }

  private static List<String> inReadme(String pattern) throws IOException {
    return Pattern.compile(pattern)
        .matcher(page("README.md") + page("docs/README.md"))
        .results()
        .map(found -> found.group(1))
        .toList();
  }

  @Test
  void theQuotedFiguresAreMeasured() throws IOException {
    String results = page("docs/performance.md");
    assertThat(inReadme("[*]{2}([0-9][^*]*)[*]{2}"))
        .hasSize(3)
        .allMatch(number -> results.contains("| " + number + " |"));
  }

  @Test
  void itStaysShort() throws IOException {
    assertThat(page("README.md").lines()).hasSizeLessThanOrEqualTo(130);
  }
}
