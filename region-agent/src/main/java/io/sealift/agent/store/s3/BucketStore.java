package io.sealift.agent.store.s3;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.sealift.agent.store.ConditionalFileStorage;
import io.sealift.agent.store.OrphanFilePolicy;
import io.sealift.agent.store.SegmentStore;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.StoreLayout;
import io.sealift.agent.store.StoreLocation;
import io.sealift.agent.store.StoreSpace;
import io.sealift.agent.store.StoreSweeper;
import io.sealift.agent.store.StoredFile;
import io.sealift.agent.store.TransferCache;
import io.sealift.agent.store.WritableSegmentFile;
import io.sealift.model.AttemptId;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotId;
import io.sealift.model.StopSignal;
import io.sealift.model.StoreId;
import io.sealift.model.WriteFailureCause;
import io.sealift.net.http.ByteRange;
import io.sealift.protocol.message.SegmentFileName;
import io.sealift.protocol.message.StoreIdentity;
import io.sealift.protocol.message.StoreStatus;
import io.sealift.runtime.schedule.SystemRuntime;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import software.amazon.awssdk.core.sync.RequestBody;

/**
 * A store in a bucket, with the layout of {@link StoreLayout}.
 *
 * <p>S3 cannot refuse a write to a deleted snapshot. So a deletion first removes the marker object
 * {@code prepared}. After each write, the writer checks the marker, and undoes the write if the
 * marker is gone.
 */
final class BucketStore implements SegmentStore {
  /** A range that is long enough for the head of a usual segment. */
  private static final ByteRange HEAD_RANGE = new ByteRange(0, 12 << 10);

  private static final int MAX_PREPARED_SNAPSHOTS = 10_000;

  private final StoreLocation location;
  private final BucketClient bucket;
  private final ScratchSpace scratch;
  private final boolean isConditional;
  private final Optional<StoreId> storeId;
  private final BucketHealth health;
  private final BucketUsage usage;
  private final LostObjectDetector lostObjects;
  private final ObjectCopier copier;
  private final DiskBufferedObjectCache objectCache;

  /**
   * The snapshots known to be prepared but not committed. Caching this saves S3 requests before
   * each segment is written.
   */
  private final Cache<SnapshotId, Boolean> preparedSnapshots =
      Caffeine.newBuilder()
          .maximumSize(MAX_PREPARED_SNAPSHOTS)
          .expireAfterAccess(Duration.ofMinutes(10))
          .executor(Runnable::run)
          .build();

  BucketStore(
      StoreLocation location, BucketClient bucket, boolean isConditional, ScratchSpace scratch)
      throws StoreException {
    this.location = location;
    this.bucket = bucket;
    this.scratch = scratch;
    this.isConditional = isConditional;
    this.storeId = location.identity().map(StoreIdentity::storeId);
    this.health = new BucketHealth(bucket);
    this.usage = new BucketUsage(bucket);
    this.copier =
        new ObjectCopier(bucket, health::probeReadWrite, SystemRuntime.INSTANCE.monotonic());
    this.objectCache = new DiskBufferedObjectCache(scratch, SystemRuntime.INSTANCE.monotonic());
    this.lostObjects =
        new LostObjectDetector(health::probeReadWrite, SystemRuntime.INSTANCE.monotonic());
  }

  @Override
  public boolean isMounted() throws StoreException {
    return location.identity().map(StoreIdentity::storeId).equals(storeId);
  }

  @Override
  public void requireMounted() throws StoreException {
    if (!isMounted()) {
      throw new StoreException(
          FailureCode.STORE_UNAVAILABLE,
          ("%s has lost its object %s, or holds another store now; if a lifecycle rule deletes"
                  + " objects, remove it at once")
              .formatted(location, StoreLayout.IDENTITY_FILE));
    }
  }

  /**
   * Probes the bucket, and always returns true, meaning that the agent still has its store. Missing
   * objects prove no loss, because a restarting S3 server may not show them for a while.
   */
  @Override
  public boolean checkHealth() {
    objectCache.closeIdle();
    health.check(this::requireMounted);
    return true;
  }

  @Override
  public Optional<String> problem() {
    return health.problem();
  }

  @Override
  public Optional<WriteFailureCause> writeRefusal() {
    return health.writeRefusal();
  }

  @Override
  public void requireAvailable(StoreException problem) throws StoreException {
    // NEEDS_UPGRADE counts as an outage, but affects only one snapshot, not the whole store.
    if (problem.code().isOutage() && problem.code() != FailureCode.NEEDS_UPGRADE) {
      throw problem;
    }
  }

  @Override
  public StoreSpace space() {
    return new StoreSpace(StoreStatus.UNLIMITED_BYTES, StoreStatus.UNLIMITED_BYTES);
  }

  @Override
  public TransferCache cache() {
    return scratch.cache();
  }

  @Override
  public List<SnapshotId> snapshots() throws StoreException {
    // List all objects instead of listing folders with a delimiter, because some servers list
    // folders that have no objects any more.
    Set<SnapshotId> snapshotIds = new LinkedHashSet<>();
    bucket.list(
        ObjectNames.SNAPSHOTS_PREFIX,
        entry -> ObjectNames.snapshotOf(entry.name()).ifPresent(snapshotIds::add));
    requireMounted();
    return List.copyOf(snapshotIds);
  }

  @Override
  public void prepare(SnapshotId snapshot) throws StoreException {
    requireMounted();
    bucket.write(ObjectNames.preparedMarker(snapshot), new byte[0]);
  }

  @Override
  public void requireUnfinished(SnapshotId snapshot) throws StoreException {
    if (preparedSnapshots.getIfPresent(snapshot) == null) {
      SegmentStore.super.requireUnfinished(snapshot);
    }
  }

  @Override
  public WritableSegmentFile create(SnapshotId snapshot, int segment, AttemptId attempt)
      throws StoreException {
    // Fail early, or the segment would cross a slow link, and then fail to be stored.
    health.requireWritable();
    if (preparedSnapshots.getIfPresent(snapshot) == null) {
      requirePrepared(snapshot);
      preparedSnapshots.put(snapshot, true);
    }
    String name = ObjectNames.segment(snapshot, new SegmentFileName(segment, attempt));
    return new SegmentUpload(
        scratch,
        scratch.newFile(snapshot, new SegmentFileName(segment, attempt)),
        health.uploads(),
        (file, isRetry) -> {
          if (!bucket.create(name, file, isConditional && !isRetry)) {
            throw new StoreException(
                FailureCode.STORE_FAILED, "cannot write %s: it exists".formatted(name));
          }
          deleteUnlessPrepared(snapshot, name);
        });
  }

  @Override
  public boolean link(SnapshotId from, SnapshotId to, SegmentFileName file, StopSignal stop)
      throws FailureException {
    health.requireWritable();
    String name = ObjectNames.segment(to, file);
    stop.check();
    stop.setUploading(true);
    try {
      if (!copier.copy(ObjectNames.segment(from, file), name)) {
        requireMounted();
        return false;
      }
      deleteUnlessPrepared(to, name);
      return true;
    } finally {
      stop.setUploading(false);
    }
  }

  private void requirePrepared(SnapshotId snapshot) throws StoreException {
    if (!exists(ObjectNames.preparedMarker(snapshot))) {
      throw StoreException.notPrepared(snapshot);
    }
  }

  private void deleteUnlessPrepared(SnapshotId snapshot, String objectName) throws StoreException {
    if (!exists(ObjectNames.preparedMarker(snapshot))) {
      preparedSnapshots.invalidate(snapshot);
      bucket.delete(objectName);
      throw StoreException.notPrepared(snapshot);
    }
  }

  /**
   * Whether the object exists. Uses GET, because the answer to HEAD does not tell a missing object
   * from a missing bucket.
   */
  private boolean exists(String name) throws StoreException {
    return find(() -> bucket.read(name, 1)).isPresent();
  }

  /**
   * Runs an object lookup. If it finds nothing, checks that the bucket still holds the store, so
   * that a vanished store is not reported as one missing object.
   */
  private <T> Optional<T> find(LostObjectDetector.Read<Optional<T>> lookup) throws StoreException {
    health.requireReadable();
    Optional<T> result = lookup.get();
    if (result.isEmpty()) {
      requireMounted();
    }
    return result;
  }

  @Override
  public StoredFile open(SnapshotId snapshot, SegmentFileName file) throws StoreException {
    // Drop the buffered copy: it may hold the damaged block that this call is about to check.
    objectCache.evict(ObjectNames.segment(snapshot, file));
    return open(snapshot, file, HEAD_RANGE);
  }

  @Override
  public StoredFile openPart(
      SnapshotId snapshot, SegmentFileName file, long fileBytes, ByteRange firstRange)
      throws StoreException {
    health.requireReadable();
    Optional<StoredFile> cachedFile =
        firstRange.length() == fileBytes
            ? Optional.empty()
            : objectCache.open(
                ObjectNames.segment(snapshot, file),
                fileBytes,
                () -> open(snapshot, file, new ByteRange(0, fileBytes)));
    return cachedFile.isPresent() ? cachedFile.get() : open(snapshot, file, firstRange);
  }

  @Override
  public StoredFile open(SnapshotId snapshot, SegmentFileName file, ByteRange firstRange)
      throws StoreException {
    String segment = "segment %d of snapshot %s".formatted(file.segment(), snapshot);
    return new ObjectReader(
        bucket.url(),
        segment,
        lostObjects,
        range ->
            find(() -> bucket.read(ObjectNames.segment(snapshot, file), range))
                .orElseThrow(() ->
                    new StoreException(
                        FailureCode.SOURCE_CORRUPT,
                        segment + " is missing from the region's store, or too short")),
        firstRange);
  }

  @Override
  public List<SegmentFileName> files(SnapshotId snapshot, int segment) throws StoreException {
    return bucket.names(ObjectNames.folder(snapshot) + StoreLayout.prefixOf(segment)).stream()
        .flatMap(name -> StoreLayout.parseSegmentFileName(ObjectNames.fileOf(name)).stream())
        .toList();
  }

  /**
   * Commits the snapshot. The method is synchronized so that the first manifest wins even if the
   * bucket lacks conditional writes. A local lock suffices, because a region with such a bucket has
   * only one agent.
   */
  @Override
  public synchronized byte[] commit(SnapshotId snapshot, byte[] manifest) throws StoreException {
    preparedSnapshots.invalidate(snapshot);
    Optional<byte[]> existingManifest = manifest(snapshot);
    if (existingManifest.isPresent()) {
      return existingManifest.get();
    }
    requirePrepared(snapshot);
    String name = ObjectNames.manifest(snapshot);
    boolean isFirst = bucket.create(name, RequestBody.fromBytes(manifest), isConditional);
    deleteUnlessPrepared(snapshot, name);
    return isFirst
        ? manifest
        : manifest(snapshot).orElseThrow(() -> StoreException.notPrepared(snapshot));
  }

  @Override
  public Optional<byte[]> manifest(SnapshotId snapshot) throws StoreException {
    return lostObjects
        .read(
            "the manifest of snapshot " + snapshot,
            0,
            () ->
                find(() ->
                    bucket.read(ObjectNames.manifest(snapshot), StoreLayout.MAX_MANIFEST_BYTES)))
        .map(ConditionalFileStorage.Content::bytes);
  }

  @Override
  public boolean isCommitted(SnapshotId snapshot) throws StoreException {
    return exists(ObjectNames.manifest(snapshot));
  }

  @Override
  public void retain(SnapshotId snapshot, Set<SegmentFileName> files) throws StoreException {
    cache().deleteParts(snapshot);
    for (String name : bucket.names(ObjectNames.folder(snapshot))) {
      if (StoreLayout.isStray(ObjectNames.fileOf(name), files)) {
        bucket.delete(name);
      }
    }
    usage.markChanged(snapshot);
  }

  @Override
  public void delete(SnapshotId snapshot, Runnable progress) throws StoreException {
    cache().deleteFilesOf(snapshot);
    requireMounted();
    preparedSnapshots.invalidate(snapshot);
    bucket.delete(ObjectNames.preparedMarker(snapshot));
    bucket.delete(ObjectNames.manifest(snapshot));
    objectCache.evict(ObjectNames.folder(snapshot));
    for (String name : bucket.names(ObjectNames.folder(snapshot))) {
      bucket.delete(name);
      progress.run();
    }
    usage.markChanged(snapshot);
    requireMounted();
  }

  @Override
  public StoreSweeper sweeper(OrphanFilePolicy policy) {
    return new OrphanObjectSweeper(this, bucket, health, usage, policy);
  }
}
