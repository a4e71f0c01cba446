package io.sealift.app.run;

import io.sealift.agent.config.RegionAgentConfig;
import io.sealift.agent.config.RegionAgentSettings;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.kms.local.KeyRingBackupCopy;
import io.sealift.agent.kms.local.KeyRingLocator;
import io.sealift.agent.kms.local.KeyRingSettings;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.StoreLocation;
import io.sealift.agent.store.s3.BucketSettings;
import io.sealift.app.layout.StoreAndKeySettings;
import io.sealift.app.restore.part.BackupPartRestorer;
import io.sealift.app.restore.part.RestoreContext;
import io.sealift.client.report.CommandFailure;
import io.sealift.coordinator.backup.KeyRingBackupBundler;
import io.sealift.model.Causes;
import io.sealift.model.ClusterId;
import io.sealift.model.RegionId;
import io.sealift.operations.backup.BackupContents;
import io.sealift.operations.backup.PinnedRecoveryKey;
import io.sealift.protocol.message.StoreIdentity;
import io.sealift.runtime.config.ConfigException;
import io.sealift.runtime.file.DataFormat;
import io.sealift.runtime.file.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Restores the key ring of a region, with its passwords.
 *
 * @param store the store's directory, which identifies the cluster; unused if there is a bucket
 */
public record KeyRingRestorer(
    RegionId region, KeyRingSettings keys, Path store, Optional<BucketSettings> bucket)
    implements BackupPartRestorer {
  private static final long STORE_TIMEOUT_SECONDS = 10;

  /**
   * Creates the restorer for the key ring of the agent that has these settings.
   *
   * @throws ConfigException if the agent's settings are missing or invalid
   */
  public static KeyRingRestorer ofAgent(Optional<Path> file, Map<String, String> environment)
      throws ConfigException {
    RegionAgentSettings agent =
        RegionAgentConfig.of(RegionAgentConfig.readWithAnyCertificate(file, environment));
    return new KeyRingRestorer(
        agent.region(), agent.keys(), agent.storeDirectory(), agent.bucket());
  }

  /** Creates the restorer for the key ring of an agent with these settings and directories. */
  public static KeyRingRestorer of(
      RegionId region, StoreAndKeySettings settings, Path ringDirectory, Path store) {
    return new KeyRingRestorer(region, settings.keys(ringDirectory), store, settings.bucket());
  }

  private StoreLocation openStoreLocation() throws IOException {
    try {
      return RegionAgentSettings.storeLocation(store, bucket);
    } catch (StoreException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private KeyRingLocator locator(StoreLocation location) {
    return KeyRingLocator.of(keys, location::sharedFiles);
  }

  @Override
  public String name() {
    return KeyRingBackupBundler.PREFIX + region;
  }

  /**
   * Whether the failure is an outage of Vault or S3, rather than a problem of the key ring itself.
   */
  public static boolean isOutage(IOException failure) {
    return Causes.of(failure)
        .anyMatch(cause -> cause instanceof KmsException kmsFailure && kmsFailure.isOutage());
  }

  /** Whether the region has a readable key ring. Throws only if Vault or S3 is unavailable. */
  public boolean hasReadableRing() throws IOException {
    try {
      return findRing().isPresent();
    } catch (IOException e) {
      if (isOutage(e)) {
        throw e;
      }
      return false;
    }
  }

  /**
   * Whether the region's key ring exists and has the given id.
   *
   * @throws IOException if the key ring cannot be decrypted, or its bucket is unreachable
   */
  public boolean hasRing(String ringId) throws IOException {
    return findRing().filter(ring -> ring.ringId().value().equals(ringId)).isPresent();
  }

  private Optional<KeyRingBackupCopy> findRing() throws IOException {
    try (StoreLocation location = openStoreLocation()) {
      return KeyRingBackupCopy.find(locator(location)).filter(ring -> ring.region().equals(region));
    }
  }

  /** Whether the store has this id. */
  public boolean hasStore(String storeId) throws IOException {
    return readStoreIdentity()
        .filter(identity -> identity.storeId().value().equals(storeId))
        .isPresent();
  }

  private Optional<StoreIdentity> readStoreIdentity() throws IOException {
    try (StoreLocation location = openStoreLocation()) {
      return location.identity();
    } catch (StoreException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * Returns the id of the cluster that owns the store. Returns an empty set if the store has no
   * cluster id, is damaged, or does not respond. A broken store therefore cannot block the restore
   * of the keys.
   */
  public Set<String> readClusterIds() throws IOException, InterruptedException {
    FutureTask<Optional<ClusterId>> readTask =
        new FutureTask<>(() -> readStoreIdentity().flatMap(StoreIdentity::clusterId));
    Thread reader = new Thread(readTask, "store-marker");
    reader.setDaemon(true);
    reader.start();
    try {
      return readTask
          .get(STORE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
          .map(id -> Set.of(id.value()))
          .orElse(Set.of());
    } catch (ExecutionException | TimeoutException e) {
      DataFormat.rethrowFormatException(e);
      return Set.of();
    }
  }

  /**
   * Merges the keys from the chosen backup into the key ring. Also merges those from the newest
   * backup, because newer images in the store may need them.
   */
  @Override
  public void restore(RestoreContext context)
      throws IOException, InterruptedException, CommandFailure {
    String backupClusterId = context.backup().part(name()).text(KeyRingBackupBundler.CLUSTER);
    if (!backupClusterId.isEmpty()
        && readClusterIds().stream()
            .anyMatch(storeClusterId -> !storeClusterId.equals(backupClusterId))) {
      throw CommandFailure.refused(
          "%s belongs to another cluster than the store of region %s"
              .formatted(context.backup().file(), region));
    }
    List<BackupContents> rings =
        Stream.concat(
                context.newest(name()).keyRing(name()).stream(),
                context.backup().keyRing(name()).stream())
            .toList();
    if (rings.isEmpty() && !hasReadableRing()) {
      throw CommandFailure.notFound("the backup does not have this key ring; use a newer one");
    }
    if (!merge(rings, false, change -> context.report().changed(name(), change))) {
      context
          .report()
          .unchanged(
              name(),
              rings.isEmpty()
                  ? "has no backup, and was kept"
                  : "the backup has nothing that it lacks; sealift status shows whether it is"
                      + " outdated");
    }
    // If the journal was restored, the coordinator uses the backup's recovery key or its successor.
    // Make that the key to which this site agrees to encrypt its backups.
    if (context.report().needsConfirmation()) {
      PinnedRecoveryKey.besideRing(keys.directory()).pin(context.backup().key().publicHalf());
    }
  }

  /**
   * Merges the backed-up key ring that {@code sealift join} has received into the local one.
   * Retires the received key versions, so that new data is encrypted with fresh key versions.
   *
   * @throws CommandFailure with {@code REFUSED} if the region has a ring with another id
   * @throws IOException if the ring belongs to another region
   */
  public void importRing(BackupContents ring, Consumer<String> onChange)
      throws IOException, CommandFailure {
    var _ = merge(List.of(ring), true, onChange);
  }

  /**
   * Merges backed-up rings into the region's key ring, and returns whether it has changed.
   *
   * @param rings the backups, newest first, so that an older backup cannot bring back destroyed
   *     keys. The last element identifies the key ring to restore
   * @param retiresVersions whether to stop using the restored key versions for new data
   */
  private boolean merge(
      List<BackupContents> rings, boolean retiresVersions, Consumer<String> onChange)
      throws IOException, CommandFailure {
    boolean hasChanged = false;
    try (StoreLocation location = openStoreLocation()) {
      KeyRingLocator locator = locator(location);
      for (KeyRingBackupCopy copy : copies(rings, locator)) {
        Directories.createMissingPrivate(keys.directory());
        KeyRingBackupCopy.RestoreResult restored = copy.restoreTo(locator, Instant.now());
        restored.changes().forEach(onChange);
        hasChanged |= !restored.changes().isEmpty();
        if (!restored.problems().isEmpty()) {
          throw CommandFailure.refused(String.join("; ", restored.problems()));
        }
        if (retiresVersions) {
          copy.retireVersions(locator);
        }
      }
    }
    return hasChanged;
  }

  private List<KeyRingBackupCopy> copies(List<BackupContents> rings, KeyRingLocator locator)
      throws IOException {
    List<KeyRingBackupCopy> copies = new ArrayList<>();
    for (BackupContents ring : rings) {
      KeyRingBackupCopy copy = KeyRingBackupCopy.of(ring.files(), locator);
      if (!copy.region().equals(region)) {
        throw new IOException(
            "the backup has the key ring of region %s, not of %s".formatted(copy.region(), region));
      }
      copies.removeIf(newer ->
          !newer.ringId().equals(copy.ringId()) || newer.fileHash().equals(copy.fileHash()));
      copies.add(copy);
    }
    return copies;
  }
}
