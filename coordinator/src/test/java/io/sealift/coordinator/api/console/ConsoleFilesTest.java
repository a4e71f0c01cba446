package io.sealift.coordinator.api.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.FailureCode;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Rules that the files of the console follow. */
final class ConsoleFilesTest {
  private static final int MAX_BYTES = 300 << 10;
  private static final Pattern TEXT = Pattern.compile("(?m)^  '([^']+)': '(.*)',$");
  private static final Pattern USED = Pattern.compile("\\bt\\('([^']+)'[,)]");

  /** A class that is neither fixed text nor a choice between two fixed texts. */
  private static final Pattern CLASS_OF_DATA =
      Pattern.compile("class=\\$\\{(?!\\w+ \\? '[^']*' : '[^']*'})|class=\"[^\"]*\\$");

  private static final Pattern ENTITY = Pattern.compile("&#?\\w+;");

  private final ConsoleFiles files = new ConsoleFiles();

  private String text(String name) {
    return files.find(name).orElseThrow().uncompressed().toString(UTF_8);
  }

  @Test
  void everyFileThatIsThereIsServed() throws Exception {
    URI folder =
        Objects.requireNonNull(
                ConsoleFiles.class.getResource("/io/sealift/coordinator/console/index.html"))
            .toURI()
            .resolve(".");
    try (Stream<Path> found = Files.walk(Path.of(folder))) {
      Set<String> names =
          found
              .filter(Files::isRegularFile)
              .map(file -> Path.of(folder).relativize(file).toString())
              .collect(Collectors.toSet());

      assertThat(names).containsExactlyInAnyOrderElementsOf(ConsoleFiles.CONSOLE_FILES);
    }
  }

  @Test
  void thePageAsksForAllModulesAtOnce() {
    assertThat(text("index.html"))
        .contains("<link rel=\"modulepreload\" href=\"main.js\">", "href=\"lib/preact.js\"")
        .contains(
            ConsoleFiles.CONSOLE_FILES.stream()
                .filter(name -> name.endsWith(".js"))
                .map("<link rel=\"modulepreload\" href=\"%s\">"::formatted)
                .toList());
  }

  @Test
  void allOfItIsLight() {
    int bytes = files.all().values().stream().mapToInt(file -> file.gzipped().length()).sum();

    assertThat(bytes).isLessThan(MAX_BYTES);
  }

  @Test
  void scriptsImportOnlyWhatIsServedAndMakeNoMarkupOfText() {
    Pattern imports = Pattern.compile("from ?['\"]([^'\"]+)['\"]");
    files
        .all()
        .forEach((name, file) -> {
          if (!name.endsWith(".js")) {
            return;
          }
          URI place = URI.create(name);
          Matcher matcher = imports.matcher(text(name));
          while (matcher.find()) {
            assertThat(matcher.group(1)).as(name).startsWith(".");
            assertThat(files.find(place.resolve(matcher.group(1)).getPath().replace("../", "")))
                .as("%s in %s", matcher.group(1), name)
                .isPresent();
          }
          if (!name.startsWith("lib/")) {
            assertThat(text(name))
                .as(name)
                .doesNotContain("innerHTML", "insertAdjacentHTML", "eval(", "http://");
          }
        });
  }

  /** A class made of data can have the name of a layout rule. Data belongs in attributes. */
  @Test
  void noClassIsMadeOfData() {
    assertThat(ownScripts())
        .allSatisfy(name -> assertThat(text(name)).as(name).doesNotContainPattern(CLASS_OF_DATA));
  }

  /** Templates are not HTML: an entity would be shown as it is written. */
  @Test
  void noScriptHasHtmlEntities() {
    assertThat(ownScripts())
        .allSatisfy(name -> assertThat(text(name)).as(name).doesNotContainPattern(ENTITY));
  }

  private static List<String> ownScripts() {
    return ConsoleFiles.CONSOLE_FILES.stream().filter(name -> name.endsWith(".js")).toList();
  }

  @ParameterizedTest
  @EnumSource
  void theAdviceForAFailureIsLeftToTheCoordinator(FailureCode code) {
    assertThat(text("texts.js")).doesNotContain("'failure." + code, "'waitingReason." + code);
  }

  @Test
  void everyTextThatIsUsedIsThere() {
    Set<String> known =
        TEXT.matcher(text("texts.js")).results().map(r -> r.group(1)).collect(Collectors.toSet());
    files
        .all()
        .keySet()
        .forEach(name ->
            USED.matcher(name.startsWith("lib/") || !name.endsWith(".js") ? "" : text(name))
                .results()
                .map(used -> used.group(1))
                .forEach(used -> assertThat(known).as(name).contains(used)));
  }
}
