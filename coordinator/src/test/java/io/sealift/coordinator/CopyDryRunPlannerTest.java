package io.sealift.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.coordinator.decision.TestPolicies;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.TestDigests;
import io.sealift.coordinator.state.TestRegions;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.RequestToken;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.JobApi.PlannedTarget;
import io.sealift.protocol.api.JobApi.TargetProblem;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.CommittedSnapshot;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.CopyTargetRequest;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.TransferMode;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The result of a dry run for each target. */
class CopyDryRunPlannerTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final AccountId ALICE = new AccountId("alice");
  private static final RegionId EAST = new RegionId("east");
  private static final RegionId WEST = new RegionId("west");
  private static final RegionId SOUTH = new RegionId("south");
  private static final SnapshotId SOURCE = new SnapshotId("s-1");
  private static final long STORED = 1000;

  private final ClusterState state = TestRegions.state(EAST, WEST, SOUTH);
  private final LiveAgents agents = new LiveAgents();
  private final CopyDryRunPlanner dryRun =
      new CopyDryRunPlanner(TestPolicies.defaults(Set.of(EAST, WEST, SOUTH)), agents, () -> NOW);

  @BeforeEach
  void aSnapshotIsInTheEast() {
    put(snapshot(KeyReference.DEFAULT));
  }

  private static Snapshot snapshot(KeyReference key) {
    return snapshot(key, STORED - 100);
  }

  private static Snapshot snapshot(KeyReference key, long plainBytes) {
    return snapshot(SOURCE, EAST, key, plainBytes, Optional.empty());
  }

  private static Snapshot snapshot(
      SnapshotId id,
      RegionId region,
      KeyReference key,
      long plainBytes,
      Optional<SnapshotId> base) {
    return new Snapshot(
        id,
        region,
        ALICE,
        "disk",
        SnapshotGeometry.ofSize(1 << 20),
        key,
        Snapshot.Status.AVAILABLE,
        new CopyJobId("j-1"),
        Optional.empty(),
        Optional.empty(),
        base,
        0,
        Optional.of(new CommittedSnapshot(id, "0".repeat(64), "80", plainBytes, plainBytes + 100)),
        NOW,
        id,
        TestDigests.of(id),
        Optional.empty(),
        true,
        Optional.empty(),
        Optional.empty());
  }

  private void put(Entity entity) {
    state.apply(entity.key(), entity);
  }

  private void agent(RegionId region, long freeBytes) {
    agents.recordRegistration(
        TestAgents.agent(
            region + "-1", region, 1, 1, new TestAgents.Store(freeBytes, 10 * STORED), NOW),
        NOW);
  }

  private static CopyTargetRequest to(RegionId region, Optional<String> keyId) {
    return new CopyTargetRequest(
        region.value(),
        keyId.map(key -> true),
        keyId,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  private List<PlannedTarget> check(CopyTargetRequest... targets) {
    return check(Optional.empty(), targets);
  }

  private List<PlannedTarget> check(Optional<Long> rate, CopyTargetRequest... targets) {
    Optional<String> image =
        state.images().usingSnapshot(SOURCE).stream().findFirst().map(ImageId::value);
    return dryRun.check(
        state,
        ALICE,
        new CopyRequest(
            "token",
            EAST.value(),
            image,
            image.isEmpty() ? Optional.of(SOURCE.value()) : Optional.empty(),
            Arrays.asList(targets),
            Optional.empty(),
            rate,
            Optional.of(true),
            Optional.empty()));
  }

  private Optional<Long> secondsAt(long rate) {
    List<PlannedTarget> planned = check(Optional.of(rate), to(WEST, Optional.empty()));
    return planned.get(0).estimatedSeconds();
  }

  @Test
  void oneBadTargetIsToldBesideTheOthers() {
    List<PlannedTarget> targets =
        check(to(SOUTH, Optional.of("key-nowhere")), to(WEST, Optional.empty()));

    assertThat(targets).extracting(PlannedTarget::region).containsExactly(SOUTH, WEST);
    assertThat(targets.get(0).problem())
        .contains(
            new TargetProblem("targets[0].keyId", "NOT_FOUND", "there is no key key-nowhere"));
    assertThat(targets.get(0).keyName()).isEmpty();
    assertThat(targets.get(1).problem()).isEmpty();
    assertThat(targets.get(1).keyName()).contains("default");
  }

  @Test
  void whatIsWrongWithTheWholeWishRefusesIt() {
    assertThatThrownBy(() -> check(to(WEST, Optional.empty()), to(WEST, Optional.empty())))
        .isInstanceOf(RefusedException.class);
    assertThatThrownBy(() -> check()).isInstanceOf(RefusedException.class);
  }

  @Test
  void aCopyThatDoesNotFitIsAProblem() {
    agent(WEST, STORED - 1);
    agent(SOUTH, STORED);
    List<PlannedTarget> targets = check(to(WEST, Optional.empty()), to(SOUTH, Optional.empty()));

    assertThat(targets.get(0).problem().map(TargetProblem::code)).contains("NO_SPACE");
    assertThat(targets.get(1).problem()).isEmpty();
    assertThat(targets.get(1).storeFreeBytes()).contains(STORED);
  }

  @Test
  void withoutAnAgentNothingIsSaidOfTheSpace() {
    PlannedTarget target = check(to(WEST, Optional.empty())).get(0);

    assertThat(target.storeFreeBytes()).isEmpty();
    assertThat(target.problem()).isEmpty();
  }

  @Test
  void theDisabledKeyOfTheSourceRefusesTheRequest() {
    KeyId key = new KeyId("key-1");
    put(snapshot(new KeyReference(key.value())));
    put(
        new RegionKey(
            new KeyDescription(
                key,
                EAST,
                Optional.of(ALICE),
                KeyState.DISABLED,
                1,
                "",
                NOW,
                Optional.empty(),
                Optional.empty(),
                0)));

    assertThatThrownBy(() -> check(to(WEST, Optional.empty())))
        .isInstanceOf(RefusedException.class)
        .hasMessageEndingWith("KEY_DISABLED: its key is disabled");
  }

  private ImageId image(String name, int version, RegionId region, SnapshotId... disks) {
    Image image =
        new Image(
            new ImageId("m-" + name + version),
            region,
            ALICE,
            new Image.Attributes(name, Optional.empty(), Optional.empty(), Map.of()),
            ImageStatus.AVAILABLE,
            KeyReference.DEFAULT,
            List.of(disks),
            new CopyJobId("j-1"),
            Optional.empty(),
            NOW,
            new ImageNameId(ALICE, name).version(version));
    put(image);
    return image.imageId();
  }

  /**
   * A copy into the west that took 10 s and received half of its bytes. Then web:2 is to be copied.
   */
  private void earlierCopy(String name, long bytes, SnapshotId... disks) {
    image("web", 2, EAST, SOURCE);
    put(
        new TargetCopy(
            new CopyJobId("j-2"),
            WEST,
            ALICE,
            false,
            KeyReference.DEFAULT,
            Optional.of(image(name, 1, WEST, disks)),
            List.of(disks),
            new TargetState.Available(NOW, bytes / 2),
            bytes,
            0,
            1,
            NOW.minusSeconds(10),
            TransferMode.AUTO,
            Optional.empty()));
    put(
        new CopyJob(
            new CopyJobId("j-2"),
            ALICE,
            JobKind.COPY,
            JobState.SUCCEEDED,
            new RequestToken("t-2"),
            Optional.empty(),
            Optional.empty(),
            List.of(),
            List.of(WEST),
            0,
            Optional.empty(),
            NOW.minusSeconds(10),
            Optional.of(NOW),
            Optional.empty(),
            Optional.empty(),
            Optional.empty()));
  }

  @Test
  void aCopyTakesAtLeastAsLongAsItsRateLimitAllows() {
    long bytes = 100 << 16;
    put(snapshot(KeyReference.DEFAULT, bytes));
    assertThat(check(to(WEST, Optional.empty())).get(0).estimatedSeconds()).isEmpty();
    assertThat(secondsAt(1 << 16)).contains(100L);

    earlierCopy("web", bytes);
    assertThat(secondsAt(1 << 16)).contains(50L);
    assertThat(secondsAt(Long.MAX_VALUE)).contains(10L);
  }

  @Test
  void aCopyOfAnotherNameSaysOnlyHowFastTheLinkIs() {
    put(snapshot(KeyReference.DEFAULT, 1_000));
    earlierCopy("payroll", 1_000);

    PlannedTarget target = check(to(WEST, Optional.empty())).get(0);

    assertThat(target.estimatedTransferBytes()).isEmpty();
    assertThat(target.estimatedSeconds()).contains(20L);
  }

  /** Plans a new version of a disk that had 1,000 bytes. */
  private PlannedTarget newVersion(long bytes) {
    SnapshotId older = new SnapshotId("s-older");
    put(snapshot(older, WEST, KeyReference.DEFAULT, 1_000, Optional.of(new SnapshotId("s-0"))));
    earlierCopy("web", 1_000, older);
    put(snapshot(KeyReference.DEFAULT, bytes));
    return check(to(WEST, Optional.empty())).get(0);
  }

  @Test
  void aNewVersionAlsoGetsTheTimeForAllOfItsData() {
    PlannedTarget target = newVersion(1_000);

    assertThat(target.estimatedSeconds()).contains(10L);
    assertThat(target.estimatedFullSeconds()).contains(20L);
  }

  @Test
  void aNewVersionNeedsRoomOnlyForWhatItAdds() {
    agent(WEST, 300);

    PlannedTarget fitting = newVersion(1_300);
    assertThat(fitting.estimatedAddedBytes()).contains(300L);
    assertThat(fitting.problem()).isEmpty();

    assertThat(newVersion(1_301).problem().map(TargetProblem::code)).contains("NO_SPACE");
  }

  @Test
  void anOlderVersionUnderAnotherKeySavesNoRoom() {
    var _ = newVersion(1_000);
    put(snapshot(new SnapshotId("s-older"), WEST, KeyReference.SERVICE, 1_000, Optional.empty()));

    assertThat(check(to(WEST, Optional.empty())).getFirst().estimatedAddedBytes()).contains(1_100L);
  }

  @Test
  void allGrowthSinceTheOlderVersionIsExpectedToCross() {
    PlannedTarget target = newVersion(5_000);

    assertThat(target.estimatedTransferBytes()).contains(500L + 4_000);
    assertThat(target.estimatedSeconds()).contains(90L);
  }

  @Test
  void onlyAProblemOfTheTargetIsSureToDelayACopy() {
    agents.recordRegistration(
        TestAgents.withVault("east-1", EAST, Optional.of("east fails"), NOW), NOW);
    agents.recordRegistration(
        TestAgents.withVault("west-1", WEST, Optional.of("west fails"), NOW), NOW);

    List<PlannedTarget> planned = check(to(WEST, Optional.empty()), to(SOUTH, Optional.empty()));

    assertThat(planned)
        .extracting(target -> target.waitingReason().orElseThrow())
        .containsExactly(
            "waits: region west reports: \"west fails\"",
            "may wait for the source: region east reports: \"east fails\"");
  }
}
