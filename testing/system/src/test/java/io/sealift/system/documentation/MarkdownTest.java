package io.sealift.system.documentation;

import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.process.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MarkdownTest {
  private static final Path ROOT = Path.of("../..");
  private static final Pattern CODE = Pattern.compile("(?ms)^```.*?^```$|`[^`\n]*`");

  /** Both forms: {@code [text](file#heading)}, and {@code [text]: file} on a separate line. */
  private static final Pattern LINK =
      Pattern.compile("(?m)(?:]\\(|^\\[[^]]+]: )(?!https?:)([^)#\\s]*)#?([^)\\s]*)");

  private static final List<String> GENERATED = List.of("configuration.md", "metrics.md");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");

  @Test
  void everyLinkLeadsToAFileAndAHeading() throws IOException {
    assertThat(brokenLinks(pages())).isEmpty();
  }

  @Test
  void thePagesOfTheDownloadsNeedNoSourceCode(@TempDir Path shipped) throws IOException {
    requirePrograms("perl");

    Shell.run(ROOT.resolve("deploy/dist/pages").toString(), shipped.toString());

    assertThat(pages(shipped)).hasSameSizeAs(pages());
    assertThat(brokenLinks(pages(shipped))).isEmpty();
    assertThat(shipped.resolve("docs/guides/producers.md"))
        .content()
        .contains("](../../deploy/producers/copy_image.py)");
    assertThat(shipped.resolve("docs/dev/code-map.md"))
        .content()
        .contains("alerts.yml (`deploy/prometheus/rules/alerts.yml` in the source code)");
  }

  private static List<String> brokenLinks(List<Path> pages) throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path page : pages) {
      Matcher link = LINK.matcher(CODE.matcher(Files.readString(page)).replaceAll("code"));
      while (link.find()) {
        Path target =
            link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1)).normalize();
        if (!Files.exists(target)
            || (!link.group(2).isEmpty() && !headings(target).contains(link.group(2)))) {
          broken.add(page + ": " + link.group());
        }
      }
    }
    return broken;
  }

  /** Generated pages, tables, commands and lines of one link may be longer. */
  @Test
  void linesEndAt120Characters() throws IOException {
    for (Path page : pages()) {
      String text = Files.readString(page);
      if (!GENERATED.contains(String.valueOf(page.getFileName()))) {
        assertThat(
                text.replaceAll("(?ms)^```.*?^```$|^<!-- Generated: .*?^<!-- End -->", "").lines())
            .as(page.toString())
            .filteredOn(line -> !line.matches("\\|.*|`[^`]+`\\.?|!\\[.*|\\[[^]]+]: .*"))
            .filteredOn(line -> line.length() > 120)
            .isEmpty();
      }
    }
  }

  @Test
  void theIndexLeadsToEveryPage() throws IOException {
    Path docs = ROOT.resolve("docs");
    String index = Files.readString(docs.resolve("README.md"));

    assertThat(pages())
        .filteredOn(page -> page.startsWith(docs) && !page.endsWith("README.md"))
        .allSatisfy(page -> assertThat(index).contains("(" + docs.relativize(page) + ")"));
  }

  static List<Path> pages() throws IOException {
    return pages(ROOT);
  }

  private static List<Path> pages(Path root) throws IOException {
    try (Stream<Path> top = Files.list(root);
        Stream<Path> docs = Files.walk(root.resolve("docs"))) {
      return Stream.concat(top, docs).filter(file -> file.toString().endsWith(".md")).toList();
    }
  }

  /** Headings as GitHub writes them in links. */
  private static List<String> headings(Path page) throws IOException {
    return HEADING
        .matcher(Files.readString(page))
        .results()
        .map(heading ->
            heading
                .group(1)
                .toLowerCase(Locale.ROOT)
                .replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1")
                .replaceAll("[^\\w\\- ]", "")
                .replace(' ', '-'))
        .toList();
  }
}
