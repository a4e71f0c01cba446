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
  private static final Logger LOG = LoggerFactory.getLogger(PersistentKeyRing.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** Computes the changed key ring. It is called again if another agent has written first. */
  @FunctionalInterface
  interface Change {
    KeyRing apply(KeyRing newest) throws KmsException;
  }

  private record DecryptedKeyRing(
      Content file, List<String> passwords, KeyRing ring, boolean hasOldSeal) {}

  private final KeyRingLocator place;
  private final KeyRingFileCodec format;
  private final SecureRandom random;

  @GuardedBy("this")
  private @Nullable DecryptedKeyRing last;

  /** Creates the object without reading or creating the ring's file. */
  PersistentKeyRing(KeyRingLocator place, SecureRandom random) {
    this.place = place;
    this.format = new KeyRingFileCodec(place.outer(), random);
    this.random = random;
  }

  boolean isThere() throws KmsException {
    try {
      return place.files().recent(KeyRingStorage.RING).isPresent()
          || place.files().read(KeyRingStorage.RING).isPresent();
    } catch (IOException e) {
      throw unavailable(e);
    }
  }

  /**
   * Creates the key ring with {@code first} as its content, and the ring's password, unless they
   * already exist.
   */
  synchronized void create(KeyRing first) throws KmsException {
    try {
      if (!isThere()) {
        place.passwords().create(random).ifPresent(format::prepareFor);
        place
            .files()
            .replace(KeyRingStorage.RING, Optional.empty(), format.seal(first, place.passwords()));
      }
    } catch (IOException e) {
      throw unavailable(e);
    }
  }

  /** Returns the ring that is in the file now. Writes nothing. */
  synchronized KeyRing read() throws KmsException {
    try {
      return open(place.files().read(KeyRingStorage.RING)).ring();
    } catch (IOException e) {
      throw unavailable(e);
    }
  }

  /**
   * Returns the key ring, possibly from a cache that is up to 30 seconds old. For frequent calls.
   */
  synchronized KeyRing recent() throws KmsException {
    try {
      return open(place.files().recent(KeyRingStorage.RING)).ring();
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
      DecryptedKeyRing opened = open(place.files().recent(KeyRingStorage.RING));
      return new KeyRingBackupCopy(opened.file().bytes(), opened.passwords(), opened.ring());
    } catch (IOException e) {
      throw unavailable(e);
    }
  }

  /**
   * Whether the key ring is still encrypted under an old password. The next change then re-encrypts
   * it under the new password or the {@link ExternalMasterKey}.
   */
  synchronized boolean hasOldSeal() {
    return last != null && last.hasOldSeal();
  }

  /**
   * Throws unless the key ring file that was read is synced to disk. Otherwise a power cut could
   * lose a key that has already encrypted data.
   */
  void requireDurable() throws KmsException {
    try {
      if (!place.directory().isDurable()) {
        throw unwritable(WriteFailureCause.READ_ONLY);
      }
    } catch (IOException e) {
      throw unavailable(e);
    }
  }

  private static KmsException unwritable(WriteFailureCause cause) {
    return KmsException.unwritable(
        "the region cannot save its keys: "
            + new WriteProblem(WriteProblem.Target.KEY_RING, cause).words());
  }

  Optional<String> outerProblem() {
    return format.outerProblem();
  }

  /** Changes the ring. On return, the change is durable. */
  synchronized KeyRing change(Change change) throws KmsException {
    try {
      for (RetryLoop retries = new RetryLoop(place.runtime(), Backoff.NEARBY, TIMEOUT);
          !retries.isOver();
          retries.pause()) {
        DecryptedKeyRing newest = open(place.files().read(KeyRingStorage.RING));
        KeyRing changed = change.apply(newest.ring());
        if ((changed.equals(newest.ring()) && !newest.hasOldSeal()) || replace(newest, changed)) {
          return changed;
        }
      }
      throw KmsException.outage("cannot change the key ring: other agents keep changing it");
    } catch (IOException e) {
      throw WriteProbe.refusal(e)
          .map(PersistentKeyRing::unwritable)
          .orElseGet(() -> unavailable(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw KmsException.outage("cannot change the key ring: interrupted");
    }
  }

  @GuardedBy("this")
  private boolean replace(DecryptedKeyRing old, KeyRing changed) throws IOException, KmsException {
    byte[] sealed = format.seal(changed, place.passwords());

    if (!place.files().replace(KeyRingStorage.RING, Optional.of(old.file()), sealed)) {
      return false;
    }
    last = new DecryptedKeyRing(new Content(sealed, ""), old.passwords(), changed, false);
    if (old.hasOldSeal()) {
      place.passwords().retire();
      LOG.atInfo()
          .addKeyValue("region", changed.region())
          .addKeyValue("file", fileName())
          .log("key ring sealed under its new password");
    }
    return true;
  }

  /**
   * Migrates the key ring from the local directory to the S3 bucket, if the region shares its ring
   * through the bucket. A ring that is already there only gains the keys that it lacks.
   *
   * @param accepted the id of the region's accepted ring, if any. A local ring with a different id
   *     is not migrated
   */
  synchronized void moveIn(RegionId region, Optional<KeyRingId> accepted) throws KmsException {
    PersistentKeyRing local = new PersistentKeyRing(place.local(), random);
    if (!place.isInBucket() || !local.isThere()) {
      return;
    }
    KeyRing own = local.read();
    if (!own.region().equals(region) || !own.ringId().equals(accepted.orElse(own.ringId()))) {
      return;
    }
    create(own);
    change(
        newest -> {
          KeyRingMerge merge = new KeyRingMerge(newest, own);
          if (!merge.problems().isEmpty()) {
            throw new KmsException(
                FailureCode.KEY_SERVICE_UNAVAILABLE,
                "%s and %s hold different key rings: move the wrong one away"
                    .formatted(place.directory(), place));
          }
          return merge.result();
        });
    try {
      place.directory().removeRing();
      place.passwords().retire();
    } catch (IOException e) {
      throw local.unavailable(e);
    }
    LOG.atInfo().addKeyValue("region", own.region()).log("key ring moved into the bucket");
  }

  @GuardedBy("this")
  private DecryptedKeyRing open(Optional<Content> found) throws IOException, KmsException {
    Content file = found.orElseThrow(() -> new IOException("the file is missing"));
    boolean hasOuterKey = ExternalMasterKey.hasSealed(file.bytes());
    List<String> passwords =
        place.takesPassword(file.bytes()) ? place.passwords().all() : List.of();
    if (!hasOuterKey && place.isInBucket()) {
      throw new IOException(
          "Vault does not protect it, so it may be forged: restore it from a backup");
    }
    if (last != null
        && last.passwords().equals(passwords)
        && Arrays.equals(last.file().bytes(), file.bytes())) {
      last = new DecryptedKeyRing(file, passwords, last.ring(), last.hasOldSeal());
      return last;
    }
    try {
      KeyRing ring = format.open(file.bytes(), passwords);
      last =
          new DecryptedKeyRing(
              file,
              passwords,
              ring,
              !hasOuterKey && (place.outer().isPresent() || !format.isUnder(passwords.get(0))));
      return last;
    } catch (GeneralSecurityException e) {
      throw unavailable(e);
    }
  }

  private String fileName() {
    return place + "/" + KeyRingStorage.RING;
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
