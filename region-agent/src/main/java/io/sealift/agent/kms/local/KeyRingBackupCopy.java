package io.sealift.agent.kms.local;

import io.sealift.agent.kms.ExternalMasterKey;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.store.ConditionalFileStorage.Content;
import io.sealift.model.KeyRingId;
import io.sealift.model.RegionId;
import io.sealift.model.digest.Hashes;
import io.sealift.operations.backup.BackupContents;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.recovery.PublicRecoveryKey;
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
  private static final String RING_FILE = KeyRingStorage.RING_FILE;
  private static final String PASSWORD_FILE = "password";

  private final byte[] sealedRing;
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

  KeyRingBackupCopy(byte[] sealedRing, List<String> passwords, KeyRing ring) {
    this.sealedRing = sealedRing;
    this.passwords = passwords;
    this.ring = ring;
  }

  private KeyRingBackupCopy(byte[] sealedRing, List<String> passwords, KeyRingLocator locator)
      throws IOException {
    this.sealedRing = sealedRing;
    this.passwords = passwords;
    try {
      this.ring = codec(locator).open(sealedRing, passwords);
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
  public static Optional<KeyRingBackupCopy> find(KeyRingLocator locator) throws IOException {
    try {
      Optional<Content> file = locator.storage().read(RING_FILE);
      if (file.isEmpty()) {
        return locator.isInBucket() ? find(locator.local()) : Optional.empty();
      }
      byte[] sealedRing = file.get().bytes();
      List<String> passwords = passwordsFor(sealedRing, locator);
      if (locator.allowsPassword(sealedRing) && passwords.isEmpty()) {
        throw new IOException(
            "cannot open the key ring in %s: %s"
                .formatted(locator, locator.passwords().missingFileMessage()));
      }
      return Optional.of(new KeyRingBackupCopy(sealedRing, passwords, locator));
    } catch (KmsException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * Reads and decrypts the key ring at this location, which must exist.
   *
   * @throws IOException if there is no ring, or it does not open
   */
  public static KeyRingBackupCopy read(KeyRingLocator locator) throws IOException {
    return find(locator).orElseThrow(() -> new IOException("there is no key ring in " + locator));
  }

  /**
   * Decrypts a key ring from the {@linkplain #files files} in a backup, with the location's
   * external master key if necessary.
   *
   * @throws IOException if the files are damaged, or the password or key does not open them
   */
  public static KeyRingBackupCopy of(Map<String, byte[]> files, KeyRingLocator locator)
      throws IOException {
    return new KeyRingBackupCopy(
        files.getOrDefault(RING_FILE, new byte[0]).clone(),
        KeyRingPasswords.parseLines(files.getOrDefault(PASSWORD_FILE, new byte[0])),
        locator);
  }

  /**
   * Returns the encrypted key ring file and its password file, by file name. Unless Vault protects
   * the ring, they reveal all keys of the region.
   */
  public Map<String, byte[]> files() {
    return passwords.isEmpty()
        ? Map.of(RING_FILE, sealedRing.clone())
        : Map.of(
            RING_FILE, sealedRing.clone(), PASSWORD_FILE, KeyRingPasswords.encodeLines(passwords));
  }

  /** Returns a short hash of the ring's encrypted file, to detect changes. */
  public String fileHash() {
    return Hashes.shortSha256Hex(sealedRing);
  }

  /**
   * Creates a backup of the key ring's {@linkplain #files files}, encrypted to the recovery key and
   * signed with the ring's backup signing key.
   */
  public byte[] sealTo(PublicRecoveryKey key, Instant now) throws IOException {
    var label = new SealedBackup.Label(Optional.of(region()), ringId().value(), fileHash(), now);
    return SealedBackup.seal(
        label, key, ring.backupSigner(), StrictJson.bytes(new BackupContents(files())));
  }

  /**
   * Marks this backup's key versions as restored, so that agents rotate those keys and encrypt new
   * data with fresh versions.
   */
  public void retireVersions(KeyRingLocator locator) throws IOException {
    try {
      RestoredKeyVersions.write(locator.storage(), ring);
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
   * Merges this backup into the key ring at {@code locator}: adds the keys and versions that are
   * missing there, and removes none. If no password decrypts the existing ring, its file is set
   * aside under another name. Safe to call while agents are running.
   *
   * @throws IOException if the location is unavailable, or Vault does not open the ring there and
   *     the backup was made without Vault
   */
  public RestoreResult restoreTo(KeyRingLocator locator, Instant now) throws IOException {
    try {
      return restore(locator, now);
    } catch (KmsException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private RestoreResult restore(KeyRingLocator locator, Instant now)
      throws IOException, KmsException {
    KeyRingStorage storage = locator.storage();
    Optional<Content> file = storage.read(RING_FILE);
    byte[] existingBytes = file.map(Content::bytes).orElse(new byte[0]);
    List<String> localPasswords =
        file.isEmpty() && locator.masterKey().isPresent()
            ? List.of()
            : passwordsFor(existingBytes, locator);
    List<String> allPasswords =
        Stream.concat(localPasswords.stream(), passwords.stream())
            .filter(KeyRingBackupCopy::isPassword)
            .distinct()
            .toList();
    List<String> changes = new ArrayList<>();
    boolean usesPasswordFile = locator.passwords().areInFile();
    Optional<KeyRing> existingRing = tryOpen(existingBytes, localPasswords, locator);
    if (existingRing.isEmpty() && !locator.isInBucket()) {
      existingRing = tryOpen(existingBytes, allPasswords, locator);
      if (usesPasswordFile) {
        locator.passwords().write(allPasswords);
        if (existingRing.isPresent()) {
          changes.add("restored its password");
        }
      } else if (existingRing.isPresent()) {
        storage.write(
            RING_FILE, file, codec(locator).seal(existingRing.get(), locator.passwords()));
        changes.add("sealed it under its new password");
      }
    }
    if (existingRing.isEmpty()) {
      if (ExternalMasterKey.isCiphertext(existingBytes)
          && !ExternalMasterKey.isCiphertext(sealedRing)) {
        // Keep the existing ring: it may be intact, and the configured Vault key may be wrong.
        throw new IOException(
            "Vault does not open the key ring in %s: check keys.vault.key; if the ring is damaged, move it away"
                .formatted(locator));
      }
      byte[] restored =
          usesPasswordFile ? sealedRing : codec(locator).seal(ring, locator.passwords());
      if (file.isPresent()) {
        String unreadableName = RING_FILE + ".unreadable-" + now.getEpochSecond();
        storage.write(unreadableName, Optional.empty(), existingBytes);
        changes.add(
            "no password opens the ring that was there; it is now %s/%s"
                .formatted(locator, unreadableName));
      }
      storage.write(RING_FILE, file, restored);
      changes.add("restored");
      return new RestoreResult(changes, List.of());
    }
    KeyRingMerge merge = new KeyRingMerge(existingRing.get(), ring);
    if (!merge.added().isEmpty()) {
      new PersistentKeyRing(locator, new SecureRandom())
          .change(currentRing -> new KeyRingMerge(currentRing, ring).result());
      changes.add("brought back " + String.join(", ", merge.added()));
    }
    return new RestoreResult(changes, merge.problems());
  }

  private static List<String> passwordsFor(byte[] sealedRing, KeyRingLocator locator)
      throws IOException, KmsException {
    return locator.allowsPassword(sealedRing) ? locator.passwords().readLeniently() : List.of();
  }

  private static KeyRingFileCodec codec(KeyRingLocator locator) {
    return new KeyRingFileCodec(locator.masterKey(), new SecureRandom());
  }

  private static Optional<KeyRing> tryOpen(
      byte[] sealedRing, List<String> passwords, KeyRingLocator locator)
      throws IOException, KmsException {
    try {
      return Optional.of(codec(locator).open(sealedRing, passwords));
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
