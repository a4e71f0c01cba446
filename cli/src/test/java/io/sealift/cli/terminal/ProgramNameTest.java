package io.sealift.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

class ProgramNameTest {
  @Test
  void aBackupTakesTheDirectoryButNoContext() {
    String hint = "Run on its machine: sealift backup DIR";

    assertThat(new ProgramName("sealift", List.of("--dir", "my lab"), false).in(hint))
        .endsWith("sealift backup --dir 'my lab' DIR");
    assertThat(new ProgramName("sealift", List.of("--context", "lab"), false).in(hint))
        .isEqualTo(hint);
  }

  @ParameterizedTest
  @CsvSource({"up,true", "backup,true", "restore,true", "demo,false", "init,false"})
  void onlyTheDirectoryOfAClusterGoesIntoHints(String name, boolean isCluster) {
    CommandSpec command =
        CommandSpec.create().addOption(OptionSpec.builder("--dir").type(String.class).build());
    new CommandLine(CommandSpec.create().name("sealift").addSubcommand(name, command))
        .parseArgs(name, "--dir", "lab");
    String hint = "run sealift restore%1$s, then 'sealift up%1$s'";

    assertThat(ProgramName.of(command).in(hint.formatted("")))
        .isEqualTo(hint.formatted(isCluster ? " --dir lab" : ""));
  }

  @Test
  void aNameThatContainsTheOptionIsNotTheOption() {
    assertThat(
            new ProgramName("sealift", List.of("--dir", "lab"), false)
                .in("Run sealift image delete a--dir"))
        .isEqualTo("Run sealift image delete --dir lab a--dir");
  }
}
