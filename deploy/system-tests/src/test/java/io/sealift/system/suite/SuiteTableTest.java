package io.sealift.system.suite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sealift.system.process.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Without these tests, CI could silently leave out a class that {@code suites.txt} forgets. */
class SuiteTableTest {
  private static List<String> bash(Path directory, String line) {
    return Shell.run(
            Map.of(), "bash", "-euo", "pipefail", "-c", "cd \"$0\"; " + line, "" + directory)
        .lines()
        .toList();
  }

  @Test
  void everyIntegrationTestHasOneSuiteAllMainCodeIsCoveredAndEveryEntryExists() {
    Path root = Path.of("../..");
    assumeTrue(Files.exists(root.resolve(".git")), "the sources are no Git checkout");

    // A checkout of another user is common under sudo.
    assertThat(
            bash(
                root,
                "git -c safe.directory='*' ls-files --cached --others --exclude-standard"
                    + " | build/suites check"))
        .as("mistakes of build/suites.txt")
        .isEmpty();
  }

  @Test
  void aSuiteRunsWhenATestClassOrAPageThatItUsesChanges() throws IOException {
    Path root = Path.of("../..");
    assumeTrue(Files.exists(root.resolve(".git")), "the sources are no Git checkout");
    Map<String, Set<String>> suitesOf = new HashMap<>();
    for (String line : bash(root, "git -c safe.directory='*' ls-files | build/suites cover")) {
      String[] words = line.split(" ", 2);
      suitesOf.computeIfAbsent(words[1], file -> new HashSet<>()).add(words[0]);
    }
    TestSources sources = new TestSources(root, suitesOf.keySet());

    for (String suite : bash(root, "build/suites list | grep -vx always")) {
      // A change of a file without a suite runs all suites.
      assertThat(sources.usedBy(bash(root, "build/suites tests " + suite)))
          .as("the files that the suite %s uses", suite)
          .isNotEmpty()
          .filteredOn(file -> Collections.disjoint(suitesOf.get(file), Set.of(suite, "none")))
          .isEmpty();
    }
  }

  @Test
  void eachKindOfMistakeIsFound(@TempDir Path work) throws IOException {
    Files.copy(Path.of("../../build/suites"), work.resolve("suites"));
    Files.writeString(
        work.resolve("suites.txt"),
        """
        [one] The first suite.
        tests     OnceIT TwiceIT
                  GoneIT
        packages  agent.* moved
        [two] The second suite.
        tests     Twi*IT
        paths     docs/ gone.md
        """);
    Files.writeString(
        work.resolve("files"),
        """
        a/src/test/java/OnceIT.java
        a/src/test/java/TwiceIT.java
        a/src/test/java/NotOnceIT.java
        a/src/main/java/io/sealift/agent/Agent.java
        a/src/main/java/io/sealift/agent/store/Store.java
        docs/page.md
        """);

    assertThat(bash(work, "bash suites check <files"))
        .containsExactlyInAnyOrder(
            "suite one names GoneIT, which does not exist",
            "suite one names moved, which does not exist",
            "suite two names gone.md, which does not exist",
            "a/src/test/java/TwiceIT.java is in 2 suites, not in 1",
            "a/src/test/java/NotOnceIT.java is in 0 suites, not in 1",
            "no suite covers a/src/main/java/io/sealift/agent/store/Store.java");
  }
}
