package io.sealift.coordinator.decision.region;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestAccounts;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestStores;
import io.sealift.coordinator.policy.VersionNumbering;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.PreexistingSnapshotsMarker;
import io.sealift.coordinator.state.UnreadableSnapshotsMarker;
import io.sealift.coordinator.state.Version;
import io.sealift.model.AccountId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.message.DiscoveredSnapshot;
import io.sealift.protocol.message.ManifestProblem;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.UntrustedText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A region lies about keys and deleted versions when an administrator rebuilds it. */
class RebuildLiesTest {

  private static final AccountId ROOT = new AccountId("root");
  private static final ImageNameId WEB = new ImageNameId(ACME, "web");

  private final FakeRegions cluster = new FakeRegions();
  private final TestStores stores = new TestStores(cluster);

  @BeforeEach
  void start() {
    Entity root = TestAccounts.account(ROOT, AccountRole.ADMINISTRATOR);
    cluster.state.apply(root.key(), root);
    cluster.agents(NORTH, 4, 4);
  }

  private void rebuild() {
    cluster.accepted(
        ROOT, new Command.RebuildRegion(NORTH.value(), Operation.Effect.ADD, List.of()));
    stores.perform(cluster.take(TaskMessage.ReadManifests.class));
  }

  /** Returns the manifests of a version that is then deleted. */
  private List<DiscoveredSnapshot> deletedVersion() {
    Image image = stores.imported(ACME);
    List<DiscoveredSnapshot> kept = image.snapshots().stream().map(stores.manifests::get).toList();
    cluster.done(ACME, TestName.delete(image.version().toString(), Optional.empty(), false));
    stores.work();
    return kept;
  }

  private void reportAsUnread(KeyId key) {
    for (DiscoveredSnapshot found : deletedVersion()) {
      SnapshotId id = found.snapshotId();
      stores.putBack(NORTH, found);
      stores.problems.put(
          id,
          new ManifestProblem(
              id,
              FailureCode.KEY_DISABLED,
              new UntrustedText("disabled"),
              Optional.of(key),
              Optional.empty()));
    }
  }

  @Test
  void aDeletedVersionComesBackWithdrawn() {
    stores.imported(ACME);
    deletedVersion().forEach(found -> stores.putBack(NORTH, found));

    rebuild();

    assertThat(Version.of(cluster.state, WEB.version(2)).status())
        .isEqualTo(Version.Status.WITHDRAWN);
    assertThat(Version.of(cluster.state, WEB.version(1)).status())
        .isEqualTo(Version.Status.RELEASED);
  }

  @Test
  void aUsableKeyStartsNoOtherRebuild() {
    reportAsUnread(cluster.key(ACME, NORTH));

    rebuild();
    cluster.agents(NORTH, 4, 4);

    assertThat(cluster.state.byPrefix(UnreadableSnapshotsMarker.KIND)).isEmpty();
    assertThat(cluster.state.openWork().rebuild(NORTH)).isEmpty();
  }

  @Test
  void anInventedKeySkipsNoNumbers() {
    reportAsUnread(new KeyId("key-invented"));

    rebuild();

    assertThat(VersionNumbering.next(cluster.state, WEB).number()).isEqualTo(2);
  }

  @Test
  void anUnreadSnapshotOfAnUnknownStoreSkipsNumbers() {
    reportAsUnread(new KeyId("key-disabled"));
    stores.replaceJournal(
        Map.of(PreexistingSnapshotsMarker.KIND + NORTH, new PreexistingSnapshotsMarker(NORTH)));
    start();

    rebuild();
    assertThat(VersionNumbering.next(cluster.state, WEB).number()).isEqualTo(1_001);

    cluster.done(ROOT, new Command.ConfirmRestore(List.of()));
    assertThat(VersionNumbering.next(cluster.state, WEB).number()).isEqualTo(1_001);
  }
}
