package io.sealift.system.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.process.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks {@code build/test-plan}, and the classes that {@code ./sealift test} takes from it. */
@Tag("gate")
class TestPlanTest {
  /** On the slow machine of {@code test-seconds.txt}. The gate needs the rest of CI's time. */
  private static final int MAX_SHARD_MINUTES = 25;

  private final SampleProject project;

  TestPlanTest(@TempDir Path work) throws IOException {
    project = new SampleProject(work);
  }

  private List<String> classesOf(String options) {
    return project.bash("build/run-tests --list %s | xargs basename -s .java".formatted(options));
  }

  private static List<String> realPlan(String action, int column) {
    return Shell.run(Map.of(), "../../build/test-plan", action)
        .lines()
        .map(line -> line.split(" ", -1)[column])
        .toList();
  }

  @Test
  void eachRealShardFitsIntoCi() {
    assertThat(realPlan("shards", 1))
        .as("the minutes of each shard; make tests cheaper, or add a shard")
        .isNotEmpty()
        .allMatch(minutes -> Integer.parseInt(minutes) <= MAX_SHARD_MINUTES);
  }

  @Test
  void eachMeasuredClassExists() throws IOException {
    assertThat(Files.readAllLines(Path.of("../../build/test-seconds.txt")))
        .filteredOn(line -> !line.startsWith("#"))
        .map(line -> line.replaceFirst(" [1-9][0-9]*$", ""))
        .isNotEmpty()
        .isSubsetOf(realPlan("list", 0));
  }

  @Test
  void aNewClassIsInExactlyOneShardAndMovesNoOther() {
    List<String> before = project.bash("build/test-plan list");

    project.addToClass("NewIT", "");

    assertThat(project.bash("build/test-plan list")).containsAll(before);
    assertThat(project.bash("for n in {1..8}; do build/run-tests --list --shard $n; done"))
        .hasSize(9)
        .doesNotHaveDuplicates();
  }

  @Test
  void aTagTakesAClassOutOfTheRotation() {
    project.addToClass("QuickIT", "@Tag(\"quick\")");
    project.addToClass("GateIT", "@Tag(\"gate\")");
    project.addToClass("SpeedIT", "@Tag(\"measurement\")");
    project.addToClass("SweepIT", "  @Tag(\"measurement\")");

    assertThat(classesOf("")).containsExactly("QuickIT");
    assertThat(classesOf("--gate")).containsExactly("GateIT", "QuickIT");
    assertThat(classesOf("--measurements")).containsExactly("SpeedIT", "SweepIT");
    assertThat(classesOf("--full")).hasSize(11).contains("SweepIT").doesNotContain("SpeedIT");
  }

  @Test
  void classesThatShareTheContainersShareAShardUntilItIsFull() {
    List.of("OneIT", "TwoIT", "NewIT").forEach(name -> project.addToClass(name, "@OnContainers"));
    project.addSeconds("OneIT", 300);
    project.addSeconds("TwoIT", 300);

    assertThat(classesOf("--shard 1")).containsExactly("NewIT", "OneIT", "TwoIT");

    project.addSeconds("TwoIT", 700);
    assertThat(classesOf("--shard 1")).containsExactly("TwoIT");
  }

  @Test
  void aTagThatWouldHaveNoEffectIsRefused() {
    project.addToClass("PartIT", "  @Tag(\"gate\")");

    assertThat(project.bash("! build/run-tests --list --gate 2>&1"))
        .singleElement()
        .asString()
        .contains("PartIT.java:1", "only the class can have this tag");
  }

  @ParameterizedTest
  @CsvSource({
    "--shard, needs a number from 1 to 8",
    "--shard 0, needs a number from 1 to 8",
    "--shard 9, needs a number from 1 to 8",
    "NoSuchIT, there is no test class NoSuchIT",
    "--measurements Long1IT, Long1IT has no measurement",
    "--measurements --gate, excludes --gate",
    "--shard 3, no test of Long3IT has run"
  })
  void aRunThatTestsNothingFailsThoughMavenSucceeds(String options, String problem) {
    project.append("bin/mvn", "exit 0");

    assertThat(project.bash("chmod +x bin/mvn; ! build/run-tests %s 2>&1".formatted(options)))
        .singleElement()
        .asString()
        .contains(problem);
  }
}
