package io.sealift.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class BarProgressDisplayTest {
  private static final long MIB = 1 << 20;
  private static final Pattern UP = Pattern.compile("\u001b\\[([0-9]+)A\r\u001b\\[J");

  private final StringWriter out = new StringWriter();
  private int columns = 80;
  private long now = 1;
  private final BarProgressDisplay bars =
      new BarProgressDisplay(new PrintWriter(out), () -> columns, () -> now);

  private void report(String work, String state, long doneMebibytes) {
    bars.report(work, state, doneMebibytes * MIB, 100 * MIB);
  }

  private void pass(int seconds) {
    now += Duration.ofSeconds(seconds).toNanos();
  }

  /** The lines that a terminal shows, which obeys "up" and "clear". */
  private List<String> screen() {
    List<String> lines = new ArrayList<>();
    String rest = out.toString();
    while (!rest.isEmpty()) {
      Matcher up = UP.matcher(rest);
      if (up.lookingAt()) {
        int rows = Integer.parseInt(up.group(1));
        lines.subList(lines.size() - rows, lines.size()).clear();
        rest = rest.substring(up.end());
      } else {
        int end = rest.indexOf('\n');
        lines.add(rest.substring(0, end));
        rest = rest.substring(end + 1);
      }
    }
    return lines;
  }

  @Test
  void eachTargetHasOneLineThatFitsTheTerminal() {
    for (int second = 0; second < 20; second++) {
      report("south", "CREATING", 2L * second);
      report("west-of-somewhere", "CREATING", second);
      report("east", "WAITING (place 3)", 0);
      pass(1);
    }

    assertThat(screen()).hasSize(3).allMatch(line -> line.length() < 80);
    assertThat(screen().get(0)).startsWith("south ").contains("38%", "2.0 MiB/s", "s left");
    assertThat(screen().get(1)).startsWith("west-of-somewhere ").contains("% ");
    assertThat(screen().get(2)).startsWith("east ").endsWith("waiting (place 3)");
  }

  /** A repeated segment starts at its first byte. */
  @Test
  void progressGoesBackOnlyWithAnotherState() {
    report("import", "sending", 50);
    pass(1);
    report("import", "sending", 40);
    assertThat(screen()).singleElement().asString().contains(" 50%");

    pass(1);
    report("import", "receiving", 40);
    assertThat(screen()).singleElement().asString().contains(" 40%");
  }

  @Test
  void whatIsNotKnownIsLeftOut() {
    report("south", "CREATING", 0);
    bars.report("west", "CREATING", 0, 0);

    assertThat(screen().get(0)).contains("0%").doesNotContain("?", "/s", "left");
    assertThat(screen().get(1)).isEqualTo("west   creating");
  }

  @Test
  void aLineSaysTheTimeSoFarAndTheTimeLeft() {
    report("import", "sending", 0);
    pass(11);
    report("import", "sending", 20);

    assertThat(screen()).singleElement().asString().contains("20%", "1.8 MiB/s", "11 s, 44 s left");
  }

  /** The command's last line shows the rate of the whole transfer. */
  @Test
  void aCompleteTransferHasNoRate() {
    report("import", "sending", 0);
    pass(11);
    report("import", "sending", 100);
    bars.close();

    assertThat(screen()).singleElement().asString().contains("100%", "11 s").doesNotContain("/s");
  }

  @Test
  void aNarrowerTerminalHasWrappedTheOldLines() {
    report("south", "CREATING", 50);
    int length = screen().get(0).length();
    columns = 30;
    pass(1);
    report("south", "CREATING", 60);

    assertThat(out.toString()).contains("\u001b[%dA".formatted((length + 29) / 30));
    String last = out.toString().substring(out.toString().lastIndexOf("\u001b[J") + 3).strip();
    assertThat(last).startsWith("south").hasSizeLessThan(30);
  }

  /** The terminal shows the key between two drawings. The next drawing is complete. */
  @Test
  void theEnterKeyLeavesOldLinesButDamagesNoBar() {
    report("south", "CREATING", 50);
    report("west", "CREATING", 20);
    out.write("\n"); // As the terminal shows the key.
    pass(1);
    report("south", "CREATING", 60);
    bars.close();

    assertThat(screen()).hasSize(3);
    assertThat(screen().get(1)).startsWith("south ").contains("60%");
    assertThat(screen().get(2)).startsWith("west ").contains("20%");
  }

  @Test
  void aNoteStaysAboveTheBars() {
    report("south", "CREATING", 50);
    bars.printAbove(() -> new PrintWriter(out, true).print("the coordinator is away\n"));
    pass(1);
    report("south", "AVAILABLE", 100);
    bars.close();

    assertThat(screen()).hasSize(2).first().isEqualTo("the coordinator is away");
    assertThat(screen().get(1)).isEqualTo("south  available  100.0 MiB  50.0 MiB/s  1 s");
  }

  @Test
  void aRemovedTaskLeavesNoLine() {
    report("south", "CREATING", 50);
    report("west", "CREATING", 20);

    bars.remove("south");
    assertThat(screen()).singleElement().asString().startsWith("west ");

    bars.remove("west");
    bars.close();
    assertThat(screen()).isEmpty();
  }
}
