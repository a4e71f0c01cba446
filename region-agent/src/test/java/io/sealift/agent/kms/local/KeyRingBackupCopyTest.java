package io.sealift.agent.kms.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.kms.KmsException;
import io.sealift.model.AccountId;
import io.sealift.model.KeyId;
import io.sealift.model.KeyRingId;
import io.sealift.model.RegionId;
import io.sealift.model.TaskId;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyState;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A restore of a key ring onto what the directory holds. */
@Tag("gate")
class KeyRingBackupCopyTest {
  private static final RegionId REGION = new RegionId("north");
  private static final KeyId KEY = new KeyId("key-a");
  private static final KeyId LATER = new KeyId("key-b");
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

  @TempDir private Path home;
  private final SecureRandom random = new SecureRandom();
  private PersistentKeyRing directory;

  @BeforeEach
  void aRingWithOneKey() throws KmsException {
    directory = new PersistentKeyRing(place(), random);
    directory.create(new KeyRing(new KeyRingId("kr-1"), REGION, List.of(entry(KEY)), List.of()));
  }

  private byte[] material() {
    byte[] bytes = new byte[32];
    random.nextBytes(bytes);
    return bytes;
  }

  private KeyRing.Entry entry(KeyId id) {
    return new KeyRing.Entry(
        LocalKey.ofCustomer(id, new AccountId("acme"), "", NOW), List.of(material()));
  }

  private void rotate() throws KmsException {
    directory.change(ring ->
        ring.with(ring.require(KEY).withKey(ring.require(KEY).key().rotated(NOW), material())));
  }

  private void putBack(KeyRingBackupCopy copy) throws IOException {
    for (Map.Entry<String, byte[]> file : copy.files().entrySet()) {
      AtomicFile.writePrivate(home.resolve(file.getKey()), file.getValue());
    }
    directory = new PersistentKeyRing(place(), random);
  }

  private byte[] file() throws IOException {
    return Files.readAllBytes(home.resolve("keys.sealed"));
  }

  @Test
  void aNewerRingIsNotTouchedAndADestroyedKeyStaysDestroyed() throws Exception {
    KeyRingBackupCopy backup = KeyRingBackupCopy.read(place());
    directory.change(ring -> ring.with(entry(LATER)).withDestroyed(KEY));
    byte[] newer = file();

    assertThat(backup.restoreTo(place(), NOW))
        .isEqualTo(new KeyRingBackupCopy.RestoreResult(List.of(), List.of()));
    assertThat(file()).isEqualTo(newer);
  }

  @Test
  void anOlderRingGetsTheMissingKeysAndVersionsAndKeepsItsOwnChanges() throws Exception {
    KeyRingBackupCopy older = KeyRingBackupCopy.read(place());
    rotate();
    KeyRing newest = directory.change(ring -> ring.with(entry(LATER)));
    KeyRingBackupCopy backup = KeyRingBackupCopy.read(place());
    putBack(older);
    directory.change(ring ->
        ring.with(
            new KeyRing.Entry(
                ring.require(KEY).key().disabled().changedBy(new TaskId("t-1")),
                ring.require(KEY).material())));

    assertThat(backup.restoreTo(place(), NOW).changes())
        .containsExactly("brought back version 2 of key key-a, key key-b");

    KeyRing restored = new PersistentKeyRing(place(), random).read();
    assertThat(restored.keys())
        .extracting(KeyRing.Entry::material)
        .usingRecursiveComparison()
        .isEqualTo(newest.keys().stream().map(KeyRing.Entry::material).toList());
    assertThat(restored.require(KEY).key().state()).isEqualTo(KeyState.DISABLED);
    assertThat(backup.restoreTo(place(), NOW).changes()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMergedKeyIsEnabledByACancelledDeletionOnlyIfTheBackupHasNotDisabledIt(
      boolean disabledInBackup) throws Exception {
    KeyRingBackupCopy older = KeyRingBackupCopy.read(place());
    rotate();
    if (disabledInBackup) {
      directory.change(ring ->
          ring.with(
              new KeyRing.Entry(
                  ring.require(KEY).key().disabled().changedBy(new TaskId("t-1")),
                  ring.require(KEY).material())));
    }
    KeyRingBackupCopy backup = KeyRingBackupCopy.read(place());
    putBack(older);
    directory.change(ring ->
        ring.with(
            new KeyRing.Entry(
                ring.require(KEY).key().pendingDeletion(NOW).changedBy(new TaskId("t-2")),
                ring.require(KEY).material())));

    backup.restoreTo(place(), NOW);

    assertThat(
            new PersistentKeyRing(place(), random)
                .read()
                .require(KEY)
                .key()
                .notPendingDeletion(false)
                .state())
        .isEqualTo(disabledInBackup ? KeyState.DISABLED : KeyState.ENABLED);
  }

  /** Rotates the key, and returns the check that a ring has each new version and opens its data. */
  private ThrowingConsumer<KeyRing> history(int rotations, Instant time) throws KmsException {
    Map<Integer, String> blobs = new HashMap<>();
    byte[] secret = material();
    byte[] context = {1};
    for (int i = 0; i < rotations; i++) {
      KeyRing.Entry entry =
          directory
              .change(ring ->
                  ring.with(
                      ring.require(KEY).withKey(ring.require(KEY).key().rotated(time), material())))
              .require(KEY);
      int version = entry.currentVersion();
      blobs.put(version, entry.cipher(version).seal(secret, context, random));
    }
    KeyDescription inJournal = directory.read().require(KEY).key().describe(REGION);
    return ring -> {
      assertThat(ring.missingVersions(inJournal)).isEmpty();
      for (var blob : blobs.entrySet()) {
        assertThat(ring.require(KEY).open(blob.getKey(), blob.getValue(), context))
            .contains(secret);
        assertThat(ring.require(KEY).open(blob.getKey(), blob.getValue(), new byte[] {2}))
            .isEmpty();
      }
    };
  }

  @ParameterizedTest
  @CsvSource({"1,1,60", "1,1,0", "3,1,60", "1,3,60"})
  void twoHistoriesThatRotatedTheSameKeyAreMergedAndTheDataOfBothOpens(
      int saved, int local, int secondsLater) throws Exception {
    KeyRingBackupCopy older = KeyRingBackupCopy.read(place());
    ThrowingConsumer<KeyRing> first = history(saved, NOW);
    KeyRingBackupCopy backup = KeyRingBackupCopy.read(place());
    putBack(older);
    ThrowingConsumer<KeyRing> second = history(local, NOW.plusSeconds(secondsLater));

    assertThat(backup.restoreTo(place(), NOW).problems()).isEmpty();

    assertThat(KeyRingBackupCopy.read(place()).ring()).satisfies(first, second);
    assertThat(backup.restoreTo(place(), NOW).changes()).isEmpty();

    // The backup of a merged ring carries both histories into a third one.
    rotate();
    KeyRingBackupCopy merged = KeyRingBackupCopy.read(place());
    putBack(older);
    ThrowingConsumer<KeyRing> third = history(2, NOW.plusSeconds(120));
    merged.restoreTo(place(), NOW);
    assertThat(KeyRingBackupCopy.read(place()).ring()).satisfies(first, second, third);
  }

  @Test
  void aMergedRingWithOneHistoryHasNoFieldThatEarlierReleasesRefuse() throws Exception {
    KeyRingBackupCopy older = KeyRingBackupCopy.read(place());
    rotate();
    KeyRingBackupCopy backup = KeyRingBackupCopy.read(place());
    putBack(older);

    backup.restoreTo(place(), NOW);

    assertThat(StrictJson.text(KeyRingBackupCopy.read(place()).ring())).doesNotContain("forks");
  }

  @Test
  void aLostPasswordComesBackForTheNewerRing() throws Exception {
    KeyRingBackupCopy backup = KeyRingBackupCopy.read(place());
    rotate();
    Files.delete(home.resolve("password"));

    assertThat(backup.restoreTo(place(), NOW).changes()).containsExactly("restored its password");
    assertThat(KeyRingBackupCopy.read(place()).keys())
        .extracting(KeyDescription::version)
        .containsExactly(2);
  }

  @Test
  void aRingThatDoesNotOpenIsKeptBesideTheRestoredOne() throws Exception {
    KeyRingBackupCopy backup = KeyRingBackupCopy.read(place());
    Files.writeString(home.resolve("keys.sealed"), "damaged");

    assertThat(backup.restoreTo(place(), NOW).changes()).endsWith("restored");
    assertThat(home.resolve("keys.sealed.unreadable-" + NOW.getEpochSecond()))
        .hasContent("damaged");
    assertThat(KeyRingBackupCopy.read(place()).keys()).isEqualTo(backup.keys());
  }

  @Test
  void aNewVersionOrKeyIsUnsavedUntilTheNextBackup() throws Exception {
    String saved = KeyRingBackupCopy.read(place()).fileHash();
    assertThat(KeyRingBackupCopy.read(place()).fileHash()).isEqualTo(saved);

    rotate();
    String rotated = KeyRingBackupCopy.read(place()).fileHash();
    directory.change(newest -> newest.with(entry(LATER)));

    assertThat(List.of(saved, rotated, KeyRingBackupCopy.read(place()).fileHash()))
        .doesNotHaveDuplicates();
  }

  private KeyRingLocator place() {
    return KeyRingLocator.in(home);
  }
}
