package io.sealift.coordinator.job;

import static io.sealift.coordinator.job.TestCluster.ACME;
import static io.sealift.coordinator.job.TestCluster.BOLD;
import static io.sealift.coordinator.job.TestCluster.NORTH;
import static io.sealift.coordinator.job.TestCluster.SOUTH;
import static io.sealift.coordinator.job.TestCluster.WEST;
import static io.sealift.coordinator.job.TestCluster.copy;
import static io.sealift.coordinator.job.TestCluster.to;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.coordinator.command.CatalogCommand.DeleteImage;
import io.sealift.coordinator.command.CatalogCommand.Retention;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Garbage;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.Operation.Effect;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.copy.AccountId;
import io.sealift.copy.AgentId;
import io.sealift.copy.CopyJobId;
import io.sealift.copy.FailureCode;
import io.sealift.copy.KeyId;
import io.sealift.copy.KeyReference;
import io.sealift.copy.RegionId;
import io.sealift.copy.SealId;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.copy.SnapshotId;
import io.sealift.protocol.CommittedSnapshot;
import io.sealift.protocol.FoundSnapshot;
import io.sealift.protocol.KeyDescription;
import io.sealift.protocol.KeyState;
import io.sealift.protocol.ManifestProblem;
import io.sealift.protocol.PreparedSnapshot;
import io.sealift.protocol.ReportMessage;
import io.sealift.protocol.SnapshotPlan;
import io.sealift.protocol.SourceSnapshot;
import io.sealift.protocol.StrictJson;
import io.sealift.protocol.TaskMessage;
import io.sealift.protocol.WrappedKey;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What becomes known again of a region's store, when, and what waits meanwhile. */
class RebuildTest {
  private static final AccountId ROOT = new AccountId("root");
  private static final AgentId AGENT = new AgentId("south-1");
  private static final KeyId KEY = new KeyId("key-9");
  private static final CopyJobId LOST_JOB = new CopyJobId("j-lost");
  private final TestCluster cluster = new TestCluster();

  @BeforeEach
  void accounts() {
    Account root = TestAccounts.account(ROOT, Account.Role.ADMINISTRATOR);
    Account acme = TestAccounts.account(ACME, Account.Role.OPERATOR);
    List.of(root, acme).forEach(account -> cluster.state.apply(account.key(), account));
    cluster.agents(NORTH, 4, 4);
    cluster.agents(SOUTH, 4, 4);
  }

  private static Command.RebuildRegion rebuild(Effect effect) {
    return new Command.RebuildRegion(SOUTH.value(), ACME.value(), effect);
  }

  private TaskMessage.ReadManifests begin(Effect effect) {
    cluster.accepted(ROOT, rebuild(effect));
    return cluster.take(TaskMessage.ReadManifests.class);
  }

  private Operation operation(TaskMessage task) {
    return cluster.operation(task.head().jobId());
  }

  private List<String> lines(TaskMessage task) {
    return ((Operation.Rebuild) operation(task).kind()).tally().lines();
  }

  /** A snapshot of four segments of which the first three hold data. */
  private FoundSnapshot found(String id, Optional<AccountId> keyOwner) {
    SnapshotId snapshot = new SnapshotId(id);
    return new FoundSnapshot(
        new SnapshotPlan(
            snapshot,
            new SnapshotGeometry(200L << 20, 512 << 10, 64L << 20),
            keyOwner.map(
                owner ->
                    new SourceSnapshot(NORTH, new SnapshotId("s-source"), new SealId("c-5eal")))),
        new PreparedSnapshot(snapshot, new SealId("c-5eal"), new WrappedKey(KEY, 1, "wrapped")),
        keyOwner.isPresent() ? KeyReference.of(KEY) : KeyReference.STORAGE,
        keyOwner,
        keyOwner.map(owner -> LOST_JOB),
        new CommittedSnapshot(snapshot, "ab".repeat(32), "e0", 300, 20_000));
  }

  private FoundSnapshot found(String id) {
    return found(id, Optional.empty());
  }

  private void page(TaskMessage task, FoundSnapshot... snapshots) {
    page(task, List.of(), List.of(), snapshots);
  }

  private void page(
      TaskMessage task,
      List<KeyDescription> keys,
      List<ManifestProblem> problems,
      FoundSnapshot... snapshots) {
    cluster.report(
        new ReportMessage.ManifestPage(
            task.head(), cluster.attempt(), AGENT, keys, List.of(snapshots), problems));
  }

  private TaskMessage rebuilt(FoundSnapshot found) {
    TaskMessage task = begin(Effect.ADD);
    page(task, found);
    end(task);
    return task;
  }

  private void end(TaskMessage task) {
    cluster.report(new ReportMessage.ManifestsRead(task.head(), cluster.attempt(), AGENT));
  }

  private KeyDescription key(AccountId owner, KeyState state) {
    return TestKeys.unrotated(KEY, SOUTH, Optional.of(owner), state, cluster.now);
  }

  private Optional<Snapshot> snapshot(String id) {
    return cluster.state.find(Snapshot.class, Snapshot.KIND + id);
  }

  private long images() {
    return cluster.state.all(Image.class, Image.KIND).stream()
        .filter(image -> image.region().equals(SOUTH))
        .count();
  }

  @Test
  void aSnapshotAndItsImageAreWhatTheManifestSays() {
    TaskMessage.ReadManifests task = begin(Effect.ADD);
    FoundSnapshot found = found("s-1", Optional.of(ACME));
    page(task, List.of(key(ACME, KeyState.DISABLED)), List.of(), found);
    end(task);

    Snapshot snapshot = snapshot("s-1").orElseThrow();
    assertThat(snapshot)
        .isEqualTo(
            new Snapshot(
                new SnapshotId("s-1"),
                SOUTH,
                ACME,
                "rebuilt-s-1",
                found.plan().geometry(),
                KeyReference.of(KEY),
                Snapshot.Status.AVAILABLE,
                LOST_JOB,
                found.plan().source(),
                Optional.of(found.prepared()),
                Optional.empty(),
                0,
                Optional.of(found.committed()),
                cluster.now,
                new SnapshotId("s-1"),
                Optional.empty()));
    Image image = cluster.state.find(Image.class, Image.KIND + "m-1").orElseThrow();
    assertThat(image.snapshots()).containsExactly(snapshot.snapshotId());
    assertThat(image.status()).isEqualTo(Image.Status.AVAILABLE);
    assertThat(image.attributes().name()).isEqualTo("rebuilt-s-1");
    assertThat(image.attributes().description())
        .contains(
            "Rebuilt from its manifest. Job j-lost copied it from snapshot s-source of region"
                + " north-1.");
    assertThat(cluster.key(KEY).orElseThrow().description().state()).isEqualTo(KeyState.DISABLED);
    assertThat(operation(task).result())
        .contains(
            "added 1 snapshots with an image for each, and 1 keys; 0 snapshots were known, 0 were"
                + " skipped");
    assertThat(lines(task)).isEmpty();
  }

  /** Its region's disk was given up, and found again. */
  @Test
  void aLostSnapshotThatIsInTheStoreIsAvailableAgainWithItsImage() {
    rebuilt(found("s-1"));
    Snapshot snapshot = snapshot("s-1").orElseThrow();
    Image image = cluster.state.find(Image.class, Image.KIND + "m-1").orElseThrow();
    cluster.state.apply(snapshot.key(), snapshot.lost());
    cluster.state.apply(image.key(), image.with(Image.Status.LOST));

    TaskMessage again = rebuilt(found("s-1"));

    assertThat(snapshot("s-1")).contains(snapshot);
    assertThat(cluster.state.find(Image.class, Image.KIND + "m-1")).contains(image);
    assertThat(lines(again)).containsExactly("lost snapshot s-1 was found");
  }

  /** The restore of an older backup writes such snapshots. */
  @Test
  void aLostSnapshotWithoutADigestGetsThatOfItsManifest() throws Exception {
    rebuilt(found("s-1"));
    Snapshot snapshot = snapshot("s-1").orElseThrow();
    ObjectNode older = StrictJson.mapper().valueToTree(snapshot.lost());
    older.remove("committed");
    cluster.state.apply(snapshot.key(), StrictJson.mapper().treeToValue(older, Entity.class));

    rebuilt(found("s-1"));

    assertThat(snapshot("s-1")).contains(snapshot);
  }

  @Test
  void aRebuiltImageCanBeCopied() {
    rebuilt(found("s-1"));
    Image image = cluster.state.find(Image.class, Image.KIND + "m-1").orElseThrow();

    cluster.agents(WEST, 2, 2);
    CopyJobId job = cluster.accepted(ACME, new Command.SubmitCopy(copy("t", image, to(WEST))));
    cluster.work();

    assertThat(cluster.image(cluster.target(job, WEST)).status()).isEqualTo(Image.Status.AVAILABLE);
    assertThat(cluster.snapshot(cluster.target(job, WEST)).committed().orElseThrow().dataSegments())
        .isEqualTo("e0");
  }

  @Test
  void aSecondRunAddsNothing() {
    TaskMessage.ReadManifests first = begin(Effect.ADD);
    page(first, List.of(key(ACME, KeyState.ENABLED)), List.of(), found("s-1"), found("s-2"));
    end(first);
    Map<String, Entity> before = new TreeMap<>(cluster.state.byPrefix(Snapshot.KIND));

    TaskMessage.ReadManifests second = begin(Effect.ADD);
    page(second, List.of(key(ACME, KeyState.DISABLED)), List.of(), found("s-1"), found("s-2"));
    end(second);

    assertThat(cluster.state.byPrefix(Snapshot.KIND)).isEqualTo(before);
    assertThat(images()).isEqualTo(2);
    assertThat(cluster.key(KEY).orElseThrow().description().state()).isEqualTo(KeyState.ENABLED);
    assertThat(operation(second).result())
        .contains(
            "added 0 snapshots with an image for each, and 0 keys; 2 snapshots were known, 0 were"
                + " skipped");
  }

  @Test
  void anImageThatWasDeletedSinceIsNotMadeAgain() {
    rebuilt(found("s-1"));
    Image image = cluster.state.find(Image.class, Image.KIND + "m-1").orElseThrow();
    cluster.done(ACME, new DeleteImage(Optional.empty(), image.imageId().value(), Retention.KEEP));

    rebuilt(found("s-1"));

    assertThat(images()).isZero();
  }

  @Test
  void aDryRunTellsAndChangesNothing() {
    TaskMessage.ReadManifests task = begin(Effect.TELL);
    Map<String, Entity> before = new TreeMap<>(cluster.state.byPrefix(Snapshot.KIND));
    page(
        task,
        List.of(key(BOLD, KeyState.ENABLED)),
        List.of(new ManifestProblem(new SnapshotId("s-2"), "not written under this data key")),
        found("s-1"),
        found("s-3", Optional.of(BOLD)));
    end(task);

    assertThat(cluster.state.byPrefix(Snapshot.KIND)).isEqualTo(before).isEmpty();
    assertThat(images()).isZero();
    assertThat(cluster.key(KEY)).isEmpty();
    assertThat(lines(task))
        .containsExactly(
            "key key-9 of account bold, enabled",
            "account bold owns keys but does not exist: create it",
            "snapshot s-1 as image m-1 of account acme: 209715200 bytes, key"
                + " alias/sealift/storage, imported",
            "snapshot s-3 as image m-3 of account bold: 209715200 bytes, key key-9, copied by job"
                + " j-lost",
            "snapshot s-2 was skipped: not written under this data key");
    assertThat(operation(task).result())
        .contains(
            "would add 2 snapshots with an image for each, and 1 keys; 0 snapshots were known, 1"
                + " were skipped");
  }

  @Test
  void anotherAttemptGoesOnWhereTheLastCameToAndNothingCountsTwice() {
    TaskMessage.ReadManifests task = begin(Effect.ADD);
    page(task, found("s-1"));
    cluster.fail(task, FailureCode.STORE_FAILED);
    cluster.pass(Duration.ofSeconds(5));

    TaskMessage.ReadManifests again = cluster.take(TaskMessage.ReadManifests.class);
    assertThat(again.after()).contains(new SnapshotId("s-1"));
    page(task, found("s-1"));
    page(again, found("s-2"));
    end(again);

    assertThat(operation(task).result().orElseThrow())
        .startsWith("added 2 snapshots with an image for each, and 0 keys; 0 snapshots were known");
  }

  @Test
  void aReportThatComesAfterTheEndAddsNothing() {
    TaskMessage.ReadManifests task = begin(Effect.ADD);
    end(task);

    page(task, found("s-1"));

    assertThat(cluster.last.fencedResults()).isEqualTo(1);
    assertThat(snapshot("s-1")).isEmpty();
  }

  @Test
  void aRebuildIsRefusedWhereItWouldBeUnsafe() {
    assertThat(cluster.refusal(ACME, rebuild(Effect.ADD)))
        .isEqualTo("FORBIDDEN account: only an administrator may do this");
    assertThat(cluster.refusal(ROOT, new Command.RebuildRegion("south-1", "nobody", Effect.ADD)))
        .isEqualTo("INVALID accountId: there is no such account");
    assertThat(cluster.refusal(ROOT, new Command.RebuildRegion("east", "acme", Effect.ADD)))
        .isEqualTo(
            "NOT_FOUND region: unknown region \"east\"; there are: north-1, south-1, west-1");

    begin(Effect.TELL);
    assertThat(cluster.refusal(ROOT, rebuild(Effect.ADD)))
        .isEqualTo("CONFLICT region: another rebuild of region south-1 is still running");
  }

  @Test
  void aRebuildIsRefusedWhileTheRegionsSnapshotsComeAndGo() {
    CopyJobId job =
        cluster.accepted(ACME, new Command.SubmitCopy(copy("t", cluster.image(0), to(SOUTH))));
    assertThat(cluster.refusal(ROOT, rebuild(Effect.ADD)))
        .isEqualTo(
            "CONFLICT region: job %s is creating an image in region south-1; wait until it ends,"
                    .formatted(job)
                + " or cancel it");

    cluster.control(job, Command.Action.CANCEL);
    assertThat(cluster.refusal(ROOT, rebuild(Effect.ADD)))
        .isEqualTo(
            "CONFLICT region: snapshots of region south-1 are being deleted; try again when this"
                + " is done");
  }

  @Test
  void nothingIsDeletedInARegionWhileItIsRebuiltAndWhatIsToBeDeletedIsNotAdded() {
    TaskMessage.ReadManifests task = begin(Effect.ADD);
    page(task, found("s-1"));
    cluster.done(ACME, new DeleteImage(Optional.empty(), "m-1", Retention.DELETE));
    inventory(SOUTH, "s-left");
    assertThat(cluster.all(TaskMessage.DeleteSnapshots.class)).isEmpty();

    page(task, found("s-1"));
    assertThat(snapshot("s-1")).isEmpty();
    end(task);
    cluster.pass(Duration.ofSeconds(1));

    assertThat(cluster.take(TaskMessage.DeleteSnapshots.class).snapshots())
        .containsExactly(new SnapshotId("s-1"));
  }

  private void inventory(RegionId region, String snapshot) {
    cluster.report(
        new ReportMessage.StoreInventory(AGENT, region, List.of(new SnapshotId(snapshot))));
  }

  @Test
  void anEmptyCatalogueMakesNothingGarbage() {
    inventory(SOUTH, "s-left");
    assertThat(cluster.state.all(Garbage.class, Garbage.KIND)).isEmpty();
    TaskMessage.ReadManifests task = begin(Effect.ADD);
    page(task, found("s-1"));
    inventory(SOUTH, "s-left");
    inventory(NORTH, "s-left");
    assertThat(cluster.state.all(Garbage.class, Garbage.KIND)).isEmpty();

    end(task);
    inventory(SOUTH, "s-left");
    inventory(NORTH, "s-lost");
    assertThat(cluster.state.all(Garbage.class, Garbage.KIND))
        .containsExactly(new Garbage(SOUTH, new SnapshotId("s-left")));
  }
}
