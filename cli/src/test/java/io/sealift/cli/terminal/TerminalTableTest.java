package io.sealift.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class TerminalTableTest {
  private static final List<String> HEAD = List.of("A", "B", "C", "D");

  @Test
  void theWidestTextIsWrapped() {
    TerminalTable table =
        new TerminalTable(
            HEAD,
            List.of(
                List.of("a", "south waits for its source", "c", "d"),
                List.of("a", "west", "c", "d")));

    assertThat(table.lines(28))
        .containsExactly(
            "A  B                    C  D",
            "a  south waits for its  c  d",
            "   source",
            "a  west                 c  d");
    assertThat(table.lines(80)).hasSize(3).allMatch(line -> line.length() == table.width());
  }

  @Test
  void columnsThatDoNotFitFollowInASecondTable() {
    TerminalTable table =
        new TerminalTable(HEAD, List.of(List.of("a", "b", "c", "dddd"), List.of("e", "", "", "")));

    assertThat(table.lines(10))
        .containsExactly("A  B  C", "a  b  c", "e", "", "A  D", "a  dddd", "e");
    assertThat(table.lines(1)).containsExactly("A  B  C  D", "a  b  c  dddd", "e");
  }

  @Test
  void aSecondTableRepeatsTheColumnThatTellsTheRowsApart() {
    TerminalTable table =
        new TerminalTable(
            List.of("NAME", "A", "VERSION", "B", "C"),
            List.of(List.of("web", "a", "7", "b", "c"), List.of("web", "a", "6", "b", "c")));

    assertThat(table.lines(20))
        .endsWith("NAME  VERSION  C", "web   7        c", "web   6        c");
  }

  @Test
  void aScriptGetsOneLineForAVeryLongName() {
    String name = "n".repeat(50) + " (repair)";
    TerminalTable table = new TerminalTable(List.of("IMAGE", "B"), List.of(List.of(name, "b")));

    assertThat(table.lines(Integer.MAX_VALUE)).containsExactly("IMAGE  B", name + "  b");
  }
}
