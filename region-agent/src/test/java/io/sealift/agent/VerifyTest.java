package io.sealift.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.agent.envelope.SegmentEncryptor;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.CommittedSnapshot;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.ReportMessage.SnapshotsVerified;
import io.sealift.protocol.message.SnapshotPlan;
import io.sealift.protocol.message.SnapshotVerificationProblem;
import io.sealift.protocol.message.SnapshotVerificationRange;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.UntrustedText;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a check of a snapshot calls damage, and what it does not. */
public class VerifyTest {
  private static final SnapshotGeometry GEOMETRY = new SnapshotGeometry(49_152, 4096, 16_384);
  private static final SnapshotId ID = new SnapshotId("s-1");

  private final FakeCoordinator cluster;
  private final TestRegion north;
  private final Path manifest;

  VerifyTest(@TempDir Path root) throws Exception {
    cluster = new FakeCoordinator(root);
    north = cluster.north;
    byte[] disk = new byte[49_152];
    new SplittableRandom(1).nextBytes(disk);
    cluster.imported(north, ID.value(), GEOMETRY, disk);
    manifest = FakeCoordinator.manifest(north, ID);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static CommittedSnapshot committed(TestRegion region, SnapshotId id) {
    return region.reporter.published(ReportMessage.TargetCommitted.class).stream()
        .flatMap(report -> report.snapshots().stream())
        .filter(found -> found.snapshotId().equals(id))
        .findFirst()
        .orElseThrow();
  }

  public static SnapshotsVerified verified(
      FakeCoordinator cluster, TestRegion region, SnapshotId id) throws Exception {
    return (SnapshotsVerified)
        run(
            cluster,
            region,
            SnapshotVerificationRange.of(committed(region, id), cluster.planOf(id).digest()));
  }

  private static ReportMessage run(
      FakeCoordinator cluster, TestRegion region, SnapshotVerificationRange range)
      throws Exception {
    return region.run(
        new TaskMessage.VerifySnapshots(cluster.head(region), List.of(range), Optional.empty()));
  }

  private List<SnapshotVerificationProblem> problems() throws Exception {
    return verified(cluster, north, ID).problems();
  }

  private Path segment(int number) throws Exception {
    return FakeCoordinator.file(
        north, ID, number, north.services.store().files(ID, number).get(0).attempt());
  }

  @Test
  void aFlippedBitIsDamageOfItsBlock() throws Exception {
    SealedCopyTest.flip(segment(2), SegmentEncryptor.headLength(GEOMETRY, 2) + 5000);

    assertThat(problems())
        .containsExactly(
            new SnapshotVerificationProblem(
                ID,
                true,
                new UntrustedText(
                    "block 1 of segment 2 of snapshot s-1 does not open: it was altered")));
    assertThat(cluster.download(north, ID, 0).statusCode()).isEqualTo(200);
  }

  @Test
  void onlyTheSegmentsOfTheRangeAreRead() throws Exception {
    Files.delete(segment(2));

    var report =
        (SnapshotsVerified)
            run(
                cluster,
                north,
                SnapshotVerificationRange.of(
                    committed(north, ID), cluster.planOf(ID).digest(), 1, 2));

    assertThat(report.problems()).isEmpty();
    assertThat(report.plainBytes()).isEqualTo(16_384);
  }

  @Test
  void aFlippedBitAnywhereInACachedManifestIsDamage() throws Exception {
    assertThat(cluster.download(north, ID, 0).statusCode()).isEqualTo(200);

    for (int position = 0; position < Files.size(manifest); position += 7) {
      SealedCopyTest.flip(manifest, position);
      assertThat(problems())
          .containsExactly(
              new SnapshotVerificationProblem(
                  ID, true, new UntrustedText("the manifest of snapshot s-1 was altered")));
      SealedCopyTest.flip(manifest, position);
    }
    assertThat(problems()).isEmpty();
  }

  @Test
  void aMissingManifestIsDamage() throws Exception {
    Files.delete(manifest);

    assertThat(problems()).singleElement().matches(SnapshotVerificationProblem::damage);
  }

  @Test
  void aFileThatTheFileSystemCannotReadIsDamage() throws Exception {
    Path segment = segment(1);
    Files.delete(segment);
    Files.createSymbolicLink(segment, segment);
    assertThat(problems()).singleElement().matches(SnapshotVerificationProblem::damage);

    Files.delete(manifest);
    Files.createDirectory(manifest);
    assertThat(problems()).singleElement().matches(SnapshotVerificationProblem::damage);
  }

  @Test
  void anUnmountedStoreIsNoDamage() throws Exception {
    Files.move(north.directory.resolve("store"), north.directory.resolve("away"));

    assertThat(
            run(
                cluster,
                north,
                SnapshotVerificationRange.of(committed(north, ID), cluster.planOf(ID).digest())))
        .isInstanceOfSatisfying(
            ReportMessage.AttemptFailed.class,
            failed -> assertThat(failed.code()).isEqualTo(FailureCode.STORE_FAILED));
  }

  @Test
  void aDisabledKeyIsNoDamage() throws Exception {
    KeyId key = new KeyId("key-own");
    change(key, TaskMessage.KeyAction.CREATE);
    SnapshotPlan plan = new TestDisk(GEOMETRY, new byte[49_152]).plan(new SnapshotId("s-2"));
    PreparedSnapshot prepared = cluster.prepare(north, KeyReference.of(key), plan, List.of());
    cluster.commit(north, plan, prepared, List.of());
    change(key, TaskMessage.KeyAction.DISABLE);

    assertThat(verified(cluster, north, plan.snapshotId()).problems())
        .singleElement()
        .matches(problem -> !problem.damage());
  }

  private void change(KeyId key, TaskMessage.KeyAction action) throws Exception {
    north.run(
        new TaskMessage.ChangeKey(
            cluster.head(north),
            action,
            key,
            FakeCoordinator.ACCOUNT,
            "",
            Optional.empty(),
            Optional.empty()));
  }

  @Test
  void aJournalThatWentBackInTimeCannotDeleteAFinishedSnapshot() throws Exception {
    north.run(new TaskMessage.DeleteSnapshots(cluster.head(north), List.of(ID), List.of(ID)));

    assertThat(problems()).isEmpty();
    assertThatThrownBy(() -> north.services.store().requireUnfinished(ID))
        .hasMessageEndingWith("run sealift rebuild");
  }
}
