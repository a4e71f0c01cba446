package io.sealift.protocol.message;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.sealift.model.RegionId;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Free text from a site or a host. Either may be hostile, and users run the commands that Sealift
 * advises. So this text joins a sentence only in quotation marks, and after its author. Even {@link
 * #toString} has both, so a careless concatenation is safe. JSON has the plain text.
 *
 * @param text for its author's own use, and for logs; never for a sentence
 */
public record Quotation(@JsonValue String text) {
  /** Less than a refusal keeps of a detail, so that the closing mark is not cut off. */
  private static final int MOST_SHOWN = 700;

  /**
   * Unicode has too many characters that look like a quotation mark to list them, and some are
   * letters. So this lists the allowed ones. Letters that run from right to left could move a mark.
   */
  private static final String LETTERS =
      "A-Za-zÀ-ňŊ-žΆΈ-ώЀ-џ\\u3041-\\u3096\\u30a1-\\u30fa\\u30fc\\u4e00-\\u9fff\\uac00-\\ud7a3";

  private static final Pattern UNKNOWN = Pattern.compile("[^ -~…" + LETTERS + "]");

  /** An apostrophe stays inside a word. A shell would run {@code $(…)} even between the marks. */
  private static final Pattern MARKS = Pattern.compile("[\"`$\\\\]|(?<![A-Za-z])'|'(?![A-Za-z])");

  /** With many spaces, a text could start a line of its own in a terminal. */
  private static final Pattern SPACES = Pattern.compile(" {2,}");

  private static final Pattern WORD = Pattern.compile("[\\w./:@+\\[\\]-]{1,255}");

  /** Up to the last mark, or to the end if a cut has left only one. */
  private static final Pattern QUOTED = Pattern.compile("\"(.*\"|.*)", Pattern.DOTALL);

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public Quotation {
    text = ForeignText.of(text);
  }

  /** Returns {@code region north reports: "…"}. */
  public String by(RegionId region) {
    return by("region " + region);
  }

  /**
   * Returns {@code AUTHOR reports: "…"}.
   *
   * @param author starts with its kind, as {@code host pve1}, because a host may be named Sealift
   */
  public String by(String author) {
    return author + " reports: " + quoted(text);
  }

  /** Returns {@code "…"}, for a list under a heading that names the author. */
  public String inMarks() {
    return quoted(text);
  }

  /** Returns {@code region north reports: "…", "…"}. */
  public static String allBy(RegionId region, List<Quotation> texts) {
    return texts.stream()
        .map(one -> quoted(one.text))
        .collect(Collectors.joining(", ", "region " + region + " reports: ", ""));
  }

  /**
   * Shows a value that a site or a host has chosen, such as a path. The sentence or the label must
   * say what it is. A single word needs no marks, because it cannot be a command with arguments.
   */
  public static String value(String text) {
    return isWord(text) ? text : quoted(text);
  }

  /** Whether {@link #value} shows the text as it is. */
  public static boolean isWord(String text) {
    return WORD.matcher(text).matches();
  }

  /**
   * Empties the quotations of a line, for a reader that would format them or find links in them.
   */
  public static String leftOut(String line) {
    return QUOTED.matcher(line).replaceFirst("\"…\"");
  }

  private static String quoted(String text) {
    String known = UNKNOWN.matcher(ForeignText.of(text, MOST_SHOWN)).replaceAll("?");
    return '"' + SPACES.matcher(MARKS.matcher(known).replaceAll("")).replaceAll(" ").strip() + '"';
  }

  @Override
  public String toString() {
    return by("an agent");
  }
}
