package io.sealift.system.documentation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.app.Sealift;
import io.sealift.system.installation.PageCommands;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The program's own parser reads every command of every page. */
@Tag("gate")
class DocumentedCommandsTest {
  private static final Pattern WORD =
      Pattern.compile("<\\([^)]*\\)|'[^'\n]*'|\"[^\"\n]*\"|[^\\s'\"#|<>&;)]+");

  /**
   * Not the launcher's commands, the user {@code sealift}, or formats as {@code sealift grant v1}.
   */
  private static final Pattern COMMAND =
      Pattern.compile(
          "(?m)(?:^|[ (\"]|\\./)sealift(?! (?:bench|test|compose|/|-- |\\w+ (?:v1|1\\\\n)))((?: +(?:%s))+)"
              .formatted(WORD));

  private static final Pattern IN_CONTAINER =
      Pattern.compile("(\\./cluster|sealift compose) (?!up|down|build)(?=[a-z])");

  @Test
  void everyCommandParses() throws IOException {
    List<String> problems = new ArrayList<>();
    int commands = 0;
    for (Path page : MarkdownTest.pages()) {
      // The list of commands has the parser's own synopses, which are no commands.
      String text = Files.readString(page).replaceAll("(?s)<!-- Generated: commands -->.*", "");
      Matcher code = PageCommands.CODE.matcher(IN_CONTAINER.matcher(text).replaceAll("sealift "));
      while (code.find()) {
        boolean isBlock = code.group(1) != null;
        Matcher command =
            COMMAND.matcher(
                isBlock
                    ? code.group(1).replace("\\\n", " ").replaceAll("(?m)(^| )# .*", "")
                    : code.group(2).replace('\n', ' ').replace(" …", ""));
        while (command.find()) {
          commands++;
          errors(command.group(1)).stream()
              // A sentence may name a command without its arguments.
              .filter(error -> isBlock || !(error instanceof CommandLine.MissingParameterException))
              .forEach(error ->
                  problems.add("%s: %s: %s".formatted(page, command.group(), error.getMessage())));
        }
      }
    }

    assertThat(problems).isEmpty();
    assertThat(commands).isGreaterThan(200);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "image cpy",
        "image copy web",
        "status now",
        "image copy web --to a --wiat",
        "job limit JOB --max-rate fast"
      })
  void aMistakeIsFound(String line) {
    assertThat(errors(line)).isNotEmpty();
  }

  private static List<Exception> errors(String line) {
    String[] words =
        WORD.matcher(line)
            .results()
            .map(word -> word.group().replaceAll("^['\"]|['\"]$", ""))
            .toArray(String[]::new);
    CommandLine program = Sealift.programFor(Map.of(), InputStream.nullInputStream(), words);
    collectErrors(program);
    return program.parseArgs(words).asCommandLineList().stream()
        .flatMap(command -> command.getParseResult().errors().stream())
        .toList();
  }

  private static void collectErrors(CommandLine command) {
    command.getCommandSpec().parser().collectErrors(true);
    command.getSubcommands().values().forEach(DocumentedCommandsTest::collectErrors);
  }
}
