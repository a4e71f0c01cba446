package io.sealift.system.suite;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sealift.system.process.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code .ci/choose} in a small Git repository whose first commit is a day old. */
class SuiteChoiceTest {
  private static final String TABLE =
      """
      [always] Cheap tests.
      paths     *.md
      [north] A heavy suite.
      tests     North*IT
      packages  north
      [south] A heavy suite.
      paths     south/
      [west] A heavy suite.
      paths     west/
      [east] A heavy suite.
      paths     east/
      """;
  private static final List<String> HEAVY = List.of("north", "south", "west", "east");
  private static final String NORTH_CODE = "a/src/main/java/io/sealift/north/deep/Code.java";
  private static final String ROTATION = "its turn in the rotation";

  @TempDir Path work;
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");

  @BeforeEach
  void createRepository() throws IOException {
    assumeTrue(Shell.exitCode("git", "--version") == 0, "git is not installed");
    for (String script : List.of("build/suites", ".ci/choose")) {
      Path copy = work.resolve("repository").resolve(script);
      Files.createDirectories(copy.getParent());
      Files.copy(Path.of("../..", script), copy, COPY_ATTRIBUTES);
    }
    Files.writeString(work.resolve("repository/build/suites.txt"), TABLE);
    bash("git init -q -b main; git config user.name Tester; git config user.email t@example.org");
    commit("south/old");
    now = now.plus(Duration.ofDays(1));
  }

  /** The variables of the real CI, or of a Git hook, must not reach the script. */
  private String bash(String line) {
    return Shell.run(
        Map.of(),
        "env",
        "-i",
        "PATH=" + System.getenv("PATH"),
        "HOME=" + work,
        "GIT_COMMITTER_DATE=" + now,
        "bash",
        "-euc",
        "cd ~/repository; " + line);
  }

  private void commit(String file) {
    bash("f=%s; mkdir -p $(dirname $f); echo x >>$f; git add -A; git commit -qm x".formatted(file));
  }

  private String reasons(String variables) {
    return bash(variables + " .ci/choose 2>&1 >/dev/null");
  }

  private List<String> suitesWith(String reason, String variables) {
    return reasons(variables)
        .lines()
        .filter(line -> line.startsWith("Suite ") && line.contains(reason))
        .map(line -> line.split("[ :]", -1)[1])
        .toList();
  }

  private List<String> changed() {
    return suitesWith(" changed", "");
  }

  private void pass() {
    bash(".ci/choose passed $(.ci/choose 2>/dev/null)");
  }

  @Test
  void theOutputNamesEachSuiteWithItsReasonAndThoseLeftOut() {
    commit(NORTH_CODE);

    assertThat(bash(".ci/choose 2>/dev/null").lines()).containsExactly("always", "north", "west");
    assertThat(reasons("").lines().skip(1))
        .containsExactly(
            "Suite always: runs each time",
            "Suite north: " + NORTH_CODE + " changed",
            "Suite west: " + ROTATION,
            "Suites left out: south east");
  }

  @Test
  void aNewMachineTestsAllCommitsOfTheLastTwelveHours() {
    commit("east/file");
    now = now.plus(Duration.ofHours(2));
    commit("a/src/test/java/NorthPoleIT.java");
    now = now.plus(Duration.ofHours(11));
    commit("west/file");
    commit("README.md");

    assertThat(changed()).containsExactly("north", "west");
  }

  @Test
  void changesCountFromTheLastPassedCommitHoweverOldItIs() {
    commit("east/file");
    pass();
    commit("west/file");
    now = now.plus(Duration.ofDays(9));
    commit("README.md");

    assertThat(changed()).containsExactly("west");
  }

  @Test
  void aPassedCommitOfAnotherBranchIsNoBase() {
    bash("git checkout -qb other");
    commit("west/file");
    pass();
    bash("git checkout -q main");
    commit("README.md");
    commit("west/file");

    assertThat(changed()).containsExactly("west");
  }

  @Test
  void aGivenBaseComesFirst() {
    commit("east/file");
    commit("west/file");
    pass();

    assertThat(suitesWith(" changed", "SEALIFT_CI_BASE=HEAD~1")).containsExactly("west");
  }

  @Test
  void aRunWithAGivenBaseOrUncommittedFilesIsNotRecorded() {
    commit("west/file");

    bash("SEALIFT_CI_BASE=HEAD .ci/choose passed always");
    bash("touch fix.md; .ci/choose passed always west; rm fix.md");

    assertThat(changed()).containsExactly("west");
  }

  @Test
  void aMovedFileCountsInBothPlacesAndUncommittedFilesCount() {
    commit("README.md");
    bash("git mv south west; mkdir east; touch east/new");

    assertThat(changed()).containsExactly("south", "west", "east");
  }

  @Test
  void aFileThatNoSuiteCoversRunsAllSuites() {
    commit("pom.xml");

    assertThat(changed()).isEqualTo(HEAVY);
    assertThat(reasons("")).contains("Suites left out: none");
  }

  @Test
  void allSuitesRunWithoutABase() {
    commit("README.md");
    assertThat(suitesWith("no ancestor", "SEALIFT_CI_BASE=" + "0".repeat(40))).isEqualTo(HEAVY);

    // This makes the clone shallow.
    bash("git rev-parse HEAD >.git/shallow");
    assertThat(suitesWith("no earlier commit", "")).isEqualTo(HEAVY);

    bash("rm -rf .git");
    assertThat(suitesWith("no earlier commit", "")).isEqualTo(HEAVY);
  }

  @Test
  void oneMachineRotatesThroughAllSuitesEvenIfEachPushHasOneCommitForEachSuite() {
    List<String> turns = new ArrayList<>();
    for (int push = 0; push < HEAVY.size(); push++) {
      HEAVY.forEach(suite -> commit("README.md"));
      turns.addAll(suitesWith(ROTATION, ""));
      pass();
    }

    assertThat(turns).containsExactlyInAnyOrderElementsOf(HEAVY);
  }

  @Test
  void newMachinesRotateWithTheCommitsAndAgreeOnEachCommit() {
    List<String> turns = new ArrayList<>();
    for (int push = 0; push < HEAVY.size(); push++) {
      commit("README.md");
      List<String> turn = suitesWith(ROTATION, "");
      assertThat(suitesWith(ROTATION, "")).isEqualTo(turn);
      turns.addAll(turn);
    }

    assertThat(turns).containsExactlyInAnyOrderElementsOf(HEAVY);
  }
}
