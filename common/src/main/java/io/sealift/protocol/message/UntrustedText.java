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
public record UntrustedText(@JsonValue String text) {
  /**
   * The most characters that are shown. It is below the limit for a refusal's detail, so that the
   * closing quotation mark is not cut off.
   */
  private static final int MOST_SHOWN = 700;

  /**
   * The allowlist of letters. A denylist would not work, because many Unicode characters look like
   * quotation marks. Right-to-left letters are left out, because they could visually move a mark.
   */
  private static final String LETTERS =
      "A-Za-zÀ-ňŊ-žΆΈ-ώЀ-џ\\u3041-\\u3096\\u30a1-\\u30fa\\u30fc\\u4e00-\\u9fff\\uac00-\\ud7a3";

  private static final Pattern UNKNOWN = Pattern.compile("[^ -~…" + LETTERS + "]");

  /**
   * The characters to remove: quotation marks, and shell characters that work even inside them, as
   * in {@code $(…)}. An apostrophe inside a word stays.
   */
  private static final Pattern MARKS = Pattern.compile("[\"`$\\\\]|(?<![A-Za-z])'|'(?![A-Za-z])");

  /**
   * Runs of spaces are collapsed, because they could make a terminal wrap the text so that it looks
   * like a separate line.
   */
  private static final Pattern SPACES = Pattern.compile(" {2,}");

  private static final Pattern WORD = Pattern.compile("[\\w./:@+\\[\\]-]{1,255}");

  /**
   * Matches from a line's first quotation mark to its last, or to the end if the closing mark was
   * cut off.
   */
  private static final Pattern QUOTED = Pattern.compile("\"(.*\"|.*)", Pattern.DOTALL);

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public UntrustedText {
    text = TextSanitizer.of(text);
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
  public String inQuotes() {
    return quoted(text);
  }

  /** Returns {@code region north reports: "…", "…"}. */
  public static String allBy(RegionId region, List<UntrustedText> texts) {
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
   * Replaces the quoted part of a line with an ellipsis, for a receiver such as a chat, which would
   * render its markup and links.
   */
  public static String withoutQuotedText(String line) {
    return QUOTED.matcher(line).replaceFirst("\"…\"");
  }

  private static String quoted(String text) {
    String known = UNKNOWN.matcher(TextSanitizer.of(text, MOST_SHOWN)).replaceAll("?");
    return '"' + SPACES.matcher(MARKS.matcher(known).replaceAll("")).replaceAll(" ").strip() + '"';
  }

  @Override
  public String toString() {
    return by("an agent");
  }
}
