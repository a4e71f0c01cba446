package io.sealift.cli.terminal;

import java.io.PrintWriter;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names the program in hints as the user has called it, so that they can be pasted. Texts write
 * {@code sealift}.
 */
public record ProgramName(String calledAs) {
  private static final Pattern IN_HINT =
      Pattern.compile("(?<=[:;] |'|[Rr]un |[ (]or )sealift(?= [a-z])");

  /** A text that has the name already stays as it is: it may repeat the user's arguments. */
  public String in(String text) {
    return text.contains(calledAs + " ")
        ? text
        : IN_HINT.matcher(text).replaceAll(Matcher.quoteReplacement(calledAs));
  }

  /** Returns a writer that does the same for each printed text. */
  public PrintWriter in(PrintWriter writer) {
    return new PrintWriter(writer, true) {
      @Override
      public void write(String text) {
        super.write(in(text));
      }
    };
  }
}
