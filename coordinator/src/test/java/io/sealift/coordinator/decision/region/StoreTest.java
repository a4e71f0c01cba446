package io.sealift.coordinator.decision.region;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.command.CatalogCommand.DeleteImage;
import io.sealift.coordinator.command.CatalogCommand.DeleteSnapshot;
import io.sealift.coordinator.command.CatalogCommand.ShareImage;
import io.sealift.coordinator.command.CatalogCommand.SnapshotRetention;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestAccounts;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageStatusResolver;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.AccountId;
import io.sealift.model.AgentId;
import io.sealift.model.ClusterId;
import io.sealift.model.FailureCode;
import io.sealift.model.RegionId;
import io.sealift.model.StoreId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.message.AgentMessage.StoreOffered;
import io.sealift.protocol.message.StoreIdentity;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Which store belongs to a region. */
class StoreTest {
  private static final ClusterId OTHER_CLUSTER = new ClusterId("cl-other");
  private static final AccountId ROOT = new AccountId("root");
  private final FakeRegions cluster = new FakeRegions();

  private static Optional<StoreIdentity> store(String id, ClusterId... clusters) {
    return Optional.of(
        new StoreIdentity(
            new StoreId(id), Optional.of(clusters).filter(c -> c.length > 0).map(c -> c[0])));
  }

  private void offer(RegionId region, Optional<StoreIdentity> store) {
    BatchChanges changes = new BatchChanges(cluster.state, cluster.now);
    StoreOffered offer = new StoreOffered(new AgentId("agent-1"), region, store, cluster.now);
    cluster.decider().storeOffered(changes, offer, cluster.now);
    cluster.last = changes;
  }

  private boolean registers(RegionId region, Optional<StoreIdentity> store) {
    BatchChanges changes = new BatchChanges(cluster.state, cluster.now);
    return cluster
        .decider()
        .acceptsStore(
            changes,
            TestAgents.agent("agent-1", region, store.orElseThrow(), cluster.now),
            cluster.now);
  }

  private RegionStore known(RegionId region) {
    return cluster.state.find(RegionStore.class, RegionStore.KIND + region).orElseThrow();
  }

  @Test
  void theFirstStoreOfARegionIsItsStoreAndTheClusterIsOne() {
    offer(NORTH, store("st-1"));
    offer(SOUTH, store("st-2"));
    offer(NORTH, store("st-3"));

    assertThat(known(NORTH).storeId()).isEqualTo(new StoreId("st-1"));
    assertThat(known(SOUTH).clusterId()).isEqualTo(known(NORTH).clusterId());
    assertThat(registers(NORTH, store("st-1"))).isTrue();
    assertThat(registers(NORTH, store("st-3"))).isFalse();
  }

  /** Its agent asks again, for it has not heard the answer. */
  @Test
  void aStoreThatIsOfferedAgainIsAcceptedAgain() {
    offer(NORTH, store("st-1"));
    offer(NORTH, store("st-1"));

    assertThat(cluster.last.records()).containsKey(RegionStore.KIND + NORTH);
  }

  @Test
  void aNewJournalTakesTheClusterOfTheFirstStore() {
    assertThat(registers(NORTH, store("st-1", OTHER_CLUSTER))).isTrue();
    assertThat(known(NORTH).clusterId()).isEqualTo(OTHER_CLUSTER);
  }

  /** Kafka and the south's disk were lost together, and the south's new disk comes first. */
  @Test
  void aNewStoreDoesNotKeepTheOthersOutOfANewJournal() {
    offer(SOUTH, store("st-new"));
    offer(NORTH, store("st-1", OTHER_CLUSTER));

    assertThat(known(NORTH).storeId()).isEqualTo(new StoreId("st-1"));
    assertThat(known(NORTH).clusterId()).isEqualTo(OTHER_CLUSTER);
    assertThat(known(SOUTH).clusterId()).isEqualTo(OTHER_CLUSTER);
  }

  @Test
  void aClusterThatHasSnapshotsRefusesOtherClustersStores() {
    cluster.agents(NORTH, 4, 4);
    cluster.image(0);
    offer(NORTH, store("st-1"));
    offer(SOUTH, store("st-2", OTHER_CLUSTER));

    assertThat(cluster.state.find(RegionStore.KIND + SOUTH)).isEmpty();
    assertThat(registers(SOUTH, store("st-2", OTHER_CLUSTER))).isFalse();
  }

  @Test
  void imagesAreUnreachableWhileTheRegionsStoreIsMissing() {
    cluster.agents(NORTH, 4, 4);
    Image image = cluster.image(0);
    offer(NORTH, store("st-1"));

    // Another agent still works with the store.
    offer(NORTH, store("st-empty"));
    assertThat(ImageStatusResolver.of(cluster.state, image)).isEqualTo(ImageStatus.AVAILABLE);

    cluster.pass(Duration.ofMinutes(1));
    offer(NORTH, store("st-empty"));
    assertThat(ImageStatusResolver.of(cluster.state, image)).isEqualTo(ImageStatus.UNREACHABLE);
    assertThat(cluster.state.images().count(ACME, NORTH)).isEqualTo(1);

    offer(NORTH, Optional.empty());
    assertThat(ImageStatusResolver.of(cluster.state, image)).isEqualTo(ImageStatus.UNREACHABLE);

    offer(NORTH, store("st-1"));
    assertThat(ImageStatusResolver.of(cluster.state, image)).isEqualTo(ImageStatus.AVAILABLE);
  }

  @Test
  void aMissingStoreIsJournaledOnceAndNotWithEachTryOfItsAgent() {
    offer(NORTH, store("st-1"));
    offer(NORTH, store("st-empty"));
    offer(NORTH, store("st-empty"));

    assertThat(cluster.last.isEmpty()).isTrue();
  }

  private Operation accept(RegionId region) {
    return cluster.operation(cluster.accepted(ROOT, new Command.AcceptStore(region.value())));
  }

  private String refusal(AccountId account) {
    return cluster.refusal(account, new Command.AcceptStore(NORTH.value()));
  }

  private void administrator() {
    Account root = TestAccounts.account(ROOT, AccountRole.ADMINISTRATOR);
    cluster.state.apply(root.key(), root);
  }

  @Test
  void aLostStoreIsReplacedByTheOneThatAgentsFoundAndItsImagesAreLost() {
    administrator();
    cluster.agents(NORTH, 4, 4);
    cluster.agents(SOUTH, 4, 4);
    Image image = cluster.image(0);
    Image copied = cluster.image(0);
    TargetCopy away = cluster.creating(FakeRegions.copy("t-1", copied, to(SOUTH)), ACME);
    TargetCopy open = cluster.creatingImport(ACME, "t-2", Optional.empty());
    offer(NORTH, store("st-1"));
    cluster.pass(Duration.ofMinutes(1));
    assertThat(refusal(ROOT)).startsWith("CONFLICT region: the store of region north-1 is not");
    offer(NORTH, Optional.empty());
    assertThat(refusal(ROOT))
        .startsWith("CONFLICT region: the agents of region north-1 have found");
    offer(NORTH, store("st-new"));
    assertThat(refusal(ACME)).startsWith("FORBIDDEN");

    Operation operation = accept(NORTH);

    assertThat(operation.result())
        .contains("region north-1 now uses another store; 2 images and 2 snapshots are lost");
    assertThat(((Operation.StoreReplacement) operation.kind()).lines())
        .containsExactlyInAnyOrder(
            "image %s (web:1) of account acme is lost".formatted(image.imageId()),
            "image %s (web:2) of account acme is lost".formatted(copied.imageId()));
    assertThat(known(NORTH).storeId()).isEqualTo(new StoreId("st-new"));
    assertThat(ImageStatusResolver.of(cluster.state, now(image))).isEqualTo(ImageStatus.LOST);
    assertThat(cluster.again(away).state())
        .isInstanceOfSatisfying(
            TargetState.CreateFailed.class,
            failed -> {
              assertThat(failed.code()).isEqualTo(FailureCode.SOURCE_GONE);
              assertThat(failed.reason()).endsWith("was lost with the store of region north-1");
            });
    assertThat(cluster.again(open).state()).isInstanceOf(TargetState.CreateFailed.class);
    assertThat(cluster.control(away.jobId(), Command.Action.RETRY).refusal()).isPresent();
  }

  private Image now(Image image) {
    return cluster.state.find(Image.class, image.key()).orElseThrow();
  }

  @Test
  void deletingALostImageDeletesNoFiles() {
    administrator();
    cluster.agents(NORTH, 4, 4);
    Image image = cluster.image(0);
    List<String> others = List.of(ROOT.value());
    cluster.done(ACME, new ShareImage(NORTH.value(), image.imageId().value(), others, List.of()));
    offer(NORTH, store("st-1"));
    cluster.pass(Duration.ofMinutes(1));
    offer(NORTH, store("st-new"));
    accept(NORTH);

    cluster.done(ACME, new ShareImage(NORTH.value(), image.imageId().value(), List.of(), others));
    cluster.done(
        ACME, new DeleteImage(Optional.empty(), image.imageId().value(), SnapshotRetention.DELETE));

    assertThat(cluster.state.find(image.key())).isEmpty();
    assertThat(cluster.state.snapshot(image.snapshots().get(0))).isEmpty();
    assertThat(cluster.state.pendingDeletions().count(NORTH)).isZero();
  }

  /** A rebuild may have found one disk of the image, but not yet the others. */
  @Test
  void deletingALostImageKeepsItsAvailableSnapshots() {
    Image image = cluster.image(0);
    cluster.state.apply(image.key(), image.withStatus(ImageStatus.LOST));

    cluster.done(
        ACME, new DeleteImage(Optional.empty(), image.imageId().value(), SnapshotRetention.DELETE));

    assertThat(cluster.state.snapshot(image.snapshots().get(0))).isPresent();
    assertThat(cluster.state.pendingDeletions().count(NORTH)).isZero();
  }

  @Test
  void deletingALostSnapshotDeletesNoFiles() {
    Image image = cluster.image(0);
    Snapshot snapshot = cluster.state.snapshot(image.snapshots().get(0)).orElseThrow();
    cluster.done(
        ACME, new DeleteImage(Optional.empty(), image.imageId().value(), SnapshotRetention.KEEP));
    cluster.state.apply(snapshot.key(), snapshot.lost());

    cluster.done(ACME, new DeleteSnapshot(snapshot.snapshotId().value()));

    assertThat(cluster.state.find(snapshot.key())).isEmpty();
    assertThat(cluster.state.pendingDeletions().count(NORTH)).isZero();
  }
}
