package io.sealift.coordinator.problem;

import static io.sealift.coordinator.api.ApiFixture.ADMIN_KEY;
import static io.sealift.coordinator.api.ApiFixture.BOB_KEY;
import static io.sealift.coordinator.api.FakeJournal.ALICE;
import static io.sealift.coordinator.api.FakeJournal.EAST;
import static io.sealift.coordinator.api.FakeJournal.NOW;
import static io.sealift.coordinator.api.FakeJournal.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.api.ProblemsFixture;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.Problem;
import io.sealift.protocol.message.CommittedSnapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Alice's rule keeps all ten versions of web, in the east and the west. */
final class CapacityWarningsTest extends ProblemsFixture {
  private static final ImageNameId WEB = new ImageNameId(ALICE, "web");
  private static final ReplicationRule KEEP_ALL = ReplicationRule.DEFAULTS.withAllRegions(true);

  @BeforeEach
  void tenVersions() {
    versionsCreatedAt(NOW);
    set(KEEP_ALL);
  }

  private void versionsCreatedAt(Instant time) {
    for (int number = 1; number <= 10; number++) {
      Image image =
          api.cluster.image("web" + number, ALICE, ImageStatus.AVAILABLE, KeyReference.DEFAULT);
      api.cluster.put(image.withVersion(WEB.version(number)).withCreatedAt(time));
      Snapshot disk = api.replica.read(state -> image.disks(state).findFirst().orElseThrow());
      api.cluster.put(
          disk.committed(
              new CommittedSnapshot(disk.snapshotId(), "ab".repeat(32), "80", 100, 100), 0));
    }
  }

  private void set(ReplicationRule rule) {
    api.cluster.put(new ImageNameRecord(WEB, 0, Optional.of(rule), List.of(), Optional.empty()));
  }

  private void free(long bytes) {
    free(bytes, 2000);
  }

  private void free(long bytes, long total) {
    for (RegionId region : List.of(EAST, WEST)) {
      api.agents.recordRegistration(
          TestAgents.agent("a-" + region, region, 1, 1, new TestAgents.Store(bytes, total), NOW),
          NOW);
    }
  }

  private List<Problem> warnings(long maxHeap, long backup) {
    return api.replica.read(
        state -> BackupProblems.ofCapacity(new ImageVersions(state, WEB), maxHeap, backup));
  }

  @Test
  void storesThatWillBeFullInAMonthAreOneWarningThatNamesTheRule() throws Exception {
    free(700);
    assertThat(listed(ADMIN_KEY)).isEmpty();

    free(699);

    assertThat(listed(ADMIN_KEY)).containsExactly("STORE_FILLING cluster");
    assertThat(problem(ADMIN_KEY, ProblemCode.STORE_FILLING).toString())
        .contains(
            "WARNING",
            "2 regions",
            "keeps all 10 versions",
            "\"web\",\"--keep\",\"N\",\"--account\",\"alice\"");
    assertThat(listed(BOB_KEY)).isEmpty();
  }

  @Test
  void versionsThatShareTheirFilesCountWithWhatTheyAdd() throws Exception {
    api.replica
        .read(state -> state.all(Snapshot.class, Snapshot.KIND))
        .forEach(
            disk -> api.cluster.put(disk.committed(disk.committed().orElseThrow().adding(10), 0)));

    free(70, 500);
    assertThat(listed(ADMIN_KEY)).isEmpty();

    free(69, 500);
    assertThat(listed(ADMIN_KEY)).containsExactly("STORE_FILLING cluster");
  }

  @Test
  void theWarningEndsWhereOldVersionsAreDeleted() throws Exception {
    free(699);

    set(KEEP_ALL.withKeepIn(Map.of(EAST, 3)));
    assertThat(problem(ADMIN_KEY, ProblemCode.STORE_FILLING).path("message").asText())
        .isEqualTo("The store of west is filling up");

    set(KEEP_ALL.withKeep(Optional.of(3)));
    assertThat(listed(ADMIN_KEY)).isEmpty();
  }

  @Test
  void aNameThatHasStoppedGrowingFillsNoStore() throws Exception {
    free(699);
    versionsCreatedAt(NOW.minus(Duration.ofDays(31)));

    assertThat(listed(ADMIN_KEY)).isEmpty();
  }

  @Test
  void aStoreIsAlmostFullBeforeItRefusesTheNextVersionAndTheProblemNamesKeep() throws Exception {
    versionsCreatedAt(NOW.minus(Duration.ofDays(31)));
    free(100, 500);
    assertThat(listed(ADMIN_KEY)).isEmpty();

    free(99, 500);

    assertThat(listed(BOB_KEY))
        .containsExactlyInAnyOrder("STORE_NEARLY_FULL east", "STORE_NEARLY_FULL west");
    assertThat(problem(ADMIN_KEY, ProblemCode.STORE_NEARLY_FULL).toString())
        .contains("--keep", "web in account alice");
    assertThat(problem(BOB_KEY, ProblemCode.STORE_NEARLY_FULL).toString())
        .contains("--keep")
        .doesNotContain("alice");
  }

  @Test
  void theBackupAndTheHeapWarnAtHalfOfTheirLimits() {
    assertThat(warnings(100 << 10, 2 << 20)).isEmpty();

    assertThat(warnings(99 << 10, (2 << 20) + 1))
        .allMatch(one -> !one.needsPerson() && one.remedy().isPresent())
        .map(Problem::code)
        .containsExactly("BACKUP_LARGE", "COORDINATOR_MEMORY_LOW");
  }
}
