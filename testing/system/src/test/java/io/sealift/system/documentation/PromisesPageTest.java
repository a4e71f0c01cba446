package io.sealift.system.documentation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Each promise of the README and each invariant names a test that runs. */
class PromisesPageTest {
  private static final String PAGE = "docs/dev/promises.md";
  private static final String QUOTATION = "(?m)^- \"(.*)\"";

  private static String read(String page) throws IOException {
    return Files.readString(Path.of("../..", page));
  }

  private static List<String> find(String pattern, String text) {
    List<String> found =
        Pattern.compile(pattern).matcher(text).results().map(match -> match.group(1)).toList();
    assertThat(found).as(pattern).isNotEmpty();
    return found;
  }

  private static String section(String page, String heading) throws IOException {
    return find("(?s)# %s\n(.*?)\n## ".formatted(heading), read(page)).get(0);
  }

  private static String withoutMarkup(String text) {
    return text.replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1")
        .replaceAll("\\*\\*|`", "")
        .replaceAll("\\s+", " ");
  }

  @Test
  void eachEntryNamesOnlyTestsThatRun() throws IOException {
    assertThat(find("(?m)^- (.*\n.*)", read(PAGE))).allMatch(entry -> entry.contains("\n  - "));
    assertThat(find("(?m)^  - (.*)", read(PAGE))).allMatch(TestIndex::namesATest);
    assertThat(TestIndex.ofAllModules().problemsIn(read(PAGE))).isEmpty();
  }

  @Test
  void eachQuotationIsInTheReadmeOrTheIndex() throws IOException {
    assertThat(find(QUOTATION, read(PAGE)))
        .allMatch(withoutMarkup(read("README.md") + read("docs/README.md"))::contains);
  }

  @Test
  void eachMainPointAndEachTaskOfTheReadmeIsQuoted() throws IOException {
    List<String> quotations = find(QUOTATION, read(PAGE));

    assertThat(find("(?m)^- (.*(?:\n  .*)*)", section("README.md", "What you get")))
        .allMatch(point -> quotations.stream().anyMatch(withoutMarkup(point)::contains));
    assertThat(find("(?m)^\\| (.*?) \\| `", section("docs/README.md", "Everyday tasks")))
        .map(PromisesPageTest::withoutMarkup)
        .isSubsetOf(quotations);
  }

  @Test
  void eachInvariantHasAnEntry() throws IOException {
    assertThat(find("(?m)^- (\\d+): ", read(PAGE)))
        .containsExactlyInAnyOrderElementsOf(
            find("(?m)^- [*]{2}(\\d+)\\. ", section("ARCHITECTURE.md", "Invariants")));
  }

  @Test
  void aTestThatIsGoneOrOnlyAMeasurementIsFound() {
    String test = "  @Test\n  void %s() {}\n\n";
    String tag = "@Tag(\"measurement\")\n";
    TestIndex index =
        new TestIndex(
            Map.of(
                "SweepIT",
                "  " + tag + test.formatted("many") + test.formatted("one") + "  void helper() {}",
                "SpeedIT",
                tag + "class SpeedIT {\n" + test.formatted("fast")));

    assertThat(index.problemsIn("`SweepIT` `SweepIT.one`")).isEmpty();
    assertThat(index.problemsIn("`SweepIT.many` `SweepIT.helper` `SpeedIT.fast` `GoneTest`"))
        .containsExactly(
            "`SweepIT.many` is only a measurement",
            "`SweepIT.helper` is no test",
            "`SpeedIT.fast` is only a measurement",
            "`GoneTest` is no test");
  }
}
