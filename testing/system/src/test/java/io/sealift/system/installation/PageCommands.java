package io.sealift.system.installation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The commands that a Markdown page tells its readers to run. */
public final class PageCommands {
  /** The lines of a code block (group 1), or a piece of code in a sentence (group 2). */
  public static final Pattern CODE = Pattern.compile("(?ms)^ *```\\w*$(.*?)^ *```$|`([^`]+)`");

  private static final Path DOCS = Path.of("../../docs");
  private static final Pattern PROMPT = Pattern.compile("(\\w*)\\$ (.*)");
  private static final String FENCE = "```";
  private static final String HEADING = "## ";

  private PageCommands() {}

  /**
   * A code block.
   *
   * @param section the heading above it
   * @param isSession whether it shows commands after a prompt, and their output
   */
  record Block(String section, boolean isSession, List<String> lines) {
    List<String> commands() {
      return isSession ? typed().stream().map(Typed::command).toList() : lines;
    }

    List<Typed> typed() {
      List<Typed> typed = new ArrayList<>();
      for (String line : String.join("\n", lines).replace("\\\n", "").lines().toList()) {
        Matcher prompt = PROMPT.matcher(line);
        if (prompt.matches()) {
          typed.add(new Typed(prompt.group(1), prompt.group(2), new ArrayList<>()));
        } else {
          typed.getLast().output().add(line);
        }
      }
      return typed;
    }
  }

  /**
   * A command of a session.
   *
   * @param machine the word before the prompt's dollar sign; it may be empty
   */
  record Typed(String machine, String command, List<String> output) {
    /**
     * Checks that each shown line occurs in the real output. Numbers, units and the width of spaces
     * may differ, and "…" stands for any text.
     */
    void assertShows(String real) {
      for (String line : output) {
        String shown =
            Stream.of(normal(line).split("…", -1))
                .map(Pattern::quote)
                .collect(Collectors.joining(".*", "(?m)^", "$"));
        assertThat(normal(real)).as(command).containsPattern(shown);
      }
    }

    private static String normal(String text) {
      return text.replaceAll("(?m) +$", "")
          .replaceAll(" +", " ")
          .replaceAll("[0-9][0-9.]*( [KMG]?i?B)?", "0");
    }
  }

  /** All code blocks. */
  static List<Block> blocks(Path page) throws IOException {
    List<Block> blocks = new ArrayList<>();
    String section = "";
    boolean code = false;
    for (String line : Files.readAllLines(page)) {
      if (line.startsWith(FENCE)) {
        code = !code;
        if (code) {
          blocks.add(new Block(section, line.equals(FENCE + "console"), new ArrayList<>()));
        }
      } else if (code) {
        blocks.getLast().lines().add(line);
      } else if (line.startsWith(HEADING)) {
        section = line.substring(HEADING.length());
      }
    }
    return blocks;
  }

  /** The lines of all code blocks in one section, without prompts and output. */
  public static List<String> of(Path page, String section) throws IOException {
    List<String> commands =
        blocks(page).stream()
            .filter(block -> block.section().equals(section))
            .flatMap(block -> block.commands().stream())
            .toList();
    assertThat(commands).as("commands of section '%s' in %s", section, page).isNotEmpty();
    return commands;
  }

  /** The commands of the program in the sentences of one section, in their order. */
  public static List<String> inSentences(String page, String section) throws IOException {
    String text = Files.readString(DOCS.resolve(page));
    String heading = "\n" + HEADING + section + "\n";
    assertThat(text).contains(heading);
    return code(text.substring(text.indexOf(heading) + 1).split("\n" + HEADING, 2)[0])
        .filter(code -> code.startsWith("sealift "))
        .toList();
  }

  /**
   * Returns the one block, or piece of code in a sentence, that contains a text.
   *
   * @param page a path below {@code docs}
   * @param values pairs of a placeholder, which must occur, and its value
   */
  public static String find(String page, String part, Object... values) throws IOException {
    List<String> found =
        code(Files.readString(DOCS.resolve(page)))
            .filter(code -> code.contains(part))
            .distinct()
            .toList();
    assertThat(found).as("code with '%s' in %s", part, page).hasSize(1);
    String code = found.get(0);
    for (int i = 0; i < values.length; i += 2) {
      assertThat(code).contains(values[i].toString());
      code = code.replace(values[i].toString(), values[i + 1].toString());
    }
    return code;
  }

  private static Stream<String> code(String text) {
    return CODE.matcher(text)
        .results()
        .map(code ->
            code.group(1) != null ? code.group(1).strip() : code.group(2).replace('\n', ' '));
  }
}
