package io.sealift.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

class CommandHintFormatterTest {
  @Test
  void aRestoreTakesTheDirectoryButNoContext() {
    assertThat(
            new CommandHintFormatter(
                    "sealift",
                    List.of("--dir", "my lab"),
                    false,
                    Optional.empty(),
                    Optional.empty())
                .command("restore", "DIR"))
        .isEqualTo("sealift restore --dir 'my lab' DIR");
    assertThat(
            new CommandHintFormatter(
                    "sealift",
                    List.of("--context", "lab"),
                    false,
                    Optional.empty(),
                    Optional.empty())
                .command("restore", "DIR"))
        .isEqualTo("sealift restore DIR");
  }

  @ParameterizedTest
  @CsvSource({"up,true", "restore,true", "demo,false", "init,false"})
  void onlyTheDirectoryOfAClusterGoesIntoHints(String name, boolean isCluster) {
    CommandSpec command =
        CommandSpec.create().addOption(OptionSpec.builder("--dir").type(String.class).build());
    new CommandLine(CommandSpec.create().name("sealift").addSubcommand(name, command))
        .parseArgs(name, "--dir", "lab");

    assertThat(CommandHintFormatter.of(command).command("restore"))
        .isEqualTo(isCluster ? "sealift restore --dir lab" : "sealift restore");
  }

  @Test
  void onlyRestoreTakesTheDirectoryOfASite() {
    CommandHintFormatter atSite =
        new CommandHintFormatter(
            "sealift", List.of("--dir", "/etc/sealift"), true, Optional.empty(), Optional.empty());

    assertThat(atSite.command("restore")).isEqualTo("sealift restore --dir /etc/sealift");
    assertThat(atSite.command("confirm-restore")).isEqualTo("sealift confirm-restore");
  }

  @Test
  void aShellReadsEachArgumentAsOneWord() {
    CommandHintFormatter hints =
        new CommandHintFormatter(
            "./sealift", List.of("--context", "lab"), false, Optional.empty(), Optional.empty());

    assertThat(hints.command("image delete", "a; reboot"))
        .isEqualTo("./sealift image delete --context lab 'a; reboot'");
    assertThat(hints.command("login", "URL")).isEqualTo("./sealift login URL");
  }
}
