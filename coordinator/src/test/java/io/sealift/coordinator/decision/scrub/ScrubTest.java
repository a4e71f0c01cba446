package io.sealift.coordinator.decision.scrub;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestDamage;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.Scrub;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TestRegions;
import io.sealift.model.AccountId;
import io.sealift.model.AgentId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.message.CommittedSnapshot;
import io.sealift.protocol.message.JobEventMessage;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.SnapshotVerificationRange;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TaskMessage.VerifySnapshots;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** When the scrub runs, what it checks, and what follows from a check. */
class ScrubTest {
  private static final AccountId ROOT = new AccountId("root");
  private static final Duration MONTH = Duration.ofDays(30);

  private final FakeRegions cluster = new FakeRegions();
  private final TestDamage world = new TestDamage(cluster);

  ScrubTest() {
    put(new Account(ROOT, AccountRole.ADMINISTRATOR, List.of(), cluster.now));
  }

  private void put(Entity entity) {
    cluster.state.apply(entity.key(), entity);
  }

  private static Command set(long everySeconds, long bytesPerSecond) {
    return TestRegions.set(
        NORTH,
        "'scrubEverySeconds':%d,'scrubBytesPerSecond':%d".formatted(everySeconds, bytesPerSecond));
  }

  private Scrub scrub() {
    return Scrub.of(cluster.state, NORTH);
  }

  /** Does all steps, and returns their checks. */
  private List<SnapshotVerificationRange> finishPass() {
    List<SnapshotVerificationRange> checks = new ArrayList<>();
    while (!cluster.tasks.isEmpty()) {
      VerifySnapshots step = cluster.take(VerifySnapshots.class);
      checks.addAll(step.snapshots());
      cluster.perform(step);
    }
    return checks;
  }

  @Test
  void aRegionWritesNothingForThirtyDaysAndThenChecksEachSnapshotOnce() {
    List<SnapshotId> all =
        IntStream.range(0, 70).mapToObj(i -> cluster.image(0).snapshots().get(0)).toList();
    world.pass(MONTH.minusSeconds(1));
    assertThat(cluster.tasks).isEmpty();
    assertThat(cluster.state.find(scrub().key())).isEmpty();

    world.pass(Duration.ofSeconds(1));

    assertThat(finishPass()).extracting(SnapshotVerificationRange::snapshotId).isEqualTo(all);
    assertThat(cluster.state.health().dueAt(scrub())).contains(cluster.now.plus(MONTH));
    assertThat(cluster.state.all(Operation.class, Operation.KIND)).isEmpty();
  }

  @Test
  void aLargeSnapshotIsCheckedInStepsThatSurviveARestore() {
    Snapshot small =
        cluster.state.snapshot(cluster.image(0, 1, 3).snapshots().get(0)).orElseThrow();
    put(
        small.committed(
            new CommittedSnapshot(small.snapshotId(), "ab".repeat(32), "d0", 192 << 20, 193 << 20),
            0));
    cluster.done(ROOT, set(60, 1 << 20));
    world.pass(Duration.ofMinutes(1));
    cluster.perform(cluster.take(VerifySnapshots.class));

    cluster.state.apply(AgentTask.KIND + cluster.take(VerifySnapshots.class).head().taskId(), null);
    put(new Restore(cluster.now, List.of(), false, 0, Optional.empty()));
    cluster.takeOver(cluster.policy);
    world.agents();
    assertThat(cluster.all(VerifySnapshots.class)).isEmpty();
    cluster.tasks.clear();
    cluster.state.apply(Restore.KEY, null);
    world.agents();

    assertThat(finishPass())
        .extracting(range -> range.firstSegment() + "-" + range.endSegment())
        .containsExactly("1-3", "3-4");
  }

  @Test
  void theScrubIsSlowerWhileACopyReadsFromTheRegion() {
    Image image = cluster.image(0);
    cluster.creating(FakeRegions.copy("t", image, FakeRegions.to(SOUTH)), ACME);
    cluster.done(ROOT, set(1, 80 << 20));

    world.pass(Duration.ofSeconds(1));

    assertThat(cluster.take(VerifySnapshots.class).maxBytesPerSecond()).contains(10L << 20);
  }

  @Test
  void onlyAnAdministratorTurnsTheScrubOff() {
    cluster.image(0);
    assertThat(cluster.command(ACME, set(0, 1 << 20)).refusal()).isPresent();
    assertThat(cluster.refusal(ROOT, set(0, 1))).contains("at least 1 MiB");

    cluster.done(ROOT, set(0, 1 << 20));
    world.pass(MONTH.multipliedBy(2));

    assertThat(cluster.tasks).isEmpty();
  }

  @Test
  void theNextPassHealsADamagedSnapshotThatIsInOrderAgain() {
    Image image = cluster.image(0, 1, 3);
    world.damage(image);

    world.pass(MONTH);
    finishPass();

    assertThat(world.now(image).status()).isEqualTo(ImageStatus.AVAILABLE);
  }

  @Test
  void damageIsToldOnceAndACleanVerifyHealsIt() {
    Image image = cluster.image(0);
    world.pass(MONTH);

    world.answer(cluster.take(VerifySnapshots.class), true);
    assertThat(cluster.last.events())
        .extracting(JobEventMessage::type)
        .containsExactly("io.sealift.snapshot.damaged");
    world.damage(image);
    assertThat(cluster.last.events()).isEmpty();
    assertThat(world.now(image).status()).isEqualTo(ImageStatus.DAMAGED);

    cluster.accepted(ACME, new Command.VerifyImage(image.imageId()));
    cluster.work();
    assertThat(world.now(image)).isEqualTo(image);
  }

  @Test
  void aVerifyThatStartedBeforeTheDamageWasFoundHealsNothing() {
    Image image = cluster.image(0);
    cluster.agents(image.region(), 4, 4); // Two verifications need four slots.
    CopyJobId verification = cluster.accepted(ACME, new Command.VerifyImage(image.imageId()));
    VerifySnapshots early = cluster.take(VerifySnapshots.class);
    cluster.pass(Duration.ofSeconds(1));
    world.damage(image);

    cluster.perform(early);

    assertThat(world.now(image).status()).isEqualTo(ImageStatus.DAMAGED);
    assertThat(cluster.operation(verification).failure().orElseThrow()).contains("verify it again");
  }

  @Test
  void aVerifyThatWaitedUntilTheDamageWasFoundHealsIt() {
    Image image = cluster.image(0);
    cluster.agents(image.region(), 2, 2);
    cluster.accepted(ACME, new Command.VerifyImage(image.imageId()));
    cluster.accepted(ACME, new Command.VerifyImage(image.imageId()));
    cluster.pass(Duration.ofSeconds(1));
    world.answer(cluster.take(VerifySnapshots.class), true);

    cluster.work();

    assertThat(world.now(image).status()).isEqualTo(ImageStatus.AVAILABLE);
  }

  @Test
  void aSnapshotThatCannotBeCheckedIsCountedAndStaysAvailable() {
    Image image = cluster.image(0);
    world.pass(MONTH);

    world.answer(cluster.take(VerifySnapshots.class), false);

    assertThat(world.now(image)).isEqualTo(image);
    assertThat(scrub().last().orElseThrow().unchecked()).isOne();
  }

  @Test
  void aCopyThatMeetsDamageMarksNothingButStartsACheckOfThatSegment() {
    Image image = cluster.image(2);
    world.agents();
    cluster.creating(FakeRegions.copy("t", image, FakeRegions.to(SOUTH)), ACME);

    cluster.fail(cluster.take(TaskMessage.CopySegment.class), FailureCode.SOURCE_CORRUPT);

    assertThat(world.now(image)).isEqualTo(image);
    VerifySnapshots check = cluster.take(VerifySnapshots.class);
    assertThat(check.head().region()).isEqualTo(NORTH);
    assertThat(check.snapshots())
        .containsExactly(
            new SnapshotVerificationRange(
                image.snapshots().get(0),
                "ab".repeat(32),
                cluster.state.snapshot(image.snapshots().get(0)).orElseThrow().digest(),
                2,
                3,
                Optional.empty()));
  }

  @Test
  void anotherRegionCanNeitherSuspectNorAnswer() {
    Image image = cluster.image(0);
    SnapshotId id = image.snapshots().get(0);
    cluster.report(new ReportMessage.DamageSuspected(new AgentId("other"), SOUTH, id, 0));
    assertThat(cluster.tasks).isEmpty();
    for (int i = 0; i < 2; i++) {
      cluster.report(new ReportMessage.DamageSuspected(new AgentId("own"), NORTH, id, 0));
    }
    VerifySnapshots check = cluster.take(VerifySnapshots.class);
    assertThat(cluster.tasks).isEmpty();

    TaskHeader forged = new TaskHeader(check.head().taskId(), 1, check.head().jobId(), SOUTH);
    world.answer(new VerifySnapshots(forged, check.snapshots(), Optional.empty()), true);

    assertThat(world.now(image)).isEqualTo(image);
  }

  @Test
  void aSnapshotFromTheFutureIsCheckedOnceInEachPeriod() {
    cluster.clockError = Duration.ofDays(4_000);
    SnapshotId misdated = cluster.image(0).snapshots().get(0);
    cluster.clockError = Duration.ZERO;

    for (int month = 0; month < 2; month++) {
      world.pass(MONTH);
      assertThat(finishPass())
          .extracting(SnapshotVerificationRange::snapshotId)
          .containsExactly(misdated);
    }
  }
}
