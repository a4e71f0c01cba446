package io.sealift.agent.kms.local;

import io.sealift.agent.kms.ExternalMasterKey;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.store.ConditionalFileStorage.Content;
import io.sealift.model.KeyRingId;
import io.sealift.model.RegionId;
import io.sealift.operations.backup.BackupContents;
import io.sealift.operations.backup.PublicRecoveryKey;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.StrictJson;
import io.sealift.security.signature.Hashes;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A point-in-time copy of a key ring's encrypted file and passwords, for making or restoring a
 * backup. It exposes no decrypted key. Immutable.
 */
public final class KeyRingBackupCopy {
  private static final String RING = KeyRingStorage.RING;
  private static final String PASSWORD = "password";

  private final byte[] sealed;
  private final List<String> passwords;
  private final KeyRing ring;

  /**
   * The result of {@link #restoreTo}.
   *
   * @param changes one line for each change; empty if the ring needed nothing
   * @param problems one line for each thing that the backup could not bring back
   */
  public record RestoreResult(List<String> changes, List<String> problems) {
    public RestoreResult {
      changes = List.copyOf(changes);
      problems = List.copyOf(problems);
    }
  }

  KeyRingBackupCopy(byte[] sealed, List<String> passwords, KeyRing ring) {
    this.sealed = sealed;
    this.passwords = passwords;
    this.ring = ring;
  }

  private KeyRingBackupCopy(byte[] sealed, List<String> passwords, KeyRingLocator place)
      throws IOException {
    this.sealed = sealed;
    this.passwords = passwords;
    try {
      this.ring = format(place).open(sealed, passwords);
    } catch (IOException | GeneralSecurityException | KmsException e) {
      throw new IOException("cannot open the key ring: " + e.getMessage(), e);
    }
  }

  /**
   * Reads the key ring for a backup, without modifying it, so agents may keep running. Also finds a
   * local ring that has not been migrated to the bucket yet.
   *
   * @throws IOException if the ring does not open, or its location is unavailable
   */
  public static Optional<KeyRingBackupCopy> find(KeyRingLocator place) throws IOException {
    try {
      Optional<Content> file = place.files().read(RING);
      if (file.isEmpty()) {
        return place.isInBucket() ? find(place.local()) : Optional.empty();
      }
      byte[] sealed = file.get().bytes();
      List<String> passwords = passwordsFor(sealed, place);
      if (place.takesPassword(sealed) && passwords.isEmpty()) {
        throw new IOException(
            "cannot open the key ring in %s: %s".formatted(place, place.passwords().missing()));
      }
      return Optional.of(new KeyRingBackupCopy(sealed, passwords, place));
    } catch (KmsException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * Reads and decrypts the key ring at this location, which must exist.
   *
   * @throws IOException if there is no ring, or it does not open
   */
  public static KeyRingBackupCopy read(KeyRingLocator place) throws IOException {
    return find(place).orElseThrow(() -> new IOException("there is no key ring in " + place));
  }

  /**
   * Decrypts a key ring from the {@linkplain #files files} in a backup, with the location's
   * external master key if necessary.
   *
   * @throws IOException if the files are damaged, or the password or key does not open them
   */
  public static KeyRingBackupCopy of(Map<String, byte[]> files, KeyRingLocator place)
      throws IOException {
    return new KeyRingBackupCopy(
        files.getOrDefault(RING, new byte[0]).clone(),
        KeyRingPasswords.lines(files.getOrDefault(PASSWORD, new byte[0])),
        place);
  }

  /**
   * Returns the encrypted key ring file and its password file, by file name. Unless Vault protects
   * the ring, they reveal all keys of the region.
   */
  public Map<String, byte[]> files() {
    return passwords.isEmpty()
        ? Map.of(RING, sealed.clone())
        : Map.of(RING, sealed.clone(), PASSWORD, KeyRingPasswords.text(passwords));
  }

  /** Returns a short hash of the ring's encrypted file, to detect changes. */
  public String state() {
    return Hashes.shortName(sealed);
  }

  /**
   * Creates a backup of the key ring's {@linkplain #files files}, encrypted to the recovery key and
   * signed with the ring's backup signing key.
   */
  public byte[] sealTo(PublicRecoveryKey key, Instant now) throws IOException {
    var label = new SealedBackup.Label(Optional.of(region()), ringId().value(), state(), now);
    return SealedBackup.seal(
        label, key, ring.backupSigner(), StrictJson.bytes(new BackupContents(files())));
  }

  /**
   * Marks this backup's key versions as restored, so that agents rotate those keys and encrypt new
   * data with fresh versions.
   */
  public void retireVersions(KeyRingLocator place) throws IOException {
    try {
      RestoredKeyVersions.note(place.files(), ring);
    } catch (KmsException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  KeyRing ring() {
    return ring;
  }

  public KeyRingId ringId() {
    return ring.ringId();
  }

  public RegionId region() {
    return ring.region();
  }

  public List<KeyDescription> keys() {
    return ring.keys().stream().map(entry -> entry.key().describe(ring.region())).toList();
  }

  /**
   * Merges this backup into the key ring at {@code place}: adds the keys and versions that are
   * missing there, and removes none. If no password decrypts the existing ring, its file is set
   * aside under another name. Safe to call while agents are running.
   *
   * @throws IOException if the location is unavailable, or Vault does not open the ring there and
   *     the backup was made without Vault
   */
  public RestoreResult restoreTo(KeyRingLocator place, Instant now) throws IOException {
    try {
      return restore(place, now);
    } catch (KmsException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private RestoreResult restore(KeyRingLocator place, Instant now)
      throws IOException, KmsException {
    KeyRingStorage files = place.files();
    Optional<Content> file = files.read(RING);
    byte[] present = file.map(Content::bytes).orElse(new byte[0]);
    List<String> own =
        file.isEmpty() && place.outer().isPresent() ? List.of() : passwordsFor(present, place);
    List<String> all =
        Stream.concat(own.stream(), passwords.stream())
            .filter(KeyRingBackupCopy::isPassword)
            .distinct()
            .toList();
    List<String> changes = new ArrayList<>();
    boolean usesFile = place.passwords().areInFile();
    Optional<KeyRing> found = open(present, own, place);
    if (found.isEmpty() && !place.isInBucket()) {
      found = open(present, all, place);
      if (usesFile) {
        place.passwords().write(all);
        if (found.isPresent()) {
          changes.add("restored its password");
        }
      } else if (found.isPresent()) {
        files.write(RING, file, format(place).seal(found.get(), place.passwords()));
        changes.add("sealed it under its new password");
      }
    }
    if (found.isEmpty()) {
      if (ExternalMasterKey.hasSealed(present) && !ExternalMasterKey.hasSealed(sealed)) {
        // Keep the existing ring: it may be intact, and the configured Vault key may be wrong.
        throw new IOException(
            "Vault does not open the key ring in %s: check keys.vault.key; if the ring is damaged, move it away"
                .formatted(place));
      }
      byte[] restored = usesFile ? sealed : format(place).seal(ring, place.passwords());
      if (file.isPresent()) {
        String aside = RING + ".unreadable-" + now.getEpochSecond();
        files.write(aside, Optional.empty(), present);
        changes.add(
            "no password opens the ring that was there; it is now %s/%s".formatted(place, aside));
      }
      files.write(RING, file, restored);
      changes.add("restored");
      return new RestoreResult(changes, List.of());
    }
    KeyRingMerge merge = new KeyRingMerge(found.get(), ring);
    if (!merge.added().isEmpty()) {
      new PersistentKeyRing(place, new SecureRandom())
          .change(newest -> new KeyRingMerge(newest, ring).result());
      changes.add("brought back " + String.join(", ", merge.added()));
    }
    return new RestoreResult(changes, merge.problems());
  }

  private static List<String> passwordsFor(byte[] sealed, KeyRingLocator place)
      throws IOException, KmsException {
    return place.takesPassword(sealed) ? place.passwords().found() : List.of();
  }

  private static KeyRingFileCodec format(KeyRingLocator place) {
    return new KeyRingFileCodec(place.outer(), new SecureRandom());
  }

  private static Optional<KeyRing> open(byte[] sealed, List<String> passwords, KeyRingLocator place)
      throws IOException, KmsException {
    try {
      return Optional.of(format(place).open(sealed, passwords));
    } catch (GeneralSecurityException e) {
      return Optional.empty();
    }
  }

  /**
   * Whether the line can be a password. A damaged password file has lines with control characters,
   * or with bytes that are no text.
   */
  private static boolean isPassword(String line) {
    return line.chars().noneMatch(c -> Character.isISOControl(c) || c == 0xFFFD);
  }
}
