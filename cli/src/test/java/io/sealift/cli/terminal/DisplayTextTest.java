package io.sealift.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.Coordinator;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class DisplayTextTest {
  private static final Pattern STATE = Pattern.compile("'state\\.([A-Z_]+)': '([^']+)'");

  @Test
  void theConsoleAndTheCommandLineHaveOneWordForEachState() throws Exception {
    List<MatchResult> states;
    try (InputStream texts = Coordinator.class.getResourceAsStream("console/texts.js")) {
      states =
          STATE
              .matcher(new String(Objects.requireNonNull(texts).readAllBytes(), UTF_8))
              .results()
              .toList();
    }

    assertThat(states)
        .hasSizeGreaterThan(15)
        .allSatisfy(state ->
            assertThat(state.group(2)).isEqualToIgnoringCase(DisplayText.constant(state.group(1))));
  }
}
