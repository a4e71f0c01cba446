package io.sealift.agent.kms.local;

import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.kms.Kms;
import io.sealift.agent.kms.KmsException;
import io.sealift.model.FailureCode;
import io.sealift.model.IdSource;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.KeyRingId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.KeyRingDifferences;
import io.sealift.security.recovery.BackupSigner;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A region's key ring, kept in sync with the journal. This class rejects a ring with the wrong id,
 * reapplies changes that a restored ring has missed, and rotates and destroys keys. It adds no keys
 * or key versions to an outdated ring.
 *
 * <p>Safe for use by many threads and processes.
 */
public final class RegionKeyRing {
  private final KeyRingLocator locator;
  private final PersistentKeyRing persistentRing;
  private final KeyDirectiveTracker keyDirectives;
  private final InstantSource clock;
  private final InstantSource lowerBoundClock;
  private final SecureRandom random;

  // Deriving a public key is slow, and the monitor asks every two seconds. A ring has one signer.
  private final Map<BackupSigner, String> signerPublicKeys = new ConcurrentHashMap<>();
  private volatile @Nullable ExpectedKeyRing lastExpected;
  private volatile boolean isUnwritable;
  private volatile RestoredKeyVersions restoredVersions = new RestoredKeyVersions(Map.of());

  /**
   * Creates the object without reading or creating the ring's file.
   *
   * @param lowerBoundClock a clock that never runs ahead, used to decide when a key is due for
   *     destruction. Destroying a key makes its data permanently unreadable
   */
  public RegionKeyRing(
      KeyRingLocator locator,
      KeyDirectiveTracker keyDirectives,
      InstantSource clock,
      InstantSource lowerBoundClock,
      SecureRandom random) {
    this.locator = locator;
    this.persistentRing = new PersistentKeyRing(locator, random);
    this.keyDirectives = keyDirectives;
    this.clock = clock;
    this.lowerBoundClock = lowerBoundClock;
    this.random = random;
  }

  public KeyRingLocator locator() {
    return locator;
  }

  /**
   * Returns a key service for this ring, which also encrypts with the Vault key if the region has
   * one.
   */
  public Kms keyService() {
    return locator.protect(new LocalKms(this, clock, random));
  }

  /**
   * Whether the key ring's file exists.
   *
   * @throws KmsException with {@code KEY_SERVICE_UNAVAILABLE} if its location cannot be read
   */
  public boolean exists() throws KmsException {
    return persistentRing.exists();
  }

  /**
   * Moves the region's ring from the directory into the bucket, if the region has Vault and a
   * bucket with conditional writes.
   *
   * @throws KmsException with {@code KEY_SERVICE_UNAVAILABLE} if both hold conflicting rings, or in
   *     an outage
   */
  public void migrateToBucket() throws KmsException {
    persistentRing.migrateToBucket(region(), keyDirectives.ring().ringId());
  }

  /**
   * Returns why the external master key (Vault) cannot decrypt the key ring. Empty if it can, or if
   * the region has none. A working key is tested at most once a minute.
   */
  public Optional<String> masterKeyProblem() {
    return persistentRing.masterKeyProblem();
  }

  /**
   * Creates the key ring if it does not exist, with a new id and the region's default key and
   * service key.
   *
   * @throws KmsException with {@code KEY_SERVICE_UNAVAILABLE} if the ring cannot be written
   */
  public void create(IdSource ids) throws KmsException {
    List<KeyRing.Entry> builtInKeys =
        Stream.of(KeyReference.DEFAULT, KeyReference.SERVICE)
            .map(alias ->
                LocalKey.ofRegion(new KeyId(KeyId.PREFIX + ids.next()), alias, clock.instant()))
            .map(key -> new KeyRing.Entry(key, List.of(newMaterial())))
            .toList();
    persistentRing.create(
        new KeyRing(
            new KeyRingId(KeyRingId.PREFIX + ids.next()), region(), builtInKeys, List.of()));
  }

  /**
   * Applies the key state changes, rotations and deletions that are due, and compares the ring with
   * the journal. A ring other than the region's accepted one is left unchanged.
   *
   * @throws KmsException with a one-line message, if there is no ring, it belongs to another
   *     region, or no password opens it
   */
  public KeyRingDifferences check() throws KmsException {
    ExpectedKeyRing expected = keyDirectives.expected();
    KeyRing ring = requireValidForRegion(readFor(expected));
    restoredVersions = RestoredKeyVersions.read(locator.storage());
    isUnwritable = false;
    return expected.differences(
        expected.accepts(ring) ? applyDueChangesIfWritable(expected, ring) : ring);
  }

  /**
   * Returns the public key that checks the ring's backups.
   *
   * @throws KmsException if there is no ring, or no password opens it
   */
  public String backupSigner() throws KmsException {
    return signerPublicKeys.computeIfAbsent(
        persistentRing.readCached().backupSigner(), BackupSigner::publicKey);
  }

  /**
   * Returns a copy of the key ring to back up. Empty if the ring is not the one that the journal
   * names, or lacks known key versions. A backup of such a ring could displace an earlier backup
   * that still has those keys.
   *
   * @throws KmsException if there is no ring, or no password opens it
   */
  public Optional<KeyRingBackupCopy> copy() throws KmsException {
    ExpectedKeyRing expected = keyDirectives.expected();
    KeyRingBackupCopy copy = persistentRing.copy();
    boolean isCurrent =
        expected.accepts(copy.ring())
            && expected.missingKeys(copy.ring()).isEmpty()
            && expected.accepted().needed().isEmpty();
    return isCurrent ? Optional.of(copy) : Optional.empty();
  }

  /**
   * Lets the machine bind the password file to its TPM, if another machine has this password.
   *
   * @param keptElsewhere the {@linkplain KeyRingBackupCopy#fileHash hash} of a ring whose backup is
   *     on another machine
   * @return whether the binding still waits for such a backup
   */
  public boolean allowTpmBinding(Optional<String> keptElsewhere) throws IOException, KmsException {
    KeyRingPasswords passwords = locator().passwords();
    // Identify the file before reading it, so that a newer password cannot take its place.
    Optional<String> file =
        passwords.areInFile() ? passwords.tpm().waitingFile() : Optional.empty();
    if (file.isEmpty()) {
      return false;
    }
    if (!keptElsewhere.equals(Optional.of(persistentRing.copy().fileHash()))
        || persistentRing.needsReseal()) {
      return true;
    }
    passwords.tpm().allow(file.get());
    return false;
  }

  /**
   * Returns the key ring for encrypting new data. Fails unless all key rotations and deletions that
   * are due have been saved durably.
   */
  KeyRing forSealing() throws KmsException {
    KeyRing ring = persistDueChanges(keyDirectives.expected(), persistentRing.read());
    persistentRing.requireDurable();
    return ring;
  }

  /**
   * Reads the region's key ring, and applies the key rotations and deletions that are due, unless
   * the ring cannot be written.
   */
  KeyRing current() throws KmsException {
    ExpectedKeyRing expected = keyDirectives.expected();
    return applyDueChangesIfWritable(expected, persistentRing.read());
  }

  /**
   * Returns the region's key ring, possibly from a cache, for frequent calls. It may lack changes
   * that the journal does not know yet.
   */
  KeyRing readCached() throws KmsException {
    ExpectedKeyRing expected = keyDirectives.expected();
    return applyDueChangesIfWritable(expected, readFor(expected));
  }

  /**
   * Returns the key ring, reloading it if the journal's key directives have changed. A ring cached
   * before that change would wrongly appear outdated.
   */
  private KeyRing readFor(ExpectedKeyRing expected) throws KmsException {
    KeyRing ring =
        Objects.equals(expected, lastExpected)
            ? persistentRing.readCached()
            : persistentRing.read();
    lastExpected = expected;
    return ring;
  }

  /**
   * Returns the key ring with all due changes applied. If the ring cannot be written, only the
   * journal's key states are applied, in memory. Rotating and destroying keys is postponed to the
   * next {@link #check}.
   */
  private KeyRing applyDueChangesIfWritable(ExpectedKeyRing expected, KeyRing ring)
      throws KmsException {
    if (!isUnwritable || !expected.accepts(requireValidForRegion(ring))) {
      try {
        return persistDueChanges(expected, ring);
      } catch (KmsException e) {
        if (!e.isUnwritable()) {
          throw e;
        }
        isUnwritable = true;
      }
    }
    return expected.withStates(ring);
  }

  private KeyRing persistDueChanges(ExpectedKeyRing expected, KeyRing ring) throws KmsException {
    return withDueChanges(expected, ring).equals(ring) && !persistentRing.needsReseal()
        ? ring
        : change(unchanged -> unchanged);
  }

  /**
   * Changes the newest ring. On return, the change is durable and all agents of the region see it.
   */
  KeyRing change(PersistentKeyRing.Change change) throws KmsException {
    ExpectedKeyRing expected = keyDirectives.expected();
    return persistentRing.change(currentRing -> {
      KeyRing before = withDueChanges(expected, currentRing);
      KeyRing after = change.apply(before);
      before.requireRoomFor(after);
      if (countVersions(after) > countVersions(before) && !expected.missingKeys(before).isEmpty()) {
        throw outdatedException();
      }
      boolean rotated =
          countVersions(after) > countVersions(before)
              && after.keys().size() == before.keys().size();
      if (rotated && !expected.accepted().mayRotate()) {
        // Fail with a retryable code, because the task may have arrived before the directive
        // that allows key rotation.
        throw new KmsException(
            FailureCode.KEY_SERVICE_UNAVAILABLE,
            "the store of region %s may need a newer key ring".formatted(region()));
      }
      return after;
    });
  }

  /**
   * Throws if the ring lacks any version of this key. Such a key must not encrypt new data, because
   * the missing version may be the newest.
   */
  void requireAllVersions(KeyId keyId) throws KmsException {
    ExpectedKeyRing expected = keyDirectives.expected();
    if (expected.missingKeys(readFor(expected)).stream()
        .anyMatch(key -> key.keyId().equals(keyId))) {
      throw outdatedException();
    }
  }

  private KmsException outdatedException() {
    return new KmsException(
        FailureCode.KEY_NOT_FOUND,
        "the key ring of region %s is outdated: put the newest one back".formatted(region()));
  }

  private static long countVersions(KeyRing ring) {
    return ring.keys().stream().mapToLong(entry -> entry.key().version()).sum();
  }

  private KeyRing withDueChanges(ExpectedKeyRing expected, KeyRing storedRing) throws KmsException {
    if (!expected.accepts(requireValidForRegion(storedRing))) {
      throw new KmsException(
          FailureCode.KEY_SERVICE_UNAVAILABLE,
          "%s does not hold the key ring of region %s".formatted(locator, region()));
    }
    KeyRing ring =
        expected.withoutExpired(expected.withStates(storedRing), lowerBoundClock.instant());
    if (!expected.missingKeys(ring).isEmpty() || !expected.accepted().mayRotate()) {
      return ring;
    }
    Instant now = clock.instant();
    ring = expected.withSuccessors(ring, now, this::newMaterial);
    for (KeyRing.Entry entry : ring.keys()) {
      if (entry.key().isRotationDue(now) || restoredVersions.needsNewVersion(entry.key())) {
        ring = ring.with(entry.withKey(entry.key().rotated(now), newMaterial()));
      }
    }
    return ring;
  }

  private KeyRing requireValidForRegion(KeyRing ring) throws KmsException {
    // Refuse to work without Vault if the region's images need it. This happens after restoring a
    // backup that was made before Vault was configured.
    if (keyDirectives.ring().needsVault() && locator.masterKey().isEmpty()) {
      throw new KmsException(
          FailureCode.KEY_SERVICE_UNAVAILABLE,
          "region %s has images under Vault: add its keys.vault settings".formatted(region()));
    }
    if (!ring.region().equals(region())) {
      throw new KmsException(
          FailureCode.KEY_SERVICE_UNAVAILABLE,
          "cannot open key ring %s: it belongs to region %s, not %s"
              .formatted(locator, ring.region(), region()));
    }
    return ring;
  }

  RegionId region() {
    return keyDirectives.region();
  }

  byte[] newMaterial() {
    byte[] material = new byte[DataKey.LENGTH];
    random.nextBytes(material);
    return material;
  }
}
