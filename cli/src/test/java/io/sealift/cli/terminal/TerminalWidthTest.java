package io.sealift.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TerminalWidthTest {
  @ParameterizedTest
  @CsvSource({"24 118, 118", "0 0, 80", "'', 80"})
  void theWidthOfATerminalIsItsSecondNumber(String size, int columns) {
    assertThat(TerminalWidth.parse(size + "\n")).isEqualTo(columns);
  }
}
