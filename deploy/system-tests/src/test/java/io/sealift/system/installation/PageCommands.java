package io.sealift.system.installation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The commands that a Markdown page tells its readers to run. */
public final class PageCommands {
  private static final String FENCE = "```";
  private static final String HEADING = "## ";

  private PageCommands() {}

  /**
   * A code block.
   *
   * @param section the heading above it
   * @param text the lines since the previous block
   */
  record Block(String section, List<String> text, List<String> commands) {}

  /** All code blocks. */
  static List<Block> blocks(Path page) throws IOException {
    List<Block> blocks = new ArrayList<>();
    String section = "";
    List<String> text = new ArrayList<>();
    List<String> commands = new ArrayList<>();
    boolean code = false;
    for (String line : Files.readAllLines(page)) {
      if (line.startsWith(FENCE)) {
        if (code) {
          blocks.add(new Block(section, text, commands));
          text = new ArrayList<>();
          commands = new ArrayList<>();
        }
        code = !code;
      } else if (code) {
        commands.add(line);
      } else {
        text.add(line);
        section = line.startsWith(HEADING) ? line.substring(HEADING.length()) : section;
      }
    }
    return blocks;
  }

  /** The lines of all code blocks in one section. */
  public static List<String> of(Path page, String section) throws IOException {
    List<String> commands =
        blocks(page).stream()
            .filter(block -> block.section().equals(section))
            .flatMap(block -> block.commands().stream())
            .toList();
    assertThat(commands).as("commands of section '%s' in %s", section, page).isNotEmpty();
    return commands;
  }
}
