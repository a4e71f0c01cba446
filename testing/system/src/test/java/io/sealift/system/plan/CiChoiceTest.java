package io.sealift.system.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks {@code .ci/choose}. The second commit of a project has shard 3. */
@Tag("gate")
class CiChoiceTest {
  private final SampleProject project;

  CiChoiceTest(@TempDir Path work) throws IOException {
    project = new SampleProject(work);
  }

  private List<String> chosen() {
    return project.bash(".ci/choose 2>/dev/null");
  }

  private List<String> reasons(String variables) {
    return project.bash(variables + " .ci/choose 2>&1 >/dev/null");
  }

  private void commitClass(String name) {
    project.addToClass(name, "// changed");
    project.commit();
  }

  @Test
  void eightCommitsRunEachShardAndARepeatedRunTakesTheSameOne() {
    List<String> all = new ArrayList<>();
    for (int push = 0; push < 8; push++) {
      project.commit();
      List<String> first = chosen();
      assertThat(chosen()).isEqualTo(first);
      all.addAll(first);
    }

    assertThat(all).hasSize(8).doesNotHaveDuplicates();
  }

  @Test
  void shortChangedClassesRunBesideTheShardAlsoBeforeTheirCommit() {
    commitClass("CommittedIT");
    project.addToClass("UntrackedIT", "");

    assertThat(chosen()).containsExactly("UntrackedIT", "CommittedIT", "Long3IT");
  }

  @Test
  void theNewestChangeDisplacesOtherClassesWhichAreNamed() {
    commitClass("Long1IT");
    commitClass("Long7IT");

    assertThat(chosen()).containsExactly("Long7IT");
    assertThat(reasons(""))
        .endsWith(
            "Runs: Long7IT (changed)",
            "No time left for: Long1IT (changed)",
            "No time left for: Long4IT (shard 4)");
  }

  @Test
  void deletedClassesAndMeasurementsAreNotChosen() {
    project.bash("git rm -q '*/Long8IT.java'");
    project.addToClass("SpeedIT", "@Tag(\"measurement\")");
    project.commit();

    assertThat(chosen()).containsExactly("Long3IT");
  }

  @Test
  void changesOfThePackageAndTheContainersAddTheirTests() {
    commitClass("UpgradeIT");
    commitClass("container/ComposeIT");
    project.append("deploy/dist/package", "changed");
    project.append("deploy/compose/compose.yaml", "changed");

    assertThat(reasons("SEALIFT_CI_BASE=HEAD"))
        .contains(
            "Runs: UpgradeIT (the package has changed)",
            "Runs: ComposeIT (the containers have changed)");
  }

  @Test
  void withoutAUsableBaseTheCommitsOfThreeHoursCount() {
    commitClass("OldIT");
    project.pass(Duration.ofHours(2));
    commitClass("RecentIT");
    project.pass(Duration.ofHours(2));
    project.commit();

    for (String variables : List.of("", "SEALIFT_CI_BASE=" + "0".repeat(40))) {
      assertThat(reasons(variables))
          .contains("Runs: RecentIT (changed)")
          .doesNotContain("Runs: OldIT (changed)");
    }
    assertThat(reasons("SEALIFT_CI_BASE=HEAD~3")).contains("Runs: OldIT (changed)");
  }

  @Test
  void aShallowCloneAndAnArchiveStillRunAShard() {
    project.commit();

    project.bash("git rev-parse HEAD >.git/shallow");
    assertThat(chosen()).hasSize(1);
    project.bash("rm -rf .git");
    assertThat(chosen()).hasSize(1);
  }
}
