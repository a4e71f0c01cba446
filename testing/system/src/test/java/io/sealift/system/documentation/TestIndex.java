package io.sealift.system.documentation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks the tests that a page names, as {@code `ClassTest`} or {@code `ClassTest.method`}. It
 * reads sources, because no class path contains the tests of all modules.
 *
 * @param sources by the simple name of the class
 */
record TestIndex(Map<String, String> sources) {
  private static final Pattern NAME = Pattern.compile("`(\\w+(?:Test|IT|Contract))(?:\\.(\\w+))?`");

  /** The annotations of a method, with their further lines, and the method's name. */
  private static final Pattern METHOD =
      Pattern.compile(
          "(?m)((?:^  @.*\\n"
              + "(?:(?:   .*|  [})].*|[^ }\\n"
              + "].*)\\n"
              + ")*+)++)  (?:public |protected |default |final )*void\\s+(\\w+)\\(");

  private static final Pattern TEST = Pattern.compile("@(Parameterized|Repeated)?Test\\b");
  private static final String MEASUREMENT = "@Tag(\"measurement\")";

  static TestIndex ofAllModules() throws IOException {
    Map<String, String> sources = new HashMap<>();
    for (String module :
        List.of("common", "coordinator", "region-agent", "cli", "app", "testing/system")) {
      try (Stream<Path> files = Files.walk(Path.of("../..", module, "src/test/java"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          String name = String.valueOf(file.getFileName()).replace(".java", "");
          sources.merge(name, Files.readString(file), String::concat);
        }
      }
    }
    return new TestIndex(sources);
  }

  static boolean namesATest(String text) {
    return NAME.matcher(text).find();
  }

  /** Returns a line for each named test that neither the gate nor the rotation runs. */
  List<String> problemsIn(String text) {
    return NAME.matcher(text)
        .results()
        .flatMap(name -> problemOf(name).map(problem -> name.group() + " " + problem).stream())
        .toList();
  }

  private Optional<String> problemOf(MatchResult name) {
    String source = sources.getOrDefault(name.group(1), "");
    List<String> annotations =
        METHOD
            .matcher(source)
            .results()
            .filter(method -> name.group(2) == null || name.group(2).equals(method.group(2)))
            .map(method -> method.group(1))
            .filter(TEST.asPredicate())
            .toList();
    if (annotations.isEmpty()) {
      return Optional.of("is no test");
    }
    boolean isMeasurement =
        source.lines().anyMatch(line -> line.startsWith(MEASUREMENT))
            || annotations.stream().allMatch(method -> method.contains(MEASUREMENT));
    return isMeasurement ? Optional.of("is only a measurement") : Optional.empty();
  }
}
