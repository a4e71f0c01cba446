package io.sealift.system.installation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.process.Shell;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The text that the release job publishes. */
class ReleaseNotesTest {
  private static final String CHANGELOG =
      """
      ## 0.1.10
      later
      ## 0.1.1 (2027-02-01)
      ### Limits
      [a](docs/a.md#b) [c](https://c.example)
      ## 0.1.0
      earlier
      """;

  @ParameterizedTest
  @ValueSource(strings = {"0.1.1", "0.1.1-rc1"})
  void aVersionGetsItsSectionWithWholeLinks(String version) {
    assertThat(Shell.run(Map.of(), notes(version)))
        .isEqualTo("### Limits\n[a](https://s.example/docs/a.md#b) [c](https://c.example)\n");
  }

  @Test
  void aVersionWithoutASectionIsRefused() {
    assertThat(Shell.exitCode(notes("0.2.0"))).isEqualTo(2);
  }

  private static String[] notes(String version) {
    return new String[] {
      "bash",
      "-c",
      "../../deploy/dist/release-notes $0 https://s.example <<<\"$1\"",
      version,
      CHANGELOG
    };
  }
}
