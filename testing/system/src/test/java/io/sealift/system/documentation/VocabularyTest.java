package io.sealift.system.documentation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * A user who has read only the guides must understand the help and the messages. So these use a
 * term of the glossary only if a guide uses it too.
 */
class VocabularyTest {
  private static final Path ROOT = Path.of("../..");

  /** The help, and the messages that commands and {@code status} print. */
  private static final List<String> SOURCES =
      List.of(
          "cli/src/main/java",
          "app/src/main/java",
          "coordinator/src/main/java/io/sealift/coordinator/problem",
          "coordinator/src/main/java/io/sealift/coordinator/policy",
          "coordinator/src/main/java/io/sealift/coordinator/query");

  private static final Pattern TERMS = Pattern.compile("(?m)^\\| (?!term )([^|]+) \\|");
  private static final Pattern STRING = Pattern.compile("\"(?:[^\"\\\\\n]++|\\\\.)*+\"");

  @Test
  void helpAndMessagesUseOnlyTermsOfTheGuides() throws IOException {
    List<String> texts = new ArrayList<>();
    for (String source : SOURCES) {
      read(source).forEach(code -> texts.addAll(sentences(code)));
    }

    assertThat(texts).hasSizeGreaterThan(1_000);
    assertThat(withUnknownTerms(texts)).isEmpty();
  }

  @Test
  void aTermOfTheBuildersIsFound() throws IOException {
    String code = "refuse(\"the agent has no \"\n    + \"tickets\"); // \"no roll call now\"";

    assertThat(withUnknownTerms(sentences(code)))
        .containsExactly("ticket: \"the agent has no tickets\"");
  }

  private static List<String> withUnknownTerms(List<String> texts) throws IOException {
    // The target of a link is no word that a reader sees.
    String guides =
        String.join(" ", read("docs/guides")).replaceAll("]\\([^)]*\\)", "").replace('\n', ' ');
    return TERMS
        .matcher(Files.readString(ROOT.resolve("docs/dev/glossary.md")))
        .results()
        .flatMap(row -> Stream.of(row.group(1).split(", ", -1)))
        .filter(term -> !word(term).matcher(guides).find())
        .flatMap(
            term -> texts.stream().filter(word(term).asPredicate()).map(text -> term + ": " + text))
        .toList();
  }

  private static Pattern word(String term) {
    return Pattern.compile("(?i)\\b" + Pattern.quote(term) + "s?\\b");
  }

  /** Returns the strings of Java code that have at least three words. Shorter ones are names. */
  private static List<String> sentences(String code) {
    String joined = code.replaceAll("(?s)/\\*\\*.*?\\*/| // [^\n]*|\"\\s+\\+ \"", "");
    return STRING
        .matcher(joined)
        .results()
        .map(MatchResult::group)
        .filter(text -> text.split(" ", -1).length > 2)
        .toList();
  }

  private static List<String> read(String directory) throws IOException {
    List<String> contents = new ArrayList<>();
    try (Stream<Path> files = Files.walk(ROOT.resolve(directory))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        contents.add(Files.readString(file));
      }
    }
    return contents;
  }
}
