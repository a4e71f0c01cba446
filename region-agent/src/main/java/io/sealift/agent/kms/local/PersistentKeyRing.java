package io.sealift.agent.kms.local;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.sealift.agent.kms.ExternalMasterKey;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.store.ConditionalFileStorage.Content;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyRingId;
import io.sealift.model.RegionId;
import io.sealift.model.WriteFailureCause;
import io.sealift.protocol.message.WriteProblem;
import io.sealift.runtime.file.WriteProbe;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and changes the key ring with optimistic concurrency control: each change starts from the
 * newest ring, and is retried if another agent has written first. A ring under an old password is
 * sealed again.
 *
 * <p>Safe for use by many threads: this object guards everything that changes.
 */
final class PersistentKeyRing {
  private static final Logger LOGGER = LoggerFactory.getLogger(PersistentKeyRing.class);
  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(20);

  /** Computes the changed key ring. It is called again if another agent has written first. */
  @FunctionalInterface
  interface Change {
    KeyRing apply(KeyRing current) throws KmsException;
  }

  private record DecryptedKeyRing(
      Content file, List<String> passwords, KeyRing ring, boolean needsReseal) {}

  private final KeyRingLocator locator;
  private final KeyRingFileCodec codec;
  private final SecureRandom random;

  @GuardedBy("this")
  private @Nullable DecryptedKeyRing cached;

  /** Creates the object without reading or creating the ring's file. */
  PersistentKeyRing(KeyRingLocator locator, SecureRandom random) {
    this.locator = locator;
    this.codec = new KeyRingFileCodec(locator.masterKey(), random);
    this.random = random;
  }

  boolean exists() throws KmsException {
    try {
      return locator.storage().readCached(KeyRingStorage.RING_FILE).isPresent()
          || locator.storage().read(KeyRingStorage.RING_FILE).isPresent();
    } catch (IOException e) {
      throw unavailable(e);
    }
  }

  /**
   * Creates the key ring with {@code initialRing} as its content, and the ring's password, unless
   * they already exist.
   */
  synchronized void create(KeyRing initialRing) throws KmsException {
    try {
      if (!exists()) {
        locator.passwords().create(random).ifPresent(codec::prepareFor);
        locator
            .storage()
            .replace(
                KeyRingStorage.RING_FILE,
                Optional.empty(),
                codec.seal(initialRing, locator.passwords()));
      }
    } catch (IOException e) {
      throw unavailable(e);
    }
  }

  /** Returns the ring that is in the file now. Writes nothing. */
  synchronized KeyRing read() throws KmsException {
    try {
      return open(locator.storage().read(KeyRingStorage.RING_FILE)).ring();
    } catch (IOException e) {
      throw unavailable(e);
    }
  }

  /**
   * Returns the key ring, possibly from a cache that is up to 30 seconds old. For frequent calls.
   */
  synchronized KeyRing readCached() throws KmsException {
    try {
      return open(locator.storage().readCached(KeyRingStorage.RING_FILE)).ring();
    } catch (IOException e) {
      throw unavailable(e);
    }
  }

  /**
   * Returns the key ring with its encrypted file and its passwords, for a backup. The result may be
   * up to 30 seconds old.
   */
  synchronized KeyRingBackupCopy copy() throws KmsException {
    try {
      DecryptedKeyRing decrypted = open(locator.storage().readCached(KeyRingStorage.RING_FILE));
      return new KeyRingBackupCopy(
          decrypted.file().bytes(), decrypted.passwords(), decrypted.ring());
    } catch (IOException e) {
      throw unavailable(e);
    }
  }

  /**
   * Whether the key ring is still encrypted under an old password. The next change then re-encrypts
   * it under the new password or the {@link ExternalMasterKey}.
   */
  synchronized boolean needsReseal() {
    return cached != null && cached.needsReseal();
  }

  /**
   * Throws unless the key ring file that was read is synced to disk. Otherwise a power cut could
   * lose a key that has already encrypted data.
   */
  void requireDurable() throws KmsException {
    try {
      if (!locator.directory().isDurable()) {
        throw unwritable(WriteFailureCause.READ_ONLY);
      }
    } catch (IOException e) {
      throw unavailable(e);
    }
  }

  private static KmsException unwritable(WriteFailureCause cause) {
    return KmsException.unwritable(
        "the region cannot save its keys: "
            + new WriteProblem(WriteProblem.Target.KEY_RING, cause).describe());
  }

  Optional<String> masterKeyProblem() {
    return codec.masterKeyProblem();
  }

  /** Changes the ring. On return, the change is durable. */
  synchronized KeyRing change(Change change) throws KmsException {
    try {
      for (RetryLoop retries = new RetryLoop(locator.runtime(), Backoff.NEARBY, CHANGE_TIMEOUT);
          !retries.isTimedOut();
          retries.pause()) {
        DecryptedKeyRing current = open(locator.storage().read(KeyRingStorage.RING_FILE));
        KeyRing updatedRing = change.apply(current.ring());
        if ((updatedRing.equals(current.ring()) && !current.needsReseal())
            || replace(current, updatedRing)) {
          return updatedRing;
        }
      }
      throw KmsException.outage("cannot change the key ring: other agents keep changing it");
    } catch (IOException e) {
      throw WriteProbe.failureCause(e)
          .map(PersistentKeyRing::unwritable)
          .orElseGet(() -> unavailable(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw KmsException.outage("cannot change the key ring: interrupted");
    }
  }

  @GuardedBy("this")
  private boolean replace(DecryptedKeyRing previous, KeyRing updatedRing)
      throws IOException, KmsException {
    byte[] sealed = codec.seal(updatedRing, locator.passwords());

    if (!locator
        .storage()
        .replace(KeyRingStorage.RING_FILE, Optional.of(previous.file()), sealed)) {
      return false;
    }
    cached =
        new DecryptedKeyRing(new Content(sealed, ""), previous.passwords(), updatedRing, false);
    if (previous.needsReseal()) {
      locator.passwords().deleteIfObsolete();
      LOGGER
          .atInfo()
          .addKeyValue("region", updatedRing.region())
          .addKeyValue("file", fileName())
          .log("key ring sealed under its new password");
    }
    return true;
  }

  /**
   * Migrates the key ring from the local directory to the S3 bucket, if the region shares its ring
   * through the bucket. A ring that is already there only gains the keys that it lacks.
   *
   * @param acceptedRingId the id of the region's accepted ring, if any. A local ring with a
   *     different id is not migrated
   */
  synchronized void migrateToBucket(RegionId region, Optional<KeyRingId> acceptedRingId)
      throws KmsException {
    PersistentKeyRing local = new PersistentKeyRing(locator.local(), random);
    if (!locator.isInBucket() || !local.exists()) {
      return;
    }
    KeyRing localRing = local.read();
    if (!localRing.region().equals(region)
        || !localRing.ringId().equals(acceptedRingId.orElse(localRing.ringId()))) {
      return;
    }
    create(localRing);
    change(current -> {
      KeyRingMerge merge = new KeyRingMerge(current, localRing);
      if (!merge.problems().isEmpty()) {
        throw new KmsException(
            FailureCode.KEY_SERVICE_UNAVAILABLE,
            "%s and %s hold different key rings: move the wrong one away"
                .formatted(locator.directory(), locator));
      }
      return merge.result();
    });
    try {
      locator.directory().removeRing();
      locator.passwords().deleteIfObsolete();
    } catch (IOException e) {
      throw local.unavailable(e);
    }
    LOGGER.atInfo().addKeyValue("region", localRing.region()).log("key ring moved into the bucket");
  }

  @GuardedBy("this")
  private DecryptedKeyRing open(Optional<Content> content) throws IOException, KmsException {
    Content file = content.orElseThrow(() -> new IOException("the file is missing"));
    boolean usesMasterKey = ExternalMasterKey.isCiphertext(file.bytes());
    List<String> passwords =
        locator.allowsPassword(file.bytes()) ? locator.passwords().all() : List.of();
    if (!usesMasterKey && locator.isInBucket()) {
      throw new IOException(
          "Vault does not protect it, so it may be forged: restore it from a backup");
    }
    if (cached != null
        && cached.passwords().equals(passwords)
        && Arrays.equals(cached.file().bytes(), file.bytes())) {
      cached = new DecryptedKeyRing(file, passwords, cached.ring(), cached.needsReseal());
      return cached;
    }
    try {
      KeyRing ring = codec.open(file.bytes(), passwords);
      cached =
          new DecryptedKeyRing(
              file,
              passwords,
              ring,
              !usesMasterKey
                  && (locator.masterKey().isPresent() || !codec.usesPassword(passwords.get(0))));
      return cached;
    } catch (GeneralSecurityException e) {
      throw unavailable(e);
    }
  }

  private String fileName() {
    return locator + "/" + KeyRingStorage.RING_FILE;
  }

  private KmsException unavailable(Exception cause) {
    // Java gives no error number. These are the texts of EIO and ESTALE, which may be transient.
    if (String.valueOf(cause.getMessage()).matches(".*(Input/output error|Stale file handle)")) {
      return KmsException.outage(
          "cannot read key ring %s: %s".formatted(fileName(), cause.getMessage()));
    }
    return new KmsException(
        FailureCode.KEY_SERVICE_UNAVAILABLE,
        "cannot open key ring %s: %s".formatted(fileName(), cause.getMessage()),
        cause);
  }
}
