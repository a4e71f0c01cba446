package io.sealift.coordinator.decision.region;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.copy;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestAccounts;
import io.sealift.coordinator.decision.TestStores;
import io.sealift.coordinator.policy.VersionNumbering;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.Operation.Effect;
import io.sealift.coordinator.state.PreexistingSnapshotsMarker;
import io.sealift.coordinator.state.Revocations;
import io.sealift.coordinator.state.TestDigests;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.DiscoveredSnapshot;
import io.sealift.protocol.message.SerializedCatalogEntry;
import io.sealift.protocol.message.TaskMessage;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A rebuild believes only the entries that a coordinator has signed, or an administrator adopts.
 */
class SignedEntriesTest {
  private static final AccountId ROOT = new AccountId("root");
  private static final ImageNameId WEB = new ImageNameId(ACME, "web");

  private final FakeRegions cluster = new FakeRegions();
  private final TestStores stores = new TestStores(cluster);
  private Image original;
  private Image copy;

  @BeforeEach
  void fillTwoRegions() {
    start();
    original = stores.imported(ACME);
    CopyJobId job =
        cluster.accepted(ACME, new Command.SubmitCopy(copy("t-copy", original, to(SOUTH))));
    stores.work();
    copy = cluster.image(cluster.target(job, SOUTH));
  }

  private void start() {
    Entity root = TestAccounts.account(ROOT, AccountRole.ADMINISTRATOR);
    cluster.state.apply(root.key(), root);
    List.of(NORTH, SOUTH).forEach(region -> cluster.agents(region, 4, 4));
  }

  private void loseJournal() {
    stores.replaceJournal(Map.of());
    start();
  }

  /** The new coordinator does not know the key that signed the entries. */
  private void loseServer() {
    for (Image image : List.of(original, copy)) {
      forge(image, text -> text.replaceAll("\"signature\":\"[^\"]*", "\"signature\":\"lost"));
    }
    loseJournal();
  }

  private void forge(Image image, UnaryOperator<String> change) {
    for (SnapshotId id : image.snapshots()) {
      DiscoveredSnapshot found = manifest(id);
      String forged = change.apply(found.catalog().value());
      assertThat(forged).isNotEqualTo(found.catalog().value());
      store(found, found.digest(), new SerializedCatalogEntry(forged));
    }
  }

  private DiscoveredSnapshot manifest(SnapshotId id) {
    return Objects.requireNonNull(stores.manifests.get(id));
  }

  private void store(DiscoveredSnapshot old, DiskDigest digest, SerializedCatalogEntry catalog) {
    stores.manifests.put(
        old.snapshotId(),
        new DiscoveredSnapshot(
            old.geometry(),
            digest,
            old.prepared(),
            old.key(),
            old.keyOwner(),
            old.committed(),
            catalog,
            old.damage()));
  }

  private void changeDigest(SnapshotId id) {
    DiscoveredSnapshot found = manifest(id);
    store(found, TestDigests.of("backdoor"), found.catalog());
  }

  private Operation rebuild(RegionId region, String... adopt) {
    CopyJobId id =
        cluster.accepted(
            ROOT, new Command.RebuildRegion(region.value(), Effect.ADD, List.of(adopt)));
    stores.perform(cluster.take(TaskMessage.ReadManifests.class));
    return cluster.operation(id);
  }

  private static List<String> lines(Operation rebuild) {
    return ((Operation.Rebuild) rebuild.kind()).tally().lines();
  }

  private static String[] listedIds(Operation rebuild) {
    return lines(rebuild).stream()
        .filter(line -> line.contains("--adopt e-"))
        .map(line -> line.substring(line.lastIndexOf(' ') + 1))
        .toArray(String[]::new);
  }

  private List<Image> images() {
    return List.copyOf(cluster.state.all(Image.class, Image.KIND));
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      value = {
        "\"number\":1,\"number\":2",
        ":\"web\",:\"payroll\"",
        ":\"acme\",:\"ghost\"",
        "the shop,a shop"
      })
  void aChangedEntryAddsNothing(String genuine, String forged) {
    forge(copy, text -> text.replace(genuine, forged));
    loseJournal();
    rebuild(NORTH);

    assertThat(listedIds(rebuild(SOUTH))).hasSize(2);

    assertThat(images()).containsExactly(original);
    assertThat(cluster.state.snapshots().isEmpty(SOUTH)).isTrue();
    assertThat(cluster.state.account(new AccountId("ghost"))).isEmpty();
    assertThat(VersionNumbering.next(cluster.state, WEB).number()).isEqualTo(2);
  }

  @Test
  void aSignatureIsValidOnlyInItsRegion() {
    original.snapshots().forEach(id -> stores.putBack(SOUTH, manifest(id)));
    loseJournal();

    assertThat(listedIds(rebuild(SOUTH))).hasSize(2);
    assertThat(images()).containsExactly(copy);
  }

  @Test
  void aSignedEntryFitsNoOtherSnapshotAndNoOtherBytes() {
    DiscoveredSnapshot second = manifest(copy.snapshots().get(1));
    store(second, second.digest(), manifest(copy.snapshots().get(0)).catalog());
    changeDigest(copy.snapshots().get(0));
    loseJournal();

    assertThat(lines(rebuild(SOUTH, "all")))
        .hasSize(2)
        .allMatch(line -> line.endsWith("another snapshot than its manifest"));
    assertThat(images()).isEmpty();
  }

  @Test
  void aKnownSnapshotWithOtherBytesIsDamaged() {
    changeDigest(copy.snapshots().get(0));

    rebuild(SOUTH);

    assertThat(images()).contains(copy.withStatus(ImageStatus.DAMAGED));
  }

  @Test
  void anAdoptionCountsOnlyForItsRegion() {
    loseServer();
    assertThat(lines(rebuild(NORTH)).get(0))
        .endsWith("sealift rebuild --region north-1 --adopt all");
    assertThat(images()).isEmpty();

    rebuild(NORTH, "all");
    assertThat(listedIds(rebuild(SOUTH))).hasSize(2);
    assertThat(images()).containsExactly(original);

    rebuild(SOUTH, "all");
    assertThat(images()).containsExactly(original, copy);
  }

  @Test
  void anEntryIsAdoptedByItsId() {
    loseServer();

    assertThat(rebuild(NORTH, listedIds(rebuild(NORTH))).failure()).isEmpty();
    assertThat(images()).containsExactly(original);
  }

  @Test
  void anEntryThatChangedAfterItsReportIsNotAdopted() {
    loseServer();
    String[] ids = listedIds(rebuild(NORTH));
    forge(original, text -> text.replace(":\"web\"", ":\"payroll\""));

    assertThat(rebuild(NORTH, ids).failure().orElseThrow())
        .startsWith("no unsigned entry " + ids[0]);
    assertThat(images()).isEmpty();
  }

  @Test
  void anAbsurdNumberCannotBeAdopted() {
    forge(copy, text -> text.replace("\"number\":1", "\"number\":999999999"));
    loseJournal();

    assertThat(lines(rebuild(SOUTH, "all")))
        .hasSize(2)
        .allMatch(line -> line.endsWith("is impossible"));
    assertThat(VersionNumbering.next(cluster.state, WEB).number()).isEqualTo(1);
  }

  @Test
  void numbersAreSkippedWhileAStoreAwaitsItsAdoption() {
    loseServer();
    PreexistingSnapshotsMarker unknown = new PreexistingSnapshotsMarker(NORTH);
    cluster.state.apply(unknown.key(), unknown);

    rebuild(NORTH);
    assertThat(VersionNumbering.next(cluster.state, WEB).number()).isEqualTo(1_001);

    rebuild(NORTH, "all");
    assertThat(VersionNumbering.next(cluster.state, WEB).number()).isEqualTo(2);
  }

  @Test
  void aStoreStaysUnknownIfTheReportHasNoRoomForItsUnsignedEntries() {
    loseServer();
    PreexistingSnapshotsMarker unknown = new PreexistingSnapshotsMarker(NORTH);
    cluster.state.apply(unknown.key(), unknown);
    CopyJobId id =
        cluster.accepted(ROOT, new Command.RebuildRegion(NORTH.value(), Effect.ADD, List.of()));
    Operation begun = cluster.operation(id);
    Operation.Rebuild rebuild = (Operation.Rebuild) begun.kind();
    List<String> full = Collections.nCopies(1_000, "another snapshot was skipped");
    cluster.state.apply(
        begun.key(), begun.withKind(rebuild.withTally(rebuild.tally().withLines(full))));

    stores.perform(cluster.take(TaskMessage.ReadManifests.class));

    assertThat(lines(cluster.operation(id))).isEqualTo(full);
    assertThat(PreexistingSnapshotsMarker.isIn(cluster.state, NORTH)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"true,3", "false,2"})
  void aStoreStaysUnknownUntilItsLastEntryIsAdoptedOrGone(boolean adopts, int next) {
    Image second = stores.imported(ACME);
    forge(second, text -> text.replace("the shop", "a shop"));
    loseJournal();
    PreexistingSnapshotsMarker unknown = new PreexistingSnapshotsMarker(NORTH);
    cluster.state.apply(unknown.key(), unknown);
    rebuild(SOUTH);

    assertThat(lines(rebuild(NORTH))).last().asString().startsWith("the store stays unknown");
    assertThat(images()).containsExactly(original, copy);
    assertThat(VersionNumbering.next(cluster.state, WEB).number()).isEqualTo(1_001);

    if (adopts) {
      rebuild(NORTH, "all");
    } else {
      second.snapshots().forEach(stores.manifests::remove);
      rebuild(NORTH);
    }
    assertThat(PreexistingSnapshotsMarker.isIn(cluster.state, NORTH)).isFalse();
    assertThat(VersionNumbering.next(cluster.state, WEB).number()).isEqualTo(next);
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      value = {
        "``,1,RELEASED",
        "\"bootMode\":\"BIOS\",1,RELEASED",
        "\"bootMode\":\"UEFI\",3,WITHDRAWN"
      })
  void anImageWhoseNumberIsTakenJoinsAnEqualBuildOrIsWithdrawn(
      String traits, int number, Version.Status status) {
    forge(
        copy,
        text ->
            text.replace("\"number\":1", "\"number\":2")
                .replace("\"traits\":{", "\"traits\":{" + traits));
    assertThat(stores.imported(ACME).version()).isEqualTo(WEB.version(2));
    loseJournal();
    rebuild(NORTH);

    rebuild(SOUTH, "all");

    assertThat(images()).contains(copy.withVersion(WEB.version(number)));
    assertThat(Version.of(cluster.state, WEB.version(number)).status()).isEqualTo(status);
    assertThat(Revocations.of(cluster.state, Optional.of(WEB)).entries())
        .as("the sites keep the withdrawal")
        .hasSize(status == Version.Status.WITHDRAWN ? 1 : 0);
    assertThat(Version.of(cluster.state, WEB.version(1)).status())
        .isEqualTo(Version.Status.RELEASED);
  }

  @Test
  void aWithdrawnBuildComesBackWithdrawnUnderAnyNumber() {
    Build build =
        new ImageVersions(cluster.state, WEB).builds(copy.version()).findFirst().orElseThrow();
    loseJournal();
    ImageNameRecord named =
        new ImageNameRecord(
            WEB,
            2,
            Optional.empty(),
            List.of(new ImageNameRecord.WithdrawnBuild(2, build)),
            Optional.empty());
    cluster.state.apply(named.key(), named);

    assertThat(lines(rebuild(SOUTH)))
        .contains(copy.describe() + " was added; it had been deleted, so it is withdrawn");
    assertThat(Version.of(cluster.state, copy.version()).status())
        .isEqualTo(Version.Status.WITHDRAWN);
  }

  @Test
  void aNameWithoutNumbersIsRefused() {
    Image last = copy.withVersion(WEB.version(VersionId.MAX_NUMBER));
    cluster.state.apply(last.key(), last);

    assertThatThrownBy(() -> VersionNumbering.next(cluster.state, WEB))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("\"web\" has no version numbers left");
  }
}
