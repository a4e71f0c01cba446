package io.sealift.coordinator.decision.region;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.BOLD;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static io.sealift.coordinator.decision.FakeRegions.copy;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.CatalogCommand.DeleteImage;
import io.sealift.coordinator.command.CatalogCommand.SnapshotRetention;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestAccounts;
import io.sealift.coordinator.decision.TestStores;
import io.sealift.coordinator.decision.batch.EnginePolicy;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.Operation.Effect;
import io.sealift.coordinator.state.PendingSnapshotDeletion;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.message.CopyTargetRequest;
import io.sealift.protocol.message.DiscoveredSnapshot;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.SerializedCatalogEntry;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.UntrustedText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A rebuild corrects the catalogue from a region's store. */
class RebuildTest {
  private static final AccountId ROOT = new AccountId("root");
  private final FakeRegions cluster = new FakeRegions();
  private final TestStores stores = new TestStores(cluster);

  @BeforeEach
  void start() {
    var root = TestAccounts.account(ROOT, AccountRole.ADMINISTRATOR);
    cluster.state.apply(root.key(), root);
    List.of(NORTH, SOUTH, WEST).forEach(region -> cluster.agents(region, 4, 4));
  }

  private void loseJournal() {
    stores.replaceJournal(Map.of());
    start();
  }

  private TaskMessage.ReadManifests begin(RegionId region, Effect effect) {
    cluster.accepted(ROOT, new Command.RebuildRegion(region.value(), effect, List.of()));
    return cluster.take(TaskMessage.ReadManifests.class);
  }

  private Operation rebuild(RegionId region, Effect effect) {
    TaskMessage task = begin(region, effect);
    stores.perform(task);
    return cluster.operation(task.head().jobId());
  }

  private static List<String> lines(Operation rebuild) {
    return ((Operation.Rebuild) rebuild.kind()).tally().lines();
  }

  private Optional<Image> now(Image image) {
    return cluster.state.image(image.imageId());
  }

  private Image copied(Image image, CopyTargetRequest target) {
    CopyJobId job =
        cluster.accepted(
            image.account(), new Command.SubmitCopy(copy("t-" + cluster.next(), image, target)));
    stores.work();
    return cluster.image(cluster.target(job, new RegionId(target.region())));
  }

  private void report(
      SnapshotId id, Optional<AccountId> keyOwner, String catalog, Optional<String> damage) {
    DiscoveredSnapshot found = manifest(id);
    stores.manifests.put(
        id,
        new DiscoveredSnapshot(
            found.geometry(),
            found.digest(),
            found.prepared(),
            found.key(),
            keyOwner,
            found.committed(),
            new SerializedCatalogEntry(catalog),
            damage.map(UntrustedText::new)));
  }

  private DiscoveredSnapshot manifest(SnapshotId id) {
    return Objects.requireNonNull(stores.manifests.get(id));
  }

  @Test
  void wholeImagesComeBackToTheirOwners() {
    Image ofAcme = stores.imported(ACME);
    Image ofBold = stores.imported(BOLD);
    Image copy =
        copied(
            ofAcme,
            new CopyTargetRequest(
                SOUTH.value(),
                Optional.empty(),
                Optional.empty(),
                Optional.of("shop"),
                Optional.empty(),
                Optional.empty(),
                Optional.of(Map.of("team", "web")),
                Optional.empty(),
                Optional.empty()));
    loseJournal();

    Operation north = rebuild(NORTH, Effect.ADD);
    rebuild(SOUTH, Effect.ADD);
    assertThat(cluster.state.all(Image.class, Image.KIND)).containsExactly(ofAcme, ofBold, copy);
    assertThat(copy.attributes().tags()).containsEntry("team", "web");
    assertThat(cluster.state.snapshot(copy.snapshots().get(1)).orElseThrow().digest())
        .isEqualTo(cluster.state.snapshot(ofAcme.snapshots().get(1)).orElseThrow().digest());
    assertThat(cluster.state.account(BOLD).orElseThrow().accessKeys()).isEmpty();
    assertThat(north.result())
        .contains("snapshots: 4 added, 0 known, 0 lost, 0 skipped; keys: 0 added");
  }

  @Test
  void aRepairedImageComesBackWithItsNewDisk() {
    Image image = stores.imported(ACME);
    copied(image, to(SOUTH));
    Image repaired = stores.repaired(image);
    loseJournal();

    rebuild(NORTH, Effect.ADD);

    assertThat(repaired.snapshots()).isNotEqualTo(image.snapshots());
    assertThat(now(image)).contains(repaired);
    assertThat(cluster.state.byPrefix(Snapshot.KIND)).hasSize(2);
  }

  @Test
  void aRebuiltImageCanBeCopied() {
    Image image = stores.imported(ROOT);
    loseJournal();
    rebuild(NORTH, Effect.ADD);

    assertThat(copied(image, to(WEST)).status()).isEqualTo(ImageStatus.AVAILABLE);
  }

  @Test
  void anImageWithoutOneOfItsDisksIsLost() {
    Image image = stores.imported(ACME);
    stores.delete(image.snapshots().get(1));
    loseJournal();

    rebuild(NORTH, Effect.ADD);

    assertThat(now(image)).contains(image.withStatus(ImageStatus.LOST));
  }

  @Test
  void aSnapshotIsNeverGivenToAnotherAccountThanItsKey() {
    Image image = stores.imported(ACME);
    image
        .snapshots()
        .forEach(
            id -> report(id, Optional.of(BOLD), manifest(id).catalog().value(), Optional.empty()));
    loseJournal();

    assertThat(lines(rebuild(NORTH, Effect.ADD)))
        .hasSize(2)
        .allMatch(
            line -> line.endsWith("its key belongs to another account than its manifest names"));
    assertThat(now(image)).isEmpty();
  }

  @Test
  void aManifestCannotTakeOverAnImageOfAnotherRegion() {
    Image image = stores.imported(ACME);
    Map<String, Entity> before = cluster.state.entities();
    Image copy = copied(image, to(SOUTH));
    for (SnapshotId id : copy.snapshots()) {
      report(
          id,
          Optional.empty(),
          manifest(id).catalog().value().replace(copy.imageId().value(), image.imageId().value()),
          Optional.empty());
    }
    stores.replaceJournal(before);

    rebuild(SOUTH, Effect.ADD);

    assertThat(cluster.state.all(Image.class, Image.KIND)).containsExactly(image);
  }

  @Test
  void anEntryThatCouldControlATerminalIsSkipped() {
    SnapshotId id = stores.imported(ACME).snapshots().get(0);
    report(
        id,
        Optional.empty(),
        manifest(id).catalog().value().replace("the shop", "\\u001b[2J"),
        Optional.empty());
    loseJournal();

    assertThat(lines(rebuild(NORTH, Effect.ADD)))
        .anyMatch(line -> line.contains(id + " was skipped: its catalogue entry cannot be read"));
  }

  @Test
  void anImageIsLostWhileTheStoreDoesNotHaveIt() {
    Image image = stores.imported(ACME);
    SnapshotId disk = image.snapshots().get(0);
    DiscoveredSnapshot manifest = manifest(disk);
    stores.delete(disk);
    cluster.pass(Duration.ofSeconds(1));

    assertThat(lines(rebuild(NORTH, Effect.ADD)))
        .containsExactly(image.describe() + " is lost: the store does not have it");
    assertThat(now(image)).contains(image.withStatus(ImageStatus.LOST));

    stores.putBack(NORTH, manifest);
    assertThat(lines(rebuild(NORTH, Effect.ADD)))
        .containsExactly("lost " + image.describe() + " was found");
    assertThat(now(image)).contains(image);
  }

  @Test
  void aMissingManifestMakesItsImageDamagedAndItStaysSoWithoutItsFiles() {
    Image image = stores.imported(ACME);
    stores.manifests.remove(image.snapshots().get(0));

    assertThat(lines(rebuild(NORTH, Effect.ADD)))
        .containsExactly(image.describe() + " is damaged: its manifest is missing");
    stores.delete(image.snapshots().get(0));
    rebuild(NORTH, Effect.ADD);

    assertThat(now(image)).contains(image.withStatus(ImageStatus.DAMAGED));
  }

  @Test
  void aDamagedImageThatWasLostIsDamagedWhenItIsFound() {
    Image image = stores.imported(ACME);
    Snapshot disk = cluster.state.snapshot(image.snapshots().get(0)).orElseThrow();
    cluster.state.apply(
        disk.key(), disk.damaged(new Snapshot.Damage("a flipped bit", cluster.now)).lost());
    cluster.state.apply(image.key(), image.withStatus(ImageStatus.LOST));

    rebuild(NORTH, Effect.ADD);

    assertThat(now(image)).contains(image.withStatus(ImageStatus.DAMAGED));
  }

  @Test
  void aMissingFileMakesItsImageDamaged() {
    Image image = stores.imported(ACME);
    SnapshotId id = image.snapshots().get(1);
    report(
        id, Optional.empty(), manifest(id).catalog().value(), Optional.of("segment 0 is missing"));

    assertThat(lines(rebuild(NORTH, Effect.ADD)))
        .containsExactly(
            image.describe() + " is damaged: region north-1 reports: \"segment 0 is missing\"");
    assertThat(now(image)).contains(image.withStatus(ImageStatus.DAMAGED));
  }

  @Test
  void anImportThatEndsDuringARebuildIsNeitherInTheWayNorLost() {
    TargetCopy upload = stores.uploaded(ACME);
    List<ReportMessage> listed = stores.reports(begin(NORTH, Effect.ADD));
    stores.complete(upload);
    stores.work();

    listed.forEach(cluster::report);

    assertThat(cluster.image(upload).status()).isEqualTo(ImageStatus.AVAILABLE);
  }

  @Test
  void anImageThatWasDeletedWithoutItsSnapshotsIsNotMadeAgain() {
    Image image = stores.imported(ACME);
    cluster.done(
        ACME, new DeleteImage(Optional.empty(), image.imageId().value(), SnapshotRetention.KEEP));

    assertThat(rebuild(NORTH, Effect.ADD).result())
        .contains("snapshots: 0 added, 2 known, 0 lost, 0 skipped; keys: 0 added");
    assertThat(now(image)).isEmpty();
  }

  @Test
  void aDryRunReportsAndChangesNothing() {
    Image image = stores.imported(ACME);
    loseJournal();

    Operation dryRun = rebuild(NORTH, Effect.TELL);

    assertThat(cluster.state.byPrefix(Snapshot.KIND)).isEmpty();
    assertThat(cluster.state.account(ACME)).isEmpty();
    assertThat(lines(dryRun))
        .containsExactly(
            "account acme was added; give it a key with: sealift account key-create acme",
            image.describe() + " was added");
    assertThat(dryRun.result().orElseThrow())
        .startsWith("dry run, nothing was changed; snapshots: 2 added");
  }

  @Test
  void aPageThatWentMissingLosesNothingAndIsReadAgain() {
    Image image = stores.imported(ACME);
    cluster.pass(Duration.ofSeconds(1));
    TaskMessage.ReadManifests task = begin(NORTH, Effect.ADD);
    List<ReportMessage> reports = stores.reports(task);
    List.of(0, 1, 1, 3).forEach(page -> cluster.report(reports.get(page)));
    assertThat(now(image)).contains(image);

    cluster.listen(EnginePolicy.SILENCE_TIMEOUT.plusSeconds(5), NORTH, 4, 4);
    TaskMessage.ReadManifests again = cluster.take(TaskMessage.ReadManifests.class);
    stores.perform(again);

    assertThat(again.after()).contains(image.snapshots().get(0));
    assertThat(cluster.operation(task.head().jobId()).result().orElseThrow())
        .startsWith("snapshots: 0 added, 2 known, 0 lost");
  }

  @Test
  void aRebuildIsRefusedWhereItWouldBeUnsafe() {
    Command.RebuildRegion rebuild = new Command.RebuildRegion(NORTH.value(), Effect.ADD, List.of());
    assertThat(cluster.refusal(ACME, rebuild))
        .isEqualTo("FORBIDDEN account: only an administrator may do this");
    begin(NORTH, Effect.TELL);
    assertThat(cluster.refusal(ROOT, rebuild))
        .startsWith(
            "CONFLICT region: another rebuild of region north-1 has not ended; wait, or run");
  }

  @Test
  void anImageThatIsDeletedDuringARebuildStaysDeleted() {
    Image image = stores.imported(ACME);
    TaskMessage task = begin(NORTH, Effect.ADD);
    cluster.done(
        ACME, new DeleteImage(Optional.empty(), image.imageId().value(), SnapshotRetention.DELETE));
    assertThat(cluster.tasks).isEmpty();

    stores.perform(task);
    stores.work();

    assertThat(now(image)).isEmpty();
    assertThat(stores.manifests).isEmpty();
  }

  private void inventory(RegionId region) {
    cluster.report(
        new ReportMessage.StoreInventory(
            TestStores.AGENT, region, List.of(new SnapshotId("s-left"))));
  }

  @Test
  void anEmptyCatalogueMakesNothingGarbage() {
    stores.imported(ACME);
    loseJournal();
    inventory(NORTH);
    List<ReportMessage> reports = stores.reports(begin(NORTH, Effect.ADD));
    reports.subList(0, 3).forEach(cluster::report);
    inventory(NORTH);
    inventory(SOUTH);
    assertThat(cluster.state.all(PendingSnapshotDeletion.class, PendingSnapshotDeletion.KIND))
        .isEmpty();

    cluster.report(reports.get(3));
    inventory(NORTH);

    assertThat(cluster.state.all(PendingSnapshotDeletion.class, PendingSnapshotDeletion.KIND))
        .containsExactly(new PendingSnapshotDeletion(NORTH, new SnapshotId("s-left"), true));
  }

  @Test
  void anImageThatIsDeletedDuringARebuildDoesNotComeBack() {
    Image image = stores.imported(ACME);
    cluster.agents(NORTH, 4, 4);
    cluster.done(
        ACME, new DeleteImage(Optional.empty(), image.imageId().value(), SnapshotRetention.DELETE));
    TaskMessage deletion = cluster.take(TaskMessage.DeleteSnapshots.class);
    cluster.accepted(ROOT, new Command.RebuildRegion(NORTH.value(), Effect.ADD, List.of()));
    List<ReportMessage> listed = stores.reports(cluster.take(TaskMessage.ReadManifests.class));

    stores.perform(deletion);
    listed.forEach(cluster::report);
    stores.work();

    assertThat(cluster.state.snapshots().isEmpty()).isTrue();
    assertThat(cluster.state.pendingDeletions().count(NORTH)).isZero();
  }

  @Test
  void aVersionKeepsItsAgeIfOnlyALaterCopyIsFound() {
    Image first = cluster.image(0);
    cluster.now = cluster.now.plusSeconds(5);
    copied(first, to(SOUTH));
    loseJournal();

    rebuild(SOUTH, Effect.ADD);

    assertThat(
            new ImageVersions(cluster.state, first.version().nameId()).createdAt(first.version()))
        .isEqualTo(first.createdAt());
  }
}
