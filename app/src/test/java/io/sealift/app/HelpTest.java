package io.sealift.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.cli.CliRun;
import io.sealift.cli.help.ManPage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** What the program says about itself. */
@Tag("gate")
class HelpTest {
  private static final int COLUMNS = 80;
  private static final int LINES = 24;

  @TempDir Path directory;

  @Test
  void oneScreenExplainsTheEverydayCommandsAndNamesAllOthers() {
    Map<String, String> launcher =
        Map.of("SEALIFT_COMMAND", "./sealift", "SEALIFT_SOURCE_COMMANDS", "test, bench");

    String help = Program.run(launcher, "help").out();

    assertThat(help)
        .isEqualTo(Program.run(launcher).out())
        .isEqualTo(Program.run(launcher, "--help").out())
        .containsSubsequence("Everyday:", "image import", "Administration:", "test, bench");
    assertThat(help.lines()).hasSizeLessThan(LINES).allMatch(line -> line.length() <= COLUMNS);
    for (String command : all().getSubcommands().keySet()) {
      assertThat(help).containsPattern("(?m)[:,] +" + command + "(,|$)");
    }
    assertThat(help.lines().filter(line -> line.startsWith("  ")))
        .map(line -> "help " + line.strip().replaceFirst("  .*", ""))
        .allMatch(line -> Program.run(Map.of(), line.split(" ", -1)).exitCode() == 0);
  }

  @Test
  void theLongHelpExplainsAllCommands() {
    CliRun run = Program.run(Map.of(), "help", "--all");

    assertThat(run.exitCode()).isZero();
    assertThat(run.out()).contains("SEALIFT_ENDPOINT", "sealift image copy web --to south,west");
    assertThat(run.out().lines()).allMatch(line -> line.length() <= COLUMNS);
    for (String command : all().getSubcommands().keySet()) {
      assertThat(run.out()).containsPattern("(?m)^  " + command + " +[A-Z]");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"image", "image copy", "up"})
  void helpIsTheSameAsTheOption(String command) {
    String[] words = ("help " + command).split(" ", -1);
    String[] option = (command + " --help").split(" ", -1);

    assertThat(Program.run(Map.of(), words).out())
        .isNotEmpty()
        .isEqualTo(Program.run(Map.of(), option).out());
  }

  @Test
  void everyExampleIsACommandLineThatParses() {
    CommandLine program = all();
    requireExamples(program, program);
  }

  private static void requireExamples(CommandLine program, CommandLine command) {
    for (String line : command.getUsageMessage().lines().toList()) {
      if (line.startsWith("  sealift ")) {
        List<String> words = List.of(line.strip().replaceAll(" [<>].*", "").split(" ", -1));
        CommandLine.ParseResult parsed =
            program.parseArgs(words.subList(1, words.size()).toArray(String[]::new));
        assertThat(parsed.unmatched()).as(line).isEmpty();
      }
    }
    command.getSubcommands().values().forEach(sub -> requireExamples(program, sub));
  }

  @Test
  void everyListIsLsAndEveryDeleteIsRm() {
    for (CommandLine group : all().getSubcommands().values()) {
      assertThat(group.getSubcommands().get("ls")).isSameAs(group.getSubcommands().get("list"));
      assertThat(group.getSubcommands().get("rm")).isSameAs(group.getSubcommands().get("delete"));
    }
  }

  @Test
  void aCommandOfAGroupIsSuggestedWithItsGroup() {
    assertThat(Program.run(Map.of(), "copy", "web").err()).contains("did you mean 'image copy'?");
  }

  @Test
  void printedCommandLinesCallTheProgramAsItsUserDoes() {
    assertThat(Program.run(Map.of("SEALIFT_COMMAND", "./sealift"), "image", "--help").out())
        .contains("Usage: ./sealift image", "  ./sealift image list");
  }

  @Test
  void bashCompletesCommandsAndOptions() throws Exception {
    Path script =
        Files.writeString(
            directory.resolve("sealift"), Program.run(Map.of(), "completion", "bash").out());

    assertThat(completed(script, "sealift", "ima")).containsExactly("image");
    assertThat(completed(script, "sealift", "image", "li")).containsExactly("list");
    assertThat(completed(script, "sealift", "image", "list", "--reg")).containsExactly("--region");
    assertThat(completed(script, "sealift", "help", "ima")).containsExactly("image");
    assertThat(completed(script, "sealift", "help", "image", "li")).containsExactly("list");
  }

  private static List<String> completed(Path script, String... words) throws Exception {
    String shell =
        """
        source "$0"; COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1))
        _complete_sealift 2>/dev/null; printf '%s\\n' "${COMPREPLY[@]}"
        """;
    List<String> line = new ArrayList<>(List.of("bash", "-c", shell, script.toString()));
    line.addAll(List.of(words));
    Process bash = new ProcessBuilder(line).redirectErrorStream(true).start();
    String said = new String(bash.getInputStream().readAllBytes(), UTF_8);
    assertThat(bash.waitFor()).as(said).isZero();
    return said.lines().map(String::strip).toList();
  }

  @Test
  void everyCommandHasAManualPage() throws IOException {
    ManPages.main(new String[] {directory.toString()});

    assertThat(directory.resolve("sealift-image-copy.1"))
        .content()
        .startsWith(".TH \"SEALIFT-IMAGE-COPY\" 1 ")
        .contains(".SH EXAMPLES", "\\-\\-to", "sealift\\-image(1)");
    assertThat(directory.resolve("sealift-image-import.1"))
        .content()
        .contains(".\n.br\nIt is the system disk");
    requirePages(all());
  }

  private void requirePages(CommandLine command) {
    assertThat(directory.resolve(ManPage.name(command) + ".1"))
        .content()
        .contains(".SH NAME", ".SH OPTIONS")
        .doesNotContain("${");
    command.getSubcommands().values().forEach(this::requirePages);
  }

  @Test
  void theCommandsThatTrainTheLauncherEndWell() throws Exception {
    ClassTraining.main(new String[0]);
  }

  private static CommandLine all() {
    return Sealift.program(Map.of(), InputStream.nullInputStream());
  }

  @Test
  void hintsOnBothStreamsCallTheProgramAsItsUserDoes() {
    Map<String, String> clone =
        Map.of("SEALIFT_COMMAND", "./sealift", "XDG_CONFIG_HOME", directory.toString());

    assertThat(Program.run(clone, "context", "list").out()).contains(": ./sealift login");
    assertThat(Program.run(clone, "context", "use", "x").err())
        .startsWith("sealift: ")
        .contains(": ./sealift login");
  }

  @Test
  void aSynopsisNamesOnlyArgumentsAndRequiredOptions() {
    assertThat(Program.run(Map.of(), "help", "image", "replicate").out())
        .startsWith("Usage: sealift image replicate NAME [OPTIONS]\n");
    requireShortSynopsis(all());
  }

  private static void requireShortSynopsis(CommandLine command) {
    assertThat("Usage: " + command.getHelp().synopsis(0).strip())
        .endsWith(" [OPTIONS]")
        .hasSizeLessThanOrEqualTo(COLUMNS);
    command.getSubcommands().values().forEach(HelpTest::requireShortSynopsis);
  }

  @Test
  void everyCommandHasHelpExitCodesAndJson() {
    List<CommandLine> leaves = new ArrayList<>();
    collectLeaves(Sealift.program(Map.of(), InputStream.nullInputStream()), leaves);

    assertThat(leaves).hasSizeGreaterThan(25);
    for (CommandLine leaf : leaves) {
      String name = leaf.getCommandSpec().qualifiedName();
      assertThat(leaf.getUsageMessage())
          .as(name)
          .contains("--help", "Exit codes", "cancelled")
          .containsPattern("--json|Usage: sealift (help|completion) ");
      assertThat(leaf.getCommandSpec().usageMessage().description()).as(name).isNotEmpty();
    }
  }

  @Test
  void everyCommandIsCalledAsItsHelpSays() {
    requireNames(Sealift.program(Map.of(), InputStream.nullInputStream()));
  }

  private static void requireNames(CommandLine line) {
    line.getSubcommands()
        .forEach((name, sub) -> {
          assertThat(sub.getCommandSpec().names()).contains(name);
          requireNames(sub);
        });
  }

  private static void collectLeaves(CommandLine line, List<CommandLine> leaves) {
    if (line.getSubcommands().isEmpty()) {
      leaves.add(line);
    }
    line.getSubcommands().values().forEach(sub -> collectLeaves(sub, leaves));
  }
}
