package io.sealift.protocol.message;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.sealift.model.RegionId;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Free text from a site or a host. A hostile machine could make its text look like Sealift's own
 * advice to run a command. So messages show the text only in quotation marks, after the name of its
 * author. Even {@link #toString} does this, so a careless concatenation is safe. JSON has the plain
 * text.
 *
 * @param text the unquoted text, for logs and for the machine that wrote it; never put it into a
 *     message directly
 */
public record UntrustedText(@JsonValue String text) {
  /**
   * The length, in characters, at which the text is truncated. API error messages have a higher
   * limit of their own, so they do not cut off the quoted text's closing quotation mark.
   */
  private static final int MAX_QUOTED_CHARACTERS = 700;

  /**
   * The allowlist of letters. A denylist would not work, because many Unicode characters look like
   * quotation marks. Right-to-left letters are left out, because they could make the text appear
   * outside its quotation marks.
   */
  private static final String LETTERS =
      "A-Za-zÀ-ňŊ-žΆΈ-ώЀ-џ\\u3041-\\u3096\\u30a1-\\u30fa\\u30fc\\u4e00-\\u9fff\\uac00-\\ud7a3";

  private static final Pattern DISALLOWED_CHARACTER = Pattern.compile("[^ -~…" + LETTERS + "]");

  /**
   * The characters to remove: quotation marks, and shell characters that work even inside them, as
   * in {@code $(…)}. An apostrophe inside a word stays.
   */
  private static final Pattern QUOTES_AND_SHELL_CHARACTERS =
      Pattern.compile("[\"`$\\\\]|(?<![A-Za-z])'|'(?![A-Za-z])");

  /**
   * Runs of spaces are collapsed, because they could make a terminal wrap the text so that it looks
   * like a separate line.
   */
  private static final Pattern REPEATED_SPACES = Pattern.compile(" {2,}");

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

  /** Quotes the text as a region's statement: {@code region north reports: "…"}. */
  public String attributedTo(RegionId region) {
    return attributedTo("region " + region);
  }

  /**
   * Returns the text as an attributed quotation: {@code AUTHOR reports: "…"}.
   *
   * @param author the author's kind and name, such as {@code host pve1}. Without the kind, a host
   *     named "Sealift" could impersonate the program
   */
  public String attributedTo(String author) {
    return author + " reports: " + quoted(text);
  }

  /**
   * Returns the text in quotation marks, without attribution. Use it only where a heading already
   * names the author.
   */
  public String inQuotes() {
    return quoted(text);
  }

  /** Quotes several texts of one region: {@code region north reports: "…", "…"}. */
  public static String allAttributedTo(RegionId region, List<UntrustedText> texts) {
    return texts.stream()
        .map(item -> quoted(item.text))
        .collect(Collectors.joining(", ", "region " + region + " reports: ", ""));
  }

  /**
   * Formats an untrusted value from a site or host, such as a path, for a message. The value is put
   * in quotation marks unless it is a single word, which cannot be mistaken for a command to run.
   * The surrounding message must say what the value is.
   */
  public static String value(String text) {
    return isWord(text) ? text : quoted(text);
  }

  /**
   * Whether the text is a single word of harmless characters, which is safe to show without
   * quotation marks.
   */
  public static boolean isWord(String text) {
    return WORD.matcher(text).matches();
  }

  /**
   * Replaces the quoted, untrusted part of a line with an ellipsis. Use it for destinations such as
   * chat services, which would render markup and links in that part.
   */
  public static String withoutQuotedText(String line) {
    return QUOTED.matcher(line).replaceFirst("\"…\"");
  }

  private static String quoted(String text) {
    String filtered =
        DISALLOWED_CHARACTER.matcher(TextSanitizer.of(text, MAX_QUOTED_CHARACTERS)).replaceAll("?");
    return '"'
        + REPEATED_SPACES
            .matcher(QUOTES_AND_SHELL_CHARACTERS.matcher(filtered).replaceAll(""))
            .replaceAll(" ")
            .strip()
        + '"';
  }

  @Override
  public String toString() {
    return attributedTo("an agent");
  }
}
