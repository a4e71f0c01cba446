package io.sealift.system.documentation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each claim of the threat model names a test that exists. */
class ThreatModelTest {
  private static final Path ROOT = Path.of("../..");
  private static final Pattern TEST = Pattern.compile("`(\\w+(?:Test|IT))(?:\\.(\\w+))?`");

  private static Map<String, String> tests() throws IOException {
    Map<String, String> sources = new HashMap<>();
    for (String module :
        List.of(
            "common", "coordinator", "region-agent", "cli", "deploy/site", "deploy/system-tests")) {
      try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src/test/java"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          String name = String.valueOf(file.getFileName()).replace(".java", "");
          sources.merge(name, Files.readString(file), String::concat);
        }
      }
    }
    return sources;
  }

  @Test
  void eachClaimNamesATestThatExists() throws IOException {
    Map<String, String> tests = tests();
    List<String> problems = new ArrayList<>();
    List<String> page = Files.readAllLines(ROOT.resolve("docs/reference/threat-model.md"));
    boolean claims = false;
    for (String line : page) {
      claims = line.startsWith("|") && (claims || line.startsWith("| cannot | test |"));
      Matcher named = TEST.matcher(line);
      int found = 0;
      while (named.find()) {
        found++;
        String source = tests.getOrDefault(named.group(1), "");
        String method = named.group(2) == null ? "" : "void " + named.group(2) + "(";
        if (source.isEmpty() || !source.contains(method)) {
          problems.add("no such test: " + named.group());
        }
      }
      if (claims && found == 0 && !line.startsWith("| cannot") && !line.startsWith("|---")) {
        problems.add("no test is named: " + line);
      }
    }

    assertThat(problems).isEmpty();
    assertThat(page).contains("| cannot | test |");
  }
}
