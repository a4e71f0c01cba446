package io.sealift.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class TerminalTableTest {
  private static final List<String> HEAD = List.of("A", "B", "C", "D");

  @Test
  void aRowThatDoesNotFitWidensNoOther() {
    TerminalTable table =
        new TerminalTable(
            HEAD, List.of(List.of("a", "a long reason", "c", "d"), List.of("a", "bb", "c", "d")));

    assertThat(table.lines(12))
        .containsExactly("A  B   C  D", "a  a long reason  c  d", "a  bb  c  d");
    assertThat(table.lines(80)).allMatch(line -> line.length() == table.width());
  }

  @Test
  void columnsThatFitInNoRowFollowInASecondTable() {
    TerminalTable table = new TerminalTable(HEAD, List.of(List.of("a", "b", "c", "dddd")));

    assertThat(table.lines(10)).containsExactly("A  B  C", "a  b  c", "", "A  D", "a  dddd");
    assertThat(table.lines(1)).containsExactly("A  B  C  D", "a  b  c  dddd");
  }
}
