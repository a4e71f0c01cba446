package io.sealift.coordinator.decision.key;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestStores;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.MissingStoreKeys;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.Operation.Effect;
import io.sealift.coordinator.state.PreexistingSnapshotsMarker;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.Restore;
import io.sealift.model.AccessRight;
import io.sealift.model.AccountId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.KeyRingId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.KeyRingCondition;
import io.sealift.protocol.message.DirectiveMessage.KeyRingAccepted;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyRingDifferences;
import io.sealift.protocol.message.KeyRotation;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.ManifestProblem;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.ReportMessage.KeyRingChecked;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TaskMessage.KeyAction;
import io.sealift.protocol.message.UntrustedText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The store names keys and versions that neither the journal nor the key ring has. */
class NeededKeysTest {
  private static final AccountId ROOT = new AccountId("root");
  private static final KeyId UNKNOWN = new KeyId("key-later");

  private final FakeRegions cluster = new FakeRegions();
  private final TestStores stores = new TestStores(cluster);
  private KeyId key;
  private Image older;
  private Image newer;

  @BeforeEach
  void anImageThatOnlyTheStoreHas() {
    new BatchChanges(cluster.state, cluster.now)
        .put(new Account(ROOT, AccountRole.ADMINISTRATOR, List.of(), cluster.now));
    cluster.agents(NORTH, 4, 4);
    ringHas(List.of());
    key = cluster.key(ACME, NORTH);
    older = stores.imported(ACME);
    Map<String, Entity> backup = cluster.state.entities();
    newer = stores.imported(ACME);
    stores.replaceJournal(backup);
    cluster.agents(NORTH, 4, 4);
  }

  private void rebuildMeets(KeyId named, int version) {
    for (SnapshotId id : newer.snapshots()) {
      stores.problems.put(
          id,
          new ManifestProblem(
              id,
              FailureCode.KEY_NOT_FOUND,
              new UntrustedText("no key"),
              Optional.of(named),
              Optional.of(version)));
    }
    cluster.accepted(ROOT, new Command.RebuildRegion(NORTH.value(), Effect.ADD, List.of()));
    stores.work();
  }

  private void ringHas(List<KeyDescription> keys, KeyId... destroyed) {
    cluster.report(
        new KeyRingChecked(
            TestStores.AGENT,
            NORTH,
            ring().givenUpAt(),
            Optional.of(
                new KeyRingDifferences(new KeyRingId("kr-1"), List.of(), List.of(destroyed), keys)),
            Optional.empty(),
            false,
            Optional.empty(),
            false));
  }

  private void newestRingHas(KeyId id) {
    stores.problems.clear();
    stores.keys.add(
        new KeyDescription(
            id,
            NORTH,
            Optional.of(ACME),
            KeyState.ENABLED,
            2,
            "",
            cluster.now,
            Optional.empty(),
            Optional.of(new KeyRotation(List.of(cluster.now), Optional.empty(), Optional.empty())),
            1));
    ringHas(stores.keys);
    cluster.agents(NORTH, 4, 4);
    stores.work();
    ringHas(List.of());
  }

  private KeyRingRecord ring() {
    return KeyRingRecord.of(cluster.state, NORTH);
  }

  private boolean agentsMayRotate() {
    return KeyDirectiveFactory.all(cluster.state).stream()
        .anyMatch(directive -> directive instanceof KeyRingAccepted ring && ring.mayRotate());
  }

  private String refusedRotation() {
    return cluster.refusal(
        ACME, new Command.ChangeKey(key.value(), KeyAction.ROTATE, Optional.empty()));
  }

  private List<String> accept(Effect effect) {
    Operation operation =
        cluster.operation(cluster.accepted(ROOT, new Command.AcceptKeyRing(NORTH.value(), effect)));
    return ((Operation.KeyRingReplacement) operation.kind()).lines();
  }

  @Test
  void aVersionThatOnlyTheStoreNamesMakesTheRingOutdatedUntilTheNewestIsBack() {
    rebuildMeets(key, 2);
    ringHas(List.of());

    assertThat(ring().condition()).isEqualTo(KeyRingCondition.OUTDATED);
    assertThat(refusedRotation()).contains("is outdated");
    assertThat(agentsMayRotate()).isFalse();

    newestRingHas(key);

    assertThat(ring().condition()).isEqualTo(KeyRingCondition.IN_ORDER);
    assertThat(agentsMayRotate()).isTrue();
    assertThat(cluster.state.image(newer.imageId())).isPresent();
  }

  @Test
  void theImagesOfAnUnknownKeyComeBackWithTheNewestRing() {
    rebuildMeets(UNKNOWN, 1);
    assertThat(ring().condition()).isEqualTo(KeyRingCondition.OUTDATED);

    newestRingHas(UNKNOWN);

    assertThat(ring().condition()).isEqualTo(KeyRingCondition.IN_ORDER);
    assertThat(cluster.state.image(newer.imageId())).isPresent();
  }

  @Test
  void givingUpAVersionKeepsItsNumberEmptyAndLosesNoOtherImage() {
    rebuildMeets(key, 3);
    assertThat(accept(Effect.TELL))
        .singleElement()
        .asString()
        .startsWith("version 3 of key %s would be lost".formatted(key));
    assertThat(ring().condition()).isEqualTo(KeyRingCondition.OUTDATED);

    accept(Effect.ADD);
    rebuildMeets(key, 3);

    assertThat(ring().condition()).isEqualTo(KeyRingCondition.IN_ORDER);
    assertThat(cluster.key(key).orElseThrow().lostVersions()).containsExactly(2, 3);
    assertThat(cluster.state.image(older.imageId())).contains(older);
    assertThat(stores.has(newer)).isTrue();
  }

  @Test
  void aKeyThatWasGivenUpIsNotNeededAgain() {
    rebuildMeets(UNKNOWN, 1);
    accept(Effect.ADD);
    rebuildMeets(UNKNOWN, 1);

    assertThat(ring().condition()).isEqualTo(KeyRingCondition.IN_ORDER);
    assertThat(cluster.state.image(older.imageId())).contains(older);
  }

  @Test
  void theRingOfAnUnknownStoreIsGivenUpOnlyOnce() {
    BatchChanges changes = new BatchChanges(cluster.state, cluster.now);
    var missing = new KeyRingRecord.Problem(KeyRingCondition.MISSING, TestStores.AGENT, "no ring");
    changes.put(new PreexistingSnapshotsMarker(NORTH));
    changes.put(
        new KeyRingRecord(
            NORTH,
            Optional.empty(),
            Optional.empty(),
            Optional.of(missing),
            MissingStoreKeys.NONE));
    accept(Effect.ADD);
    ringHas(List.of());

    for (int rebuild = 0; rebuild < 2; rebuild++) {
      rebuildMeets(UNKNOWN, 1);
      assertThat(ring().condition()).isEqualTo(KeyRingCondition.IN_ORDER);
    }
    assertThat(ring().storeKeys().gone()).contains(UNKNOWN);
    assertThat(stores.has(newer)).isTrue();
  }

  @Test
  void aKeyThatTheRingHasDestroyedIsNotNeeded() {
    rebuildMeets(UNKNOWN, 1);
    ringHas(List.of(), UNKNOWN);

    assertThat(ring().condition()).isEqualTo(KeyRingCondition.IN_ORDER);
  }

  @Test
  void aVersionThatNoKeyCanHaveIsOnlyDamage() {
    rebuildMeets(key, KeyRotation.MAX_VERSIONS + 1);

    assertThat(ring().condition()).isEqualTo(KeyRingCondition.IN_ORDER);
  }

  @Test
  void noKeyIsRotatedBeforeARestoredJournalIsComparedWithTheStore() {
    new BatchChanges(cluster.state, cluster.now)
        .put(new Restore(cluster.now, List.of(), false, 0, Optional.empty()));

    assertThat(agentsMayRotate()).isFalse();
    assertThat(refusedRotation()).contains("has not reported its images");
  }

  @Test
  void aNewJournalKnowsOfAFullStoreUntilItIsRebuilt() {
    KeyRingChecked start =
        new KeyRingChecked(
            TestStores.AGENT,
            NORTH,
            Optional.empty(),
            Optional.of(
                new KeyRingDifferences(new KeyRingId("kr-1"), List.of(), List.of(), List.of())),
            Optional.empty(),
            false,
            Optional.empty(),
            true);
    stores.replaceJournal(Map.of());
    new BatchChanges(cluster.state, cluster.now)
        .put(new Account(ROOT, AccountRole.ADMINISTRATOR, List.of(), cluster.now));
    cluster.agents(NORTH, 4, 4);
    cluster.report(start);
    cluster.accepted(ROOT, new Command.RebuildRegion(NORTH.value(), Effect.TELL, List.of()));
    stores.work();
    assertThat(PreexistingSnapshotsMarker.isIn(cluster.state, NORTH)).isTrue();
    assertThat(agentsMayRotate()).isFalse();

    cluster.accepted(ROOT, new Command.RebuildRegion(NORTH.value(), Effect.ADD, List.of()));
    stores.work();
    cluster.report(start);

    assertThat(PreexistingSnapshotsMarker.isIn(cluster.state, NORTH)).isFalse();
    assertThat(agentsMayRotate()).isTrue();
  }

  @Test
  void aKeyAndAnImageThatARebuildAddsAgainAreNoLongerWithdrawn() {
    RegionKey removed = cluster.key(key).orElseThrow();
    new BatchChanges(cluster.state, cluster.now).remove(removed.key());
    stores.keys.add(removed.description());
    cluster.accepted(ROOT, new Command.RebuildRegion(NORTH.value(), Effect.ADD, List.of()));
    Map<AccessRight, BatchChanges.RightStatus> told = new HashMap<>();

    for (ReportMessage report : stores.reports(cluster.take(TaskMessage.ReadManifests.class))) {
      cluster.report(report);
      told.putAll(cluster.last.rights());
    }

    assertThat(told)
        .containsEntry(AccessRight.key(key), BatchChanges.RightStatus.RESTORED)
        .containsEntry(AccessRight.image(newer.imageId()), BatchChanges.RightStatus.RESTORED);
  }
}
