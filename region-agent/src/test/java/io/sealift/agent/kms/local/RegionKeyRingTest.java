package io.sealift.agent.kms.local;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.agent.kms.EncryptionContext;
import io.sealift.agent.kms.GeneratedDataKey;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.kms.ManualTime;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.KeyRingId;
import io.sealift.model.RandomIdSource;
import io.sealift.model.RegionId;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotId;
import io.sealift.model.TaskId;
import io.sealift.protocol.message.DirectiveMessage.KeyKnown;
import io.sealift.protocol.message.DirectiveMessage.KeyRingAccepted;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyRingDifferences.MissingKey;
import io.sealift.protocol.message.KeyRotation;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TaskMessage.KeyAction;
import io.sealift.protocol.message.WrappedKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A key ring that differs from the journal, because one of them comes from a backup. */
class RegionKeyRingTest {
  private static final RegionId REGION = new RegionId("region-a");
  private static final AccountId OWNER = new AccountId("acme");
  private static final KeyId KEY = new KeyId("key-a");
  private static final KeyId LATER = new KeyId("key-b");
  private static final EncryptionContext CONTEXT =
      new EncryptionContext(REGION, new SnapshotId("s-1"), new SealId("c-1"));

  @TempDir private Path home;
  private final ManualTime clock = new ManualTime(Instant.parse("2026-01-01T00:00:00Z"));
  private final KeyDirectiveTracker keyDirectives = new KeyDirectiveTracker(REGION);
  private final RandomIdSource ids = new RandomIdSource();
  private Instant latest = Instant.MAX;
  private RegionKeyRing ring;
  private LocalKms kms;
  private KeyRingId ringId;

  @BeforeEach
  void aRingWithOneCustomerKey() throws KmsException {
    ring =
        new RegionKeyRing(
            KeyRingLocator.in(home),
            keyDirectives,
            clock,
            () -> clock.instant().isBefore(latest) ? clock.instant() : latest,
            new SecureRandom());
    kms = new LocalKms(ring, clock, new SecureRandom());
    ring.create(ids);
    ringId = ring.check().ringId();
    mayDestroy(true);
    journal(change(KeyAction.CREATE, KEY));
  }

  private void mayDestroy(boolean may) {
    keyDirectives.apply(
        new KeyRingAccepted(
            REGION, Optional.of(ringId), Optional.empty(), true, may, true, List.of(), false));
  }

  private void journal(KeyDescription key, Integer... lost) {
    keyDirectives.apply(new KeyKnown(key, List.of(lost), Optional.empty()));
  }

  private KeyDescription change(KeyAction action, KeyId key) throws KmsException {
    clock.advance(Duration.ofSeconds(1));
    TaskHeader head =
        new TaskHeader(new TaskId(TaskId.PREFIX + ids.next()), 1, new CopyJobId("j-1"), REGION);
    return kms.change(
        new TaskMessage.ChangeKey(
            head,
            action,
            key,
            OWNER,
            "",
            Optional.of(7),
            Optional.of(KeyRotation.MIN_INTERVAL_SECONDS)
                .filter(seconds -> action == KeyAction.SET_ROTATION)));
  }

  private WrappedKey wrap(KeyReference key) throws KmsException {
    try (GeneratedDataKey dataKey = kms.generateDataKey(key, OWNER, CONTEXT)) {
      return dataKey.wrapped();
    }
  }

  private Optional<KeyDescription> key() throws KmsException {
    return kms.list().stream().filter(key -> key.keyId().equals(KEY)).findFirst();
  }

  private byte[] backup() throws IOException {
    return Files.readAllBytes(home.resolve("keys.sealed"));
  }

  // Keeps the old file, so that the new one cannot get its inode.
  private void restore(byte[] backup) throws IOException {
    Files.move(home.resolve("keys.sealed"), home.resolve(ids.next()));
    Files.write(home.resolve("keys.sealed"), backup);
  }

  private static void assertRefused(ThrowingCallable call, String reason) {
    assertThatThrownBy(call).isInstanceOf(KmsException.class).hasMessageContaining(reason);
  }

  @Test
  void aRingFromAJoinLineGetsOneNewVersionOfEachKey() throws Exception {
    ring.copy().orElseThrow().retireVersions(ring.locator());
    ring.check();
    ring.check();

    assertThat(kms.list()).isNotEmpty().allMatch(key -> key.version() == 2);
  }

  @Test
  void aRotationThatCannotBeSavedStopsOnlyNewData() throws Exception {
    journal(change(KeyAction.SET_ROTATION, KEY));
    WrappedKey wrapped = wrap(KeyReference.of(KEY));
    clock.advance(Duration.ofDays(8));
    assumeMachine(
        run("mount", "--bind", "-o", "ro", home.toString(), home.toString()),
        "a read-only disk needs root and mount");
    try {
      assertThat(ring.check().missing()).isEmpty();
      kms.unwrap(wrapped, CONTEXT).close();
      assertRefused(() -> wrap(KeyReference.of(KEY)), "the disk of its key ring is read-only");
    } finally {
      assertThat(run("umount", "-l", home.toString())).isTrue();
    }

    ring.check();
    assertThat(key().orElseThrow().version()).isEqualTo(2);
  }

  private static boolean run(String... line) throws InterruptedException {
    try {
      return new ProcessBuilder(line).start().waitFor() == 0;
    } catch (IOException e) {
      // A minimal Debian 13 has no program "mount".
      return false;
    }
  }

  @Test
  void anOutdatedRingIsNotBackedUp() throws Exception {
    byte[] older = backup();
    journal(change(KeyAction.CREATE, LATER));
    restore(older);
    ring.check();

    assertThat(ring.copy()).isEmpty();
  }

  @Test
  void aCloneUsesItsRingButRotatesNoKey() throws Exception {
    journal(change(KeyAction.SET_ROTATION, KEY));
    WrappedKey wrapped = wrap(KeyReference.of(KEY));
    byte[] before = backup();
    keyDirectives.assume(Optional.of(ringId));
    keyDirectives.setIgnoreDirectives(true);
    clock.advance(Duration.ofDays(8));

    kms.unwrap(wrapped, CONTEXT).close();

    assertThat(backup()).isEqualTo(before);
    keyDirectives.setIgnoreDirectives(false);
    assertThat(key().orElseThrow().version()).isEqualTo(2);
  }

  @Test
  void anOutdatedRingMakesNoKeysOrVersionsUntilTheNewestIsBack() throws Exception {
    journal(change(KeyAction.SET_ROTATION, KEY));
    WrappedKey first = wrap(KeyReference.of(KEY));
    byte[] old = backup();
    journal(change(KeyAction.ROTATE, KEY));
    journal(change(KeyAction.CREATE, LATER));
    WrappedKey second = wrap(KeyReference.of(KEY));
    byte[] newest = backup();

    restore(old);
    clock.advance(Duration.ofDays(8));

    assertThat(ring.check().missing())
        .containsExactly(new MissingKey(KEY, List.of(2)), new MissingKey(LATER, List.of(1)));
    assertThat(key().orElseThrow().version()).isEqualTo(1);
    assertRefused(() -> change(KeyAction.ROTATE, KEY), "is outdated");
    assertRefused(() -> change(KeyAction.CREATE, new KeyId("key-c")), "is outdated");
    assertRefused(() -> wrap(KeyReference.of(KEY)), "is outdated");
    assertRefused(() -> kms.unwrap(second, CONTEXT), "lacks version 2");
    kms.unwrap(first, CONTEXT).close();
    kms.unwrap(wrap(KeyReference.DEFAULT), CONTEXT).close();

    restore(newest);

    assertThat(ring.check().missing()).isEmpty();
    kms.unwrap(second, CONTEXT).close();
  }

  @Test
  void theNumberOfAVersionThatWasGivenUpIsNeverUsedAgain() throws Exception {
    byte[] old = backup();
    KeyDescription rotated = change(KeyAction.ROTATE, KEY);
    WrappedKey lost = wrap(KeyReference.of(KEY));
    restore(old);

    journal(rotated, 2);

    assertThat(ring.check().missing()).isEmpty();
    assertThat(wrap(KeyReference.of(KEY)).keyVersion()).isEqualTo(3);
    assertRefused(() -> kms.unwrap(lost, CONTEXT), "lacks version 2");
  }

  @Test
  void anotherVersionWithTheSameNumberCountsAsMissing() throws Exception {
    byte[] old = backup();
    KeyDescription rotated = change(KeyAction.ROTATE, KEY);
    restore(old);
    change(KeyAction.ROTATE, KEY);

    journal(rotated);

    assertThat(ring.check().missing()).containsExactly(new MissingKey(KEY, List.of(2)));
  }

  @Test
  void anotherRingServesNothingAndIsNotChanged() throws Exception {
    Files.move(home.resolve("keys.sealed"), home.resolve("away"));
    ring.create(ids);
    byte[] foreign = backup();

    assertThat(ring.check().ringId()).isNotEqualTo(ringId);
    assertRefused(
        () -> wrap(KeyReference.DEFAULT), "does not hold the key ring of region region-a");
    assertRefused(() -> change(KeyAction.CREATE, LATER), "does not hold the key ring");
    assertThat(backup()).isEqualTo(foreign);
  }

  @Test
  void aRingServesNothingBeforeACoordinatorHasNamedIt() {
    RegionKeyRing early =
        new RegionKeyRing(
            KeyRingLocator.in(home),
            new KeyDirectiveTracker(REGION),
            clock,
            clock,
            new SecureRandom());

    assertRefused(
        new LocalKms(early, clock, new SecureRandom())::list, "does not hold the key ring");
  }

  @Test
  void aKeyThatWasDisabledAfterTheBackupStaysDisabled() throws Exception {
    byte[] old = backup();
    journal(change(KeyAction.DISABLE, KEY));

    restore(old);

    assertRefused(() -> wrap(KeyReference.of(KEY)), "is disabled");
  }

  @Test
  void aChangeThatTheJournalHasNotHeardOfIsNotUndone() throws Exception {
    journal(change(KeyAction.DISABLE, KEY));

    KeyDescription enabled = change(KeyAction.ENABLE, KEY);

    assertThat(key()).contains(enabled);
    assertThat(ring.check().newer()).contains(enabled);
  }

  @Test
  void aDeletionThatWasCancelledAfterTheBackupOnlyDisablesTheKey() throws Exception {
    journal(change(KeyAction.SCHEDULE_DELETION, KEY));
    byte[] old = backup();
    KeyDescription cancelled = change(KeyAction.CANCEL_DELETION, KEY);
    journal(cancelled);
    clock.advance(Duration.ofDays(30));

    restore(old);

    KeyDescription key = key().orElseThrow();
    assertThat(key.state()).isEqualTo(KeyState.DISABLED);
    assertThat(ring.check().newer()).contains(key);
  }

  @Test
  void aRingFromABackupLearnsFromTheJournalThatTheKeyWasDisabledBeforeItsDeletion()
      throws Exception {
    byte[] old = backup();
    journal(change(KeyAction.DISABLE, KEY));
    journal(change(KeyAction.SCHEDULE_DELETION, KEY));

    restore(old);

    assertThat(change(KeyAction.CANCEL_DELETION, KEY).state()).isEqualTo(KeyState.DISABLED);
  }

  @Test
  void aRingFromABackupLearnsFromTheJournalThatTheKeyWasEnabledBeforeItsDeletion()
      throws Exception {
    byte[] old = backup();
    journal(change(KeyAction.SCHEDULE_DELETION, KEY));

    restore(old);

    assertThat(change(KeyAction.CANCEL_DELETION, KEY).state()).isEqualTo(KeyState.ENABLED);
  }

  @Test
  void aCancelledDeletionEnablesAKeyOnlyIfRingAndJournalAgree() throws Exception {
    KeyDescription disabled = change(KeyAction.DISABLE, KEY);
    journal(
        disabled
            .with()
            .state(KeyState.PENDING_DELETION)
            .deletionAt(Optional.of(clock.instant().plus(Duration.ofDays(7))))
            .formerState(Optional.of(KeyState.ENABLED))
            .revision(disabled.revision() + 1)
            .build());

    assertThat(change(KeyAction.CANCEL_DELETION, KEY).state()).isEqualTo(KeyState.DISABLED);
  }

  @Test
  void aKeyWhoseFormerStateIsUnknownComesBackDisabled() throws Exception {
    journal(change(KeyAction.SCHEDULE_DELETION, KEY).withFormerState(Optional.empty()));

    assertThat(change(KeyAction.CANCEL_DELETION, KEY).state()).isEqualTo(KeyState.DISABLED);
  }

  @Test
  void aTaskCanAskToEnableAKeyThatWasDisabledBeforeItsDeletion() throws Exception {
    journal(change(KeyAction.DISABLE, KEY));
    journal(change(KeyAction.SCHEDULE_DELETION, KEY));
    TaskHeader head = new TaskHeader(new TaskId("t-enable"), 1, new CopyJobId("j-1"), REGION);

    KeyDescription key =
        kms.change(
            new TaskMessage.ChangeKey(
                head,
                KeyAction.CANCEL_DELETION,
                KEY,
                OWNER,
                "",
                Optional.empty(),
                Optional.empty(),
                true));

    assertThat(key.state()).isEqualTo(KeyState.ENABLED);
  }

  @Test
  void aDeletionThatOnlyAnOldJournalShowsDestroysNothing() throws Exception {
    journal(change(KeyAction.SCHEDULE_DELETION, KEY));
    change(KeyAction.CANCEL_DELETION, KEY);

    clock.advance(Duration.ofDays(30));

    assertThat(key()).isPresent();
  }

  @Test
  void aKeyIsDestroyedOnlyAfterItsWaitingPeriodAndWithThePermissionOfTheJournal() throws Exception {
    journal(change(KeyAction.SCHEDULE_DELETION, KEY));
    latest = clock.instant().plus(Duration.ofDays(7).minusSeconds(1));
    clock.advance(Duration.ofDays(1000));
    assertThat(key()).as("this machine's clock is ahead").isPresent();

    mayDestroy(false);
    latest = Instant.MAX;
    assertThat(key()).as("a restore is not confirmed").isPresent();

    mayDestroy(true);
    assertThat(key()).isEmpty();
    assertThat(ring.check().destroyed()).containsExactly(KEY);
    assertThat(ring.check().missing()).isEmpty();
    assertRefused(() -> change(KeyAction.CREATE, KEY), "was deleted");
  }

  @Test
  void noKeyGetsAVersionWhileTheStoreMayNeedANewerRing() throws Exception {
    journal(change(KeyAction.SET_ROTATION, KEY));
    storeNeeds();
    clock.advance(Duration.ofDays(8));

    assertRefused(() -> change(KeyAction.ROTATE, KEY), "may need a newer key ring");
    assertThat(wrap(KeyReference.of(KEY)).keyVersion()).isEqualTo(1);
  }

  @Test
  void aRingReportsTheKeysThatOnlyTheStoreKnows() throws Exception {
    KeyDescription later = change(KeyAction.CREATE, LATER);
    assertThat(ring.check().newer()).doesNotContain(later);

    storeNeeds(LATER);

    assertThat(ring.check().newer()).contains(later);
  }

  private void storeNeeds(KeyId... keys) {
    keyDirectives.apply(
        new KeyRingAccepted(
            REGION,
            Optional.of(ringId),
            Optional.empty(),
            false,
            true,
            false,
            List.of(keys),
            false));
  }

  @Test
  void aRingFromBeforeVaultIsRefusedAndEncryptsNothing() {
    keyDirectives.apply(
        new KeyRingAccepted(
            REGION, Optional.of(ringId), Optional.empty(), true, true, true, List.of(), true));

    assertThatThrownBy(ring::check).hasMessageContaining("keys.vault settings");
    assertThatThrownBy(() -> kms.generateDataKey(KeyReference.DEFAULT, OWNER, CONTEXT))
        .hasMessageContaining("keys.vault settings");
  }

  @Test
  void aRingThatIsFullOfDescriptionsStillDisablesKeys() throws KmsException {
    KeyRing.Entry large =
        new KeyRing.Entry(
            LocalKey.ofCustomer(
                LATER, OWNER, "x".repeat(KeyRing.MAX_DESCRIPTION_CHARACTERS), clock.instant()),
            List.of(ring.newMaterial()));
    assertThatThrownBy(() -> ring.change(old -> old.with(large))).hasMessageContaining("no room");

    new PersistentKeyRing(ring.locator(), new SecureRandom()).change(old -> old.with(large));
    assertThat(change(KeyAction.DISABLE, KEY).state()).isEqualTo(KeyState.DISABLED);
  }

  @Test
  void aRingThatIsFullOfDestroyedKeysRefusesOnlyNewKeys() throws KmsException {
    KeyRing full =
        new KeyRing(
            ringId,
            REGION,
            ring.current().keys(),
            Collections.nCopies(KeyRing.MAX_KEYS_EVER, new KeyId("key-gone")));
    KeyRing.Entry more =
        new KeyRing.Entry(
            LocalKey.ofCustomer(LATER, OWNER, "", clock.instant()), List.of(ring.newMaterial()));
    KeyRing.Entry old = full.require(KEY);

    assertThatThrownBy(() -> full.requireRoomFor(full.with(more))).hasMessageContaining("no room");
    full.requireRoomFor(full.with(new KeyRing.Entry(old.key().disabled(), old.material())));
    full.requireRoomFor(full.withDestroyed(KEY));
  }

  @Test
  void aRotationByAClockThatWasAheadDelaysNoFurtherOne() throws KmsException {
    Instant now = clock.instant();
    LocalKey misdated =
        LocalKey.ofCustomer(KEY, OWNER, "", now)
            .withRotationInterval(Optional.of(Duration.ofDays(7).toSeconds()), now)
            .rotated(now.plus(Duration.ofDays(400)));

    assertThat(misdated.isRotationDue(now)).isTrue();
    assertThat(misdated.rotated(now).isRotationDue(now)).isFalse();
  }

  @Test
  void aFullRingRefusesANewKeyAsAQuotaAndNotAsAnOutage() throws KmsException {
    KeyRing full =
        new KeyRing(
            ringId,
            REGION,
            Collections.nCopies(KeyRingFileCodec.MAX_KEYS, ring.current().require(KEY)),
            List.of());
    KeyRing larger =
        new KeyRing(
            ringId,
            REGION,
            Collections.nCopies(KeyRingFileCodec.MAX_KEYS + 1, ring.current().require(KEY)),
            List.of());

    assertThatThrownBy(() -> full.requireRoomFor(larger))
        .isInstanceOfSatisfying(
            KmsException.class, e -> assertThat(e.code()).isEqualTo(FailureCode.QUOTA_EXCEEDED));
  }
}
