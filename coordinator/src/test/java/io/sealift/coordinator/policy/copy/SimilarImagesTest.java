package io.sealift.coordinator.policy.copy;

import static io.sealift.coordinator.TestCommands.submitImport;
import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.CopyDryRunPlanner;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.query.JobReader;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TestDigests;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskSketch;
import io.sealift.protocol.api.BaseJson;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.ticket.TransferTicket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which image of another name a transfer uses, and which ones its sender must not search. */
final class SimilarImagesTest {
  private static final RegionId SHOP = SOUTH;

  private final TestName named = new TestName();
  private final FakeRegions cluster = named.cluster;

  /** A disk of a system, in which so many of the 64 samples belong to this variant alone. */
  private static ImportRequest.Disk disk(int system, int variant, int changedSamples) {
    long[] samples = new long[DiskSketch.SAMPLES];
    Arrays.setAll(
        samples,
        i -> 1 + system + (i >= DiskSketch.SAMPLES - changedSamples ? 1_000L * variant : 0));
    ImportRequest.Disk plain = TestDigests.disk(200L << 20, system + "." + variant);
    return new ImportRequest.Disk(
        plain.sizeBytes(), plain.digest(), Optional.of(DiskSketch.of(1, samples)));
  }

  private ImportRequest request(String name, ImportRequest.Disk disk) {
    cluster.now = cluster.now.plusSeconds(1);
    return named.request(name, empty(), empty(), empty()).withDisks(List.of(disk));
  }

  private Image imported(String name, ImportRequest.Disk disk) {
    return named.imported(ACME, request(name, disk));
  }

  private Image atShop(String name, ImportRequest.Disk disk) {
    imported(name, disk);
    return cluster.image(named.copied(name, FakeRegions.to(SHOP)));
  }

  /** Starts a copy to the shop, and returns its first task. */
  private TaskMessage.CopySegment copying(String name, ImportRequest.Disk disk) {
    imported(name, disk);
    cluster.creating(named.copy(name, FakeRegions.to(SHOP)), ACME);
    return cluster.take(TaskMessage.CopySegment.class);
  }

  private static SnapshotId diskOf(Image image) {
    return image.snapshots().get(0);
  }

  private SnapshotId sourceOf(Image copy) {
    return cluster
        .state
        .snapshot(diskOf(copy))
        .flatMap(Snapshot::source)
        .orElseThrow()
        .snapshotId();
  }

  private void deleteAtSource(String version) {
    named.run(TestName.delete(version, Optional.of(NORTH), false));
  }

  @Test
  void aCopyUsesTheMostSimilarImageHoweverOldItIs() {
    Image best = atShop("best", disk(1, 1, 4));
    atShop("worse", disk(1, 2, 30));
    for (int system = 2; system < 20; system++) {
      atShop("unrelated-" + system, disk(system, 0, 0));
    }

    TaskMessage.CopySegment task = copying("db", disk(1, 3, 4));

    assertThat(task.base()).contains(diskOf(best));
    assertThat(task.patch()).contains(new TaskMessage.Patch(true, false));
    assertThat(cluster.pairOf(task))
        .contains(new TransferTicket.PatchBase(diskOf(best), Optional.of(sourceOf(best))));
  }

  @Test
  void anUnrelatedImageIsNotIndexed() {
    atShop("web", disk(1, 0, 0));

    assertThat(copying("db", disk(2, 0, 0)).base()).isEmpty();
  }

  @Test
  void aMoreSimilarImageBeatsTheVersionOfTheSameName() {
    atShop("web", disk(1, 0, 0));
    Image upgraded = atShop("db", disk(2, 1, 8));

    assertThat(copying("web", disk(2, 2, 8)).base()).contains(diskOf(upgraded));
  }

  @Test
  void theDryRunAndTheJobNameTheImage() {
    Image web = atShop("web", disk(1, 1, 4));
    imported("db", disk(1, 2, 4));
    CopyRequest request = named.copy("db", FakeRegions.to(SHOP));
    BaseJson expected = new BaseJson(web.imageId().value(), "web:1");

    assertThat(
            new CopyDryRunPlanner(cluster.policy, new LiveAgents(), () -> cluster.now)
                .check(cluster.state, ACME, request)
                .get(0)
                .base())
        .contains(expected);
    CopyJobId job = named.copied("db", FakeRegions.to(SHOP)).jobId();
    assertThat(
            new JobReader(new ProgressAggregator(), new LiveAgents(), Duration.ZERO)
                .job(cluster.state, ACME, job, cluster.now)
                .orElseThrow()
                .targets()
                .get(0)
                .base())
        .contains(expected);
  }

  @Test
  void aSourceDoesNotSearchAnotherNameThatItLacks() {
    atShop("secret", disk(1, 1, 4));
    deleteAtSource("secret:1");

    assertThat(copying("probe", disk(1, 2, 4)).base()).isEmpty();
  }

  /** The key chooses the bytes, and sees the traffic of their copy. */
  @ParameterizedTest
  @CsvSource({"secret, true", "other, false"})
  void aCopySearchesAnotherNameOnlyIfItsImporterMayReadIt(String inScope, boolean searches) {
    Image secret = atShop("secret", disk(1, 1, 4));
    uploaded(ACME, request("probe", disk(1, 2, 4)), List.of("probe", inScope), true);
    cluster.creating(named.copy("probe", FakeRegions.to(SHOP)), ACME);

    assertThat(cluster.take(TaskMessage.CopySegment.class).base())
        .isEqualTo(Optional.of(diskOf(secret)).filter(any -> searches));
  }

  @Test
  void aFewSamplesDoNotBeatTheVersionOfTheSameName() {
    Image older = atShop("web", disk(1, 1, 6));
    atShop("db", disk(1, 2, 2));

    assertThat(copying("web", disk(1, 3, 2)).base()).contains(diskOf(older));
  }

  @Test
  void aClaimedDigestDoesNotCountAsHavingTheImage() {
    atShop("secret", disk(1, 1, 4));
    deleteAtSource("secret:1");
    imported("claim", disk(1, 1, 4));

    assertThat(copying("probe", disk(1, 2, 4)).base()).isEmpty();
  }

  @Test
  void aSourceSearchesAVersionThatItLacksOnlyByPages() {
    Image older = atShop("web", disk(1, 1, 4));
    deleteAtSource("web:1");

    TaskMessage.CopySegment task = copying("web", disk(1, 2, 4));

    assertThat(task.base()).contains(diskOf(older));
    assertOnlyWholePages(task, older);
  }

  @Test
  void aClaimedDigestDoesNotCountAsHavingAVersionOfTheSameName() {
    Image older = atShop("web", disk(1, 1, 4));
    deleteAtSource("web:1");
    imported("claim", disk(1, 1, 4));

    assertOnlyWholePages(copying("web", disk(1, 2, 4)), older);
  }

  private void assertOnlyWholePages(TaskMessage.CopySegment task, Image older) {
    assertThat(task.patch()).contains(new TaskMessage.Patch(false, false));
    assertThat(cluster.pairOf(task)).contains(new TransferTicket.PatchBase(diskOf(older), empty()));
  }

  @Test
  void anEqualDiskGetsNoPatch() {
    Image equal = atShop("web", disk(1, 1, 4));

    TaskMessage.CopySegment task = copying("db", disk(1, 1, 4));

    assertThat(task.base()).contains(diskOf(equal));
    assertThat(task.patch()).isEmpty();
    assertThat(cluster.pairOf(task)).isEmpty();
  }

  /** A hostile source and a key can claim a digest together, and get the bytes as a repair. */
  @ParameterizedTest
  @CsvSource({"old-name, true", "other, false"})
  void anEqualImageThatTheSourceLacksServesOnlyIfTheImporterMayReadIt(
      String inScope, boolean serves) {
    Image equal = atShop("old-name", disk(1, 1, 4));
    deleteAtSource("old-name:1");
    uploaded(ACME, request("new-name", disk(1, 1, 4)), List.of("new-name", inScope), true);
    cluster.creating(named.copy("new-name", FakeRegions.to(SHOP)), ACME);

    assertThat(cluster.take(TaskMessage.CopySegment.class).base())
        .isEqualTo(Optional.of(diskOf(equal)).filter(any -> serves));
  }

  /** Imports into the north, with a key for these names. */
  private TargetCopy uploaded(
      AccountId owner, ImportRequest request, List<String> names, boolean completes) {
    Account account = cluster.state.account(owner).orElseThrow();
    Account.StoredAccessKey key =
        new Account.StoredAccessKey("ak-ci", "sealed", true)
            .withScope(Optional.of(new AccessScope(KeyPermission.PUSH, List.of(), names)));
    cluster.state.apply(account.key(), account.withAccessKeys(List.of(key)));
    CopyJobId job =
        cluster.accepted(owner, new Command.SubmitImport(request, Optional.of(key.id())));
    named.work();
    TargetCopy upload = cluster.target(job, NORTH);
    cluster.upload(upload, upload.snapshots().get(0), 0);
    if (completes) {
      named.completed(upload);
    }
    return upload;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anEqualImageOfAnotherAccountServesOnlyACopyAndOnlyIfItIsShared(boolean isShared) {
    Image theirs = imported("web", disk(1, 0, 0));
    if (isShared) {
      named.share(theirs, true);
    }

    TargetCopy upload =
        uploaded(FakeRegions.BOLD, request("mine", disk(1, 0, 0)), List.of(), false);
    Snapshot imported = cluster.snapshot(upload);
    Snapshot copied =
        imported.copiedFrom(
            new SourceSnapshot(SHOP, new SnapshotId("s-mine"), imported.asSource().sealId()));

    assertThat(new DeltaBaseSelector(cluster.state).selectForCopy(upload, 0, copied))
        .isEqualTo(Optional.of(diskOf(theirs)).filter(any -> isShared));
    // The ticket of an import would outlive the share.
    assertThat(imported.base()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void anImportUsesAnotherNameOnlyInTheScopeOfItsKey(int variant) {
    Image secret = imported("secret", disk(1, 1, 4));
    TargetCopy upload = named.uploaded(ACME, request("web", disk(1, variant, 4)));
    Snapshot disk = cluster.snapshot(upload);
    DeltaBaseSelector baseSelector = new DeltaBaseSelector(cluster.state);

    assertThat(disk.base()).contains(diskOf(secret));
    // Another key may ask for the ticket than the one that started the import.
    assertThat(
            baseSelector.selectForImport(
                upload, 0, disk, image -> image.version().nameId().equals(TestName.WEB)))
        .isEmpty();
  }

  @Test
  void aRunningCopyUsesAnImageThatIsImportedMeanwhile() {
    Image first = imported("web", disk(1, 1, 4));
    TaskMessage.CopySegment running = copying("web", disk(1, 2, 4));
    CopyJobId job =
        cluster.accepted(
            ACME, submitImport(request("web", disk(1, 1, 4)).withRegion(SHOP.value())));
    named.work();
    TargetCopy seed = cluster.target(job, SHOP);
    cluster.upload(seed, seed.snapshots().get(0), 0);

    assertThat(running.base()).isEmpty();
    assertThat(named.completed(seed).version()).isEqualTo(first.version());
    assertThat(cluster.state.snapshot(running.snapshot().snapshotId()).orElseThrow().base())
        .contains(seed.snapshots().get(0));
  }

  @Test
  void aSearchReturnsNoMoreWithMoreImages() {
    Snapshot wanted = cluster.state.snapshot(diskOf(imported("web", disk(1, 0, 0)))).orElseThrow();
    for (int i = 0; i < 2_000; i++) {
      Snapshot other = wanted.withSnapshotId(new SnapshotId("s-other" + i));
      cluster.state.apply(other.key(), other);
    }

    assertThat(cluster.state.similarity().similarIn(ACME, NORTH, wanted)).hasSize(8);
    assertThat(cluster.state.similarity().equalIn(ACME, NORTH, wanted)).hasSize(100);
  }
}
