package io.sealift.coordinator.policy.copy;

import static io.sealift.coordinator.TestCommands.submitImport;
import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestImages;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TestDigests;
import io.sealift.model.AccountId;
import io.sealift.model.AgentId;
import io.sealift.model.AttemptId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.CopyTargetRequest;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TaskMessage.KeyAction;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which older version in the target region a copy uses. */
final class DeltaBaseSelectorTest {
  private final FakeRegions cluster = new FakeRegions();

  @BeforeEach
  void agents() {
    cluster.agents(NORTH, 4, 4);
    cluster.agents(SOUTH, 4, 4);
  }

  /** A complete copy in the south. */
  private TargetCopy copied(Image image, CopyTargetRequest target) {
    cluster.pass(Duration.ofSeconds(1));
    TargetCopy copy = cluster.creating(FakeRegions.copy("t" + cluster.next(), image, target), ACME);
    cluster.work();
    return cluster.again(copy);
  }

  private static CopyTargetRequest named(String name) {
    return target(Optional.of(name), Optional.empty());
  }

  private static CopyTargetRequest basedOn(String id) {
    return target(Optional.empty(), Optional.of(id));
  }

  private static CopyTargetRequest target(Optional<String> name, Optional<String> baseId) {
    return new CopyTargetRequest(
        SOUTH.value(),
        Optional.empty(),
        Optional.empty(),
        name,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        baseId);
  }

  private Optional<SnapshotId> baseOf(Image image, CopyTargetRequest target) {
    return baseOf(FakeRegions.copy("t" + cluster.next(), image, target));
  }

  /** The older version in the tasks of this copy. */
  private Optional<SnapshotId> baseOf(CopyRequest request) {
    cluster.creating(request, ACME);
    Optional<SnapshotId> base = cluster.take(TaskMessage.CopySegment.class).base();
    cluster.work();
    return base;
  }

  @Test
  void aRegionWithoutImagesHasNone() {
    assertThat(baseOf(cluster.image(0), FakeRegions.to(SOUTH))).isEmpty();
  }

  @Test
  void theNewestOfEqualNamesIsUsed() {
    copied(cluster.image(0), FakeRegions.to(SOUTH));
    TargetCopy newest = copied(cluster.image(0), FakeRegions.to(SOUTH));

    assertThat(baseOf(cluster.image(0), FakeRegions.to(SOUTH))).contains(newest.snapshots().get(0));
  }

  @Test
  void anUnrelatedImageIsNeverUsedHoweverSimilarItsName() {
    copied(cluster.image(0), named("web-2026-12-14"));

    assertThat(baseOf(cluster.image(0), named("web-2026-12-21"))).isEmpty();
  }

  @Test
  void theNearestVersionIsUsed() {
    Image first = cluster.image(0);
    TargetCopy second = copied(cluster.image(0), FakeRegions.to(SOUTH));
    copied(cluster.image(0), FakeRegions.to(SOUTH));

    assertThat(baseOf(first, FakeRegions.to(SOUTH))).contains(second.snapshots().get(0));
  }

  @Test
  void aCopyOfTheSameImageIsBetterThanAnotherVersion() {
    Image image = cluster.image(0);
    TargetCopy same = copied(image, named("old-name"));
    copied(cluster.image(0), named("web"));

    assertThat(baseOf(image, named("web"))).contains(same.snapshots().get(0));
  }

  @Test
  void imagesOfOtherAccountsAreNeverUsed() {
    AccountId other = new AccountId("other");
    Image theirs = cluster.image(other, "theirs", Optional.empty(), 0);
    cluster.creating(FakeRegions.copy("theirs-copy", theirs, FakeRegions.to(SOUTH)), other);
    cluster.work();

    assertThat(baseOf(cluster.image(0), FakeRegions.to(SOUTH))).isEmpty();
  }

  @Test
  void anImageWhoseKeyIsDisabledIsNotUsed() {
    KeyId key = cluster.key(ACME, SOUTH);
    copied(cluster.image(0), FakeRegions.to(SOUTH, Optional.of(true), Optional.of(key.value())));
    cluster.accepted(ACME, new Command.ChangeKey(key.value(), KeyAction.DISABLE, Optional.empty()));
    cluster.work();

    assertThat(baseOf(cluster.image(0), FakeRegions.to(SOUTH))).isEmpty();
  }

  @Test
  void aCopyWithinItsRegionCrossesNoLink() {
    Image image = cluster.image(0);
    CopyTargetRequest here = TestImages.named(image.region(), "other", Optional.of(true));

    assertThat(baseOf(image, here)).isEmpty();
  }

  @Test
  void theRequestMayNameAnother() {
    TargetCopy first = copied(cluster.image(0), named("one"));
    copied(cluster.image(0), named("two"));

    assertThat(baseOf(cluster.image(0), basedOn(first.imageId().orElseThrow().value())))
        .contains(first.snapshots().get(0));
  }

  @Test
  void onlyAnOwnImageInTheTargetRegionMayBeNamed() {
    Image source = cluster.image(0);
    Image theirs = cluster.image(new AccountId("other"), "theirs", Optional.empty(), 0);

    for (Image named : List.of(source, theirs)) {
      assertThat(refusal(FakeRegions.copy("t", source, basedOn(named.imageId().value()))))
          .isEqualTo(
              "NOT_FOUND targets[0].baseId: there is no image %s in region %s"
                  .formatted(named.imageId(), SOUTH));
    }
  }

  @Test
  void aFullImportHasNone() {
    Image older = cluster.image(0);
    ImportRequest request =
        importOnto(older.imageId().value())
            .withName(older.attributes().name())
            .withBaseId(Optional.empty());

    assertThat(baseOf(request)).contains(older.snapshots().get(0));
    assertThat(
            baseOf(
                request
                    .withRequestToken("full")
                    .withDisks(List.of(TestDigests.disk(200L << 20, "full")))
                    .withTransfer(Optional.of("full"))))
        .isEmpty();
  }

  private Optional<SnapshotId> baseOf(ImportRequest request) {
    TargetCopy target = cluster.creatingImport(ACME, request);
    Snapshot disk = cluster.state.snapshot(target.snapshots().get(0)).orElseThrow();
    return new DeltaBaseSelector(cluster.state).selectForImport(target, 0, disk, image -> true);
  }

  @Test
  void anImportMayNameOne() {
    Image named = cluster.image(0);
    cluster.pass(Duration.ofSeconds(1));
    cluster.image(0);

    TargetCopy target = cluster.creatingImport(ACME, importOnto(named.imageId().value()));

    Snapshot disk = cluster.state.snapshot(target.snapshots().get(0)).orElseThrow();
    assertThat(new DeltaBaseSelector(cluster.state).selectForImport(target, 0, disk, image -> true))
        .isEqualTo(Optional.of(named.snapshots().get(0)));
    ImportRequest unknown = importOnto("m-nowhere");
    assertThat(cluster.refusal(ACME, submitImport(unknown)))
        .isEqualTo("NOT_FOUND baseId: there is no image m-nowhere in region " + NORTH);
  }

  /** The older version may be deleted before the request is repeated. */
  @Test
  void aRepeatedRequestMayNameAnotherOrNone() {
    Image image = cluster.image(0);
    TargetCopy older = copied(image, FakeRegions.to(SOUTH));
    CopyTargetRequest named = basedOn(older.imageId().orElseThrow().value());
    ImportRequest request = cluster.importRequest("t-in", Optional.empty(), Optional.empty());
    CopyJobId copy = submitted(FakeRegions.copy("t-copy", image, named));
    CopyJobId in = submitted(importOnto(request, image.imageId().value()));

    assertThat(submitted(FakeRegions.copy("t-copy", image, FakeRegions.to(SOUTH)))).isEqualTo(copy);
    assertThat(submitted(request)).isEqualTo(in);
    assertThat(submitted(importOnto(request, "m-deleted"))).isEqualTo(in);
  }

  private CopyJobId submitted(CopyRequest request) {
    return cluster.accepted(ACME, new Command.SubmitCopy(request));
  }

  private CopyJobId submitted(ImportRequest request) {
    return cluster.accepted(ACME, submitImport(request));
  }

  private ImportRequest importOnto(String older) {
    return importOnto(
        cluster.importRequest("t-" + cluster.next(), Optional.empty(), Optional.empty()), older);
  }

  private static ImportRequest importOnto(ImportRequest one, String older) {
    return importOnto(one, older, Optional.empty());
  }

  private static ImportRequest importOnto(
      ImportRequest one, String older, Optional<String> transfer) {
    return new ImportRequest(
        one.requestToken(),
        one.region(),
        one.name(),
        one.description(),
        one.disks(),
        Optional.empty(),
        one.encrypt(),
        one.keyId(),
        one.resourceGroup(),
        one.tags(),
        Optional.of(older),
        transfer,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        false,
        Optional.empty());
  }

  @Test
  void aFullCopyUsesNone() {
    Image image = cluster.image(0);
    TargetCopy older = copied(image, FakeRegions.to(SOUTH));
    String id = older.imageId().orElseThrow().value();

    assertThat(baseOf(full(cluster.image(0), FakeRegions.to(SOUTH)))).isEmpty();
    assertThat(refusal(full(cluster.image(0), basedOn(id))))
        .isEqualTo("INVALID targets[0].baseId: a full transfer uses no older version");
  }

  @Test
  void aFullImportCannotNameOne() {
    String older = cluster.image(0).imageId().value();
    ImportRequest request = importOnto(importOnto(older), older, Optional.of("full"));

    assertThat(cluster.refusal(ACME, submitImport(request)))
        .isEqualTo("INVALID baseId: a full transfer uses no older version");
  }

  private String refusal(CopyRequest request) {
    return cluster.refusal(ACME, new Command.SubmitCopy(request));
  }

  private CopyRequest full(Image image, CopyTargetRequest target) {
    return new CopyRequest(
        "t" + cluster.next(),
        image.region().value(),
        Optional.of(image.imageId().value()),
        Optional.empty(),
        List.of(target),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.of("full"));
  }

  @Test
  void theEventOfACopyContainsItsSizeAndTheBytesThatTheRegionReceived() {
    cluster.creating(FakeRegions.copy("sizes", cluster.image(0, 1), FakeRegions.to(SOUTH)), ACME);
    cluster.perform(cluster.take(TaskMessage.CopySegment.class));
    TaskMessage.CopySegment changed = cluster.take(TaskMessage.CopySegment.class);
    AttemptId attempt = cluster.attempt();
    cluster.report(
        new ReportMessage.SegmentSealed(
            changed.head(),
            attempt,
            new AgentId("agent-1"),
            changed.snapshot().snapshotId(),
            cluster.receipt(changed.segment(), attempt, 100),
            7,
            Optional.empty()));

    cluster.perform(cluster.take(TaskMessage.CommitTarget.class));

    assertThat(cluster.last.events())
        .filteredOn(event -> event.type().equals("io.sealift.target.available"))
        .singleElement()
        .satisfies(event ->
            assertThat(event.data())
                .containsEntry("bytesTotal", 200L)
                .containsEntry("bytesTransferred", 107L));
  }

  @Test
  void aSegmentThatHungIsCopiedWithoutIt() {
    copied(cluster.image(0), FakeRegions.to(SOUTH));
    cluster.creating(FakeRegions.copy("new", cluster.image(0), FakeRegions.to(SOUTH)), ACME);
    TaskMessage.CopySegment first = cluster.take(TaskMessage.CopySegment.class);

    cluster.fail(first, FailureCode.STALLED);
    cluster.pass(Duration.ofSeconds(1));

    assertThat(first.base()).isPresent();
    assertThat(cluster.take(TaskMessage.CopySegment.class).base()).isEmpty();
  }
}
