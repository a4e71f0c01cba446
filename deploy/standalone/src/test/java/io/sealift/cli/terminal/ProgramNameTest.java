package io.sealift.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ProgramNameTest {
  @Test
  void aBackupTakesTheDirectoryButNoContext() {
    String hint = "Run on its machine: sealift backup DIR";

    assertThat(new ProgramName("sealift", List.of("--dir", "my lab")).in(hint))
        .endsWith("sealift backup --dir 'my lab' DIR");
    assertThat(new ProgramName("sealift", List.of("--context", "lab")).in(hint)).isEqualTo(hint);
  }
}
