package io.sealift.agent.kms.local;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.agent.kms.DoubleWrappingKms;
import io.sealift.agent.kms.ExternalMasterKey;
import io.sealift.agent.kms.Kms;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.kms.vault.VaultKey;
import io.sealift.agent.store.ConditionalFileStorage;
import io.sealift.agent.store.StoreException;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.schedule.SystemRuntime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides where a region's key ring is: in the bucket if the region has both Vault and a bucket
 * with conditional writes, and else in its directory. Safe for use by many threads.
 */
public final class KeyRingLocator {
  /**
   * Supplies the bucket storage in which a region's agents can share their key ring. The result is
   * empty if the store is a directory, or its S3 server lacks conditional writes.
   */
  @FunctionalInterface
  public interface SharedFilesSupplier {
    Optional<ConditionalFileStorage> sharedFiles() throws StoreException;
  }

  private final SharedFilesSupplier sharedFilesSupplier;
  private final DirectoryKeyRingStorage directory;
  private final KeyRingPasswords passwords;
  private final Optional<ExternalMasterKey> masterKey;
  private final RoleRuntime runtime;
  private volatile @Nullable KeyRingStorage storage;

  /**
   * Creates the locator without accessing the directory, the bucket or Vault. The clock must be
   * monotonic.
   */
  public KeyRingLocator(
      KeyRingSettings settings,
      SharedFilesSupplier sharedFilesSupplier,
      Optional<ExternalMasterKey> masterKey,
      RoleRuntime runtime) {
    this(
        sharedFilesSupplier,
        new DirectoryKeyRingStorage(settings.directory(), runtime),
        new KeyRingPasswords(settings),
        masterKey,
        runtime);
  }

  private KeyRingLocator(
      SharedFilesSupplier sharedFilesSupplier,
      DirectoryKeyRingStorage directory,
      KeyRingPasswords passwords,
      Optional<ExternalMasterKey> masterKey,
      RoleRuntime runtime) {
    this.sharedFilesSupplier = sharedFilesSupplier;
    this.directory = directory;
    this.passwords = passwords;
    this.masterKey = masterKey;
    this.runtime = runtime;
  }

  /**
   * Returns why a region that stores its data in an S3 bucket can have only one agent. Empty if its
   * agents can share the key ring through the bucket.
   */
  public static Optional<String> sharingProblem(boolean hasConditionalWrites, boolean hasVault) {
    if (!hasConditionalWrites) {
      return Optional.of("its S3 server does not keep the conditions of writes");
    }
    return hasVault
        ? Optional.empty()
        : Optional.of("without Vault, its key ring cannot be shared in the bucket");
  }

  /** Creates an instance that records no metrics, for use by command-line tools. */
  public static KeyRingLocator of(
      KeyRingSettings settings, SharedFilesSupplier sharedFilesSupplier) {
    return new KeyRingLocator(
        settings,
        sharedFilesSupplier,
        VaultKey.of(settings.vault(), new SimpleMeterRegistry()),
        SystemRuntime.INSTANCE);
  }

  /** Returns the location for a local directory that holds the ring and its password. */
  public static KeyRingLocator in(Path directory) {
    return of(KeyRingSettings.in(directory), Optional::empty);
  }

  /**
   * Whether all agents of the region share the ring through the bucket.
   *
   * @throws KmsException in an outage of the bucket
   */
  public boolean isInBucket() throws KmsException {
    return storage() instanceof BucketKeyRingStorage;
  }

  /**
   * Decorates the key service so that it also encrypts with the {@link ExternalMasterKey}, if the
   * region has one.
   */
  Kms protect(Kms delegate) {
    return masterKey
        .<Kms>map(key -> new DoubleWrappingKms(delegate, key, runtime.monotonic()))
        .orElse(delegate);
  }

  synchronized KeyRingStorage storage() throws KmsException {
    KeyRingStorage resolved = storage;
    if (resolved == null) {
      resolved = resolveStorage();
      storage = resolved;
    }
    return resolved;
  }

  private KeyRingStorage resolveStorage() throws KmsException {
    Optional<BucketKeyRingStorage> bucket;
    try {
      bucket =
          sharedFilesSupplier
              .sharedFiles()
              .map(sharedFiles -> new BucketKeyRingStorage(sharedFiles, runtime.monotonic()));
    } catch (StoreException e) {
      throw KmsException.outage(String.valueOf(e.getMessage()));
    }
    // If the bucket holds a Vault-protected key ring, choose the bucket even without Vault
    // settings. The agent then fails, instead of using a stale local ring.
    boolean hasVault =
        masterKey.isPresent()
            || (bucket.isPresent()
                && bucket
                    .get()
                    .read(KeyRingStorage.RING_FILE)
                    .filter(ring -> ExternalMasterKey.isCiphertext(ring.bytes()))
                    .isPresent());
    return sharingProblem(bucket.isPresent(), hasVault).isEmpty()
        ? bucket.orElseThrow()
        : directory;
  }

  /**
   * Returns a locator that ignores the bucket and uses only the local directory, to read a key ring
   * that has not been migrated to the bucket yet.
   */
  KeyRingLocator local() {
    return new KeyRingLocator(Optional::empty, directory, passwords, masterKey, runtime);
  }

  DirectoryKeyRingStorage directory() {
    return directory;
  }

  RoleRuntime runtime() {
    return runtime;
  }

  KeyRingPasswords passwords() {
    return passwords;
  }

  Optional<ExternalMasterKey> masterKey() {
    return masterKey;
  }

  @Override
  public String toString() {
    return Objects.requireNonNullElse(storage, directory).toString();
  }

  /**
   * Whether this key ring file may be decrypted with a password instead of Vault. Always false in a
   * bucket, where anyone with the password from an old backup could plant a forged ring.
   */
  boolean allowsPassword(byte[] sealed) throws KmsException {
    return !ExternalMasterKey.isCiphertext(sealed) && !isInBucket();
  }

  /** Whether a store's directory holds a key ring that was copied there from a bucket. */
  public static boolean cameFromBucket(Path storeDirectory) {
    return Files.isDirectory(storeDirectory.resolve(BucketKeyRingStorage.PREFIX));
  }
}
