package io.sealift.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.agent.envelope.Manifest;
import io.sealift.agent.envelope.NewerManifest;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.snapshot.UnlockedSnapshot;
import io.sealift.agent.store.StoreException;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyReference;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.release.ProgramRelease;
import io.sealift.net.http.ByteRange;
import io.sealift.protocol.message.ManifestProblem;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.SnapshotPlan;
import io.sealift.protocol.message.SnapshotVerificationProblem;
import io.sealift.protocol.message.SnapshotVerificationRange;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.runtime.schedule.SystemRuntime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real agents meet a snapshot that a later release has written. */
class NewerSnapshotTest {
  private static final SnapshotGeometry GEOMETRY = new SnapshotGeometry(8192, 4096, 16_384);
  private static final SnapshotId ID = new SnapshotId("s-1");
  private static final String NEEDS = "needs Sealift 99.0.0, not ";

  private final byte[] disk = new byte[8192];
  private final FakeCoordinator cluster;
  private final TestRegion north;
  private final CommittedSnapshots snapshots;
  private final SnapshotPlan plan;
  private final Path file;

  NewerSnapshotTest(@TempDir Path root) throws Exception {
    cluster = new FakeCoordinator(root);
    north = cluster.north;
    new SplittableRandom(1).nextBytes(disk);
    plan =
        cluster.copyPlan(
            new SnapshotId("s-2"), cluster.imported(north, ID.value(), GEOMETRY, disk));
    snapshots =
        new CommittedSnapshots(
            SystemRuntime.INSTANCE,
            north.region,
            north.services.store(),
            north.kms,
            (snapshot, segment) -> {});
    file = FakeCoordinator.manifest(north, ID);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private Manifest rewrite(String from, String to) throws Exception {
    try (UnlockedSnapshot snapshot = snapshots.open(ID)) {
      Files.writeString(file, NewerManifest.of(snapshot.manifest(), snapshot.dataKey(), from, to));
      return snapshot.manifest();
    }
  }

  private List<SnapshotVerificationProblem> scrub(Manifest manifest) throws Exception {
    SnapshotVerificationRange range =
        SnapshotVerificationRange.of(
            manifest.committedAs(Files.readAllBytes(file), true), plan.digest());
    var task =
        new TaskMessage.VerifySnapshots(cluster.head(north), List.of(range), Optional.empty());
    return FakeCoordinator.expect(north.run(task), ReportMessage.SnapshotsVerified.class)
        .problems();
  }

  private List<FailureCode> rebuild() throws Exception {
    north.run(new TaskMessage.ReadManifests(cluster.head(north), Optional.empty()));
    return north.reporter.published(ReportMessage.ManifestPage.class).stream()
        .flatMap(page -> page.problems().stream())
        .map(ManifestProblem::code)
        .toList();
  }

  private static void assertWaits(ReportMessage report) {
    var failed = FakeCoordinator.expect(report, ReportMessage.AttemptFailed.class);
    assertThat(failed.code()).isEqualTo(FailureCode.NEEDS_UPGRADE);
    assertThat(failed.reason().text()).contains(NEEDS);
  }

  @Test
  void newFieldsStopOnlyTheSweep() throws Exception {
    assertThat(snapshots.isManifestVerified(ID)).isTrue();
    Manifest manifest = rewrite("}", ",\"later\":[1]}");

    cluster.copied(cluster.south, KeyReference.DEFAULT, plan, manifest.segments());

    assertThat(cluster.exported(cluster.south, plan.snapshotId(), GEOMETRY)).isEqualTo(disk);
    assertThat(scrub(manifest)).isEmpty();
    assertThat(rebuild()).isEmpty();
    assertThat(snapshots.isManifestVerified(ID)).isFalse();
  }

  @Test
  void aNeededReleaseIsNamedAndIsNoDamage() throws Exception {
    TestRegion south = cluster.south;
    // The target keeps this grant, so it gets as far as with a newer source.
    String grant = cluster.grantTicket(plan.source().orElseThrow(), south);
    PreparedSnapshot prepared = cluster.prepare(south, KeyReference.DEFAULT, plan, List.of(grant));
    Manifest manifest =
        rewrite("\"needsRelease\":\"0.4.0\"", "\"needsRelease\":\"99.0.0\",\"packs\":[]");

    assertWaits(south.run(cluster.copyTask(south, plan, prepared, manifest.segments().get(0))));
    assertThat(cluster.download(north, ID, 0).statusCode()).isEqualTo(426);
    assertThat(scrub(manifest))
        .containsExactly(
            new SnapshotVerificationProblem(
                ID,
                false,
                new UntrustedText(
                    "snapshot s-1 in region north " + NEEDS + ProgramRelease.CURRENT.version())));
    assertThat(rebuild()).containsExactly(FailureCode.NEEDS_UPGRADE);
    assertThat(snapshots.isManifestVerified(ID)).isFalse();
  }

  @Test
  void aLaterVersionIsBelievedOnlyWithItsHmac() throws Exception {
    String flipped = Files.readString(file).replace("\"version\":2", "\"version\":3");
    rewrite("\"version\":2", "\"version\":3");
    assertNotServed(FailureCode.NEEDS_UPGRADE);

    Files.writeString(file, flipped);

    assertNotServed(FailureCode.SOURCE_CORRUPT);
    assertThat(rebuild()).containsExactly(FailureCode.SOURCE_CORRUPT);
  }

  private void assertNotServed(FailureCode code) {
    assertThatThrownBy(() -> snapshots.find(ID, 0, new ByteRange(0, 1)))
        .isInstanceOfSatisfying(StoreException.class, e -> assertThat(e.code()).isEqualTo(code));
  }
}
