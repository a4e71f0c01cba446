package io.sealift.agent.snapshot;

import io.sealift.agent.envelope.EnvelopeException;
import io.sealift.agent.envelope.Manifest;
import io.sealift.agent.envelope.ManifestCodec;
import io.sealift.agent.envelope.UnverifiedManifest;
import io.sealift.agent.kms.EncryptionContext;
import io.sealift.agent.kms.KeyAuditContext;
import io.sealift.agent.kms.KeyWrapper;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.store.ReferencedFiles;
import io.sealift.agent.store.SegmentStore;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.StoredFile;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.blocks.disk.VerifiedBlockBuffer;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.model.digest.Hashes;
import io.sealift.net.http.ByteRange;
import io.sealift.protocol.message.SegmentFileName;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SegmentToCommit;
import io.sealift.protocol.message.SnapshotVerificationRange;
import io.sealift.protocol.message.WrappedKey;
import io.sealift.runtime.schedule.Time;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens and verifies the snapshots in a region's store that have a manifest. Thread-safe. */
public final class CommittedSnapshots implements ReferencedFiles {
  private static final Logger LOGGER = LoggerFactory.getLogger(CommittedSnapshots.class);
  private final RegionId region;
  private final SegmentStore store;
  private final KeyWrapper keyWrapper;
  private final DamageSink damageSink;
  private final ManifestCache manifests;

  /** Asks the engine to check a segment of this region's store. Must not block. */
  @FunctionalInterface
  public interface DamageSink {
    void add(SnapshotId snapshot, int segment);
  }

  /**
   * {@code keyWrapper} unwraps the data keys; {@code damageSink} gets segments that seem damaged.
   */
  public CommittedSnapshots(
      Time time,
      RegionId region,
      SegmentStore store,
      KeyWrapper keyWrapper,
      DamageSink damageSink) {
    this(region, store, keyWrapper, damageSink, new ManifestCache(time));
  }

  private CommittedSnapshots(
      RegionId region,
      SegmentStore store,
      KeyWrapper keyWrapper,
      DamageSink damageSink,
      ManifestCache manifests) {
    this.damageSink = damageSink;
    this.region = region;
    this.store = store;
    this.keyWrapper = keyWrapper;
    this.manifests = manifests;
  }

  /** Returns a copy of this object that writes {@code auditContext} into its key audit records. */
  public CommittedSnapshots on(KeyAuditContext auditContext) {
    return new CommittedSnapshots(
        region, store, keyWrapper.on(auditContext), damageSink, manifests);
  }

  /** Requests a check of the segment, if damage may have caused the failure. */
  private void onReadFailure(SnapshotId snapshot, int segment, FailureException cause) {
    if (cause.code().mayBeDamage()
        || (cause instanceof StoreException storeFailure && storeFailure.isDamage())) {
      damageSink.add(snapshot, segment);
    }
  }

  /**
   * Opens a committed segment's file, to send this range of it. Does not verify the manifest,
   * because the agent that pulls the segment checks its bytes.
   */
  public Optional<SegmentPart> find(SnapshotId snapshot, int segment, ByteRange range)
      throws StoreException, KmsException {
    try {
      Manifest manifest = unverifiedManifest(snapshot);
      // Check on each pull that Vault still allows the key: the puller has cached the data key.
      keyWrapper.confirm(manifest.wrappedKey(), EncryptionContext.of(manifest));
      Optional<SegmentReceipt> receipt = manifest.segment(segment);
      if (receipt.isEmpty()) {
        return Optional.empty();
      }
      SegmentReceipt.File first = receipt.get().file();
      Optional<SegmentReceipt.File> base =
          receipt.get().baseFile().filter(_ -> range.first() >= first.bytes());
      SegmentReceipt.File file = base.orElse(first);
      long start = base.isPresent() ? first.bytes() : 0;
      // Do not pass an out-of-bounds range to the store, which would report the file as damaged.
      Optional<ByteRange> firstRange =
          range.end() - start <= file.bytes()
              ? Optional.of(new ByteRange(range.first() - start, range.end() - start))
              : Optional.empty();
      return Optional.of(new SegmentPart(openFile(snapshot, file, firstRange), start));
    } catch (StoreException e) {
      if (e.code() != FailureCode.SOURCE_GONE) {
        throw e;
      }
      LOGGER
          .atInfo()
          .addKeyValue("snapshotId", snapshot)
          .addKeyValue("reason", e.getMessage())
          .log("no such snapshot");
      return Optional.empty();
    }
  }

  /**
   * Opens a segment file of a committed snapshot.
   *
   * @throws StoreException with {@code SOURCE_GONE} if the snapshot was deleted, or {@code
   *     SOURCE_CORRUPT} if only the file is missing, unreadable or of another length
   */
  public StoredFile openFile(SnapshotId snapshot, SegmentReceipt.File file) throws StoreException {
    return openFile(snapshot, file, Optional.empty());
  }

  private StoredFile openFile(
      SnapshotId snapshot, SegmentReceipt.File file, Optional<ByteRange> firstRange)
      throws StoreException {
    try {
      return StoredSegment.requireLength(
          firstRange.isPresent()
              ? store.openPart(snapshot, file.name(), file.bytes(), firstRange.get())
              : store.open(snapshot, file.name()),
          file,
          snapshot);
    } catch (StoreException e) {
      // Another agent may have deleted the snapshot, and even have created it again.
      forget(snapshot);
      // A cached manifest can outlive its snapshot, so check for deletion before blaming damage.
      if (e.code() == FailureCode.SOURCE_CORRUPT && store.manifest(snapshot).isEmpty()) {
        throw goneException(snapshot);
      }
      throw e;
    }
  }

  /**
   * Opens a segment that the snapshot's manifest names. Fails with {@code SOURCE_CORRUPT} if the
   * file is damaged, or is not the one that the manifest names.
   */
  private StoredSegment openSegment(UnlockedSnapshot unlocked, SegmentReceipt receipt)
      throws StoreException {
    Manifest manifest = unlocked.manifest();
    SnapshotId snapshot = manifest.snapshotId();
    StoredSegment segment =
        StoredSegment.open(
            openFile(snapshot, receipt.file()),
            base -> openFile(snapshot, base),
            unlocked.dataKey(),
            manifest.context(),
            snapshot,
            SegmentToCommit.of(receipt));
    try {
      segment.requireMatches(receipt, unlocked.hashes());
      return segment;
    } catch (StoreException e) {
      segment.close();
      throw e;
    }
  }

  /** Opens a snapshot as a disk. A read that suggests damage triggers a check of its segment. */
  public StoredDisk disk(SnapshotId snapshot) throws StoreException, KmsException {
    return disk(openToRead(snapshot, Optional.empty()));
  }

  /** Returns an opened snapshot as a readable disk. Closing the disk closes the snapshot. */
  public StoredDisk disk(UnlockedSnapshot unlocked) {
    SnapshotId snapshot = unlocked.manifest().snapshotId();
    return disk(unlocked, (segment, cause) -> onReadFailure(snapshot, segment, cause));
  }

  /**
   * Opens a snapshot through the caches. If a failure suggests damage, requests a verification.
   *
   * @param digest the snapshot's expected disk digest, if the caller knows it
   */
  public UnlockedSnapshot openToRead(SnapshotId snapshot, Optional<DiskDigest> digest)
      throws StoreException, KmsException {
    try {
      UnlockedSnapshot unlocked = openCached(snapshot);
      return digest.isPresent() ? unlocked.require(digest.get()) : unlocked;
    } catch (StoreException | KmsException e) {
      onReadFailure(snapshot, 0, e);
      throw e;
    }
  }

  /**
   * Returns the disk of an opened snapshot. Closing the disk closes the snapshot.
   *
   * @param failureListener gets the segment and the cause of a read that has failed
   */
  public StoredDisk disk(
      UnlockedSnapshot snapshot, BiConsumer<Integer, StoreException> failureListener) {

    Manifest manifest = snapshot.manifest();
    EncryptionContext context = EncryptionContext.of(manifest);
    return new StoredDisk(
        manifest.geometry(),
        manifest.plainBytes(),
        new StoredDisk.Segments() {
          @Override
          public Optional<StoredSegment> open(int number) throws StoreException {
            Optional<SegmentReceipt> receipt = manifest.segment(number);
            return receipt.isEmpty()
                ? Optional.empty()
                : Optional.of(openSegment(snapshot, receipt.get()));
          }

          @Override
          public void confirmKey() throws KmsException {
            keyWrapper.confirm(manifest.wrappedKey(), context);
          }

          @Override
          public void reportFailure(int number, StoreException cause) {
            failureListener.accept(number, cause);
          }

          @Override
          public void close() {
            snapshot.close();
          }
        });
  }

  /**
   * Verifies a segment's block table and one block, which another region has received damaged.
   *
   * @throws FailureException with {@code SOURCE_CORRUPT} if one of them is damaged
   */
  public void check(SnapshotId snapshot, int segment, int block) throws FailureException {
    try (StoredDisk disk = disk(openCached(snapshot), (number, cause) -> {});
        VerifiedBlockBuffer buffer = new VerifiedBlockBuffer(disk.geometry().blockSizeBytes())) {
      if (segment < disk.geometry().segmentCount() && disk.dataBlocks(segment).contains(block)) {
        disk.check(segment, block, buffer);
      }
    }
  }

  /** Removes a snapshot's manifest from the cache. */
  public void forget(SnapshotId snapshot) {
    manifests.remove(snapshot);
  }

  /** Whether the snapshot is committed. Asks the store, not the manifest cache. */
  public boolean exists(SnapshotId snapshot) throws StoreException {
    return store.isCommitted(snapshot);
  }

  private StoreException goneException(SnapshotId snapshot) {
    return new StoreException(
        FailureCode.SOURCE_GONE, "snapshot %s is not in region %s".formatted(snapshot, region));
  }

  @Override
  public Set<SegmentFileName> listedIn(byte[] manifest) throws StoreException {
    try {
      return ManifestCodec.parse(manifest).claims().files();
    } catch (EnvelopeException e) {
      // Never delete files because of a manifest that cannot be read.
      throw new StoreException(
          FailureCode.STORE_FAILED, "cannot read a manifest: " + e.getMessage());
    }
  }

  @Override
  public boolean isManifestVerified(SnapshotId snapshot) {
    try {
      UnverifiedManifest manifest = readManifest(snapshot);
      UnlockedSnapshot.of(manifest, keyWrapper.uncached()).close();
      return !manifest.hasUnknownFields();
    } catch (StoreException | KmsException e) {
      LOGGER
          .atWarn()
          .addKeyValue("snapshotId", snapshot)
          .addKeyValue("reason", e.getMessage())
          .log("stray files are kept, the manifest cannot be verified");
      return false;
    }
  }

  /**
   * Unwraps the snapshot's data key in the key service, and verifies the manifest with it. Uses no
   * cache. The caller must close the result.
   *
   * @throws StoreException with {@code SOURCE_GONE}, {@code SOURCE_CORRUPT} or {@code
   *     NEEDS_UPGRADE} if the manifest is missing, damaged or too new
   * @throws KmsException as {@link KeyWrapper#unwrap} does
   */
  public UnlockedSnapshot open(SnapshotId snapshot) throws StoreException, KmsException {
    return UnlockedSnapshot.of(readManifest(snapshot), keyWrapper.uncached());
  }

  /**
   * Opens a snapshot, and checks it against the journal's hashes in {@code expected}. Checks the
   * manifest before unwrapping its key, or a damaged key id would look like a missing key.
   */
  public UnlockedSnapshot open(SnapshotVerificationRange expected)
      throws StoreException, KmsException {
    SnapshotId snapshot = expected.snapshotId();
    byte[] file = manifestFile(snapshot);
    if (!Hashes.sha256Hex(file).equals(expected.manifestDigest())) {
      throw new StoreException(
          FailureCode.SOURCE_CORRUPT,
          "the manifest of snapshot %s was altered".formatted(snapshot));
    }
    return UnlockedSnapshot.of(parse(snapshot, file), keyWrapper.uncached())
        .require(expected.digest());
  }

  /**
   * Like {@link #open(SnapshotId)}, but may take the verified manifest and the data key from
   * caches. Use it when many requests read the same snapshot.
   */
  public UnlockedSnapshot openCached(SnapshotId snapshot) throws StoreException, KmsException {
    Optional<ManifestCache.Entry> cached = manifests.getVerified(snapshot);
    if (cached.isPresent()) {
      Manifest manifest = cached.get().manifest();
      return new UnlockedSnapshot(
          manifest,
          cached.get().hashes().orElseThrow(),
          keyWrapper.unwrap(manifest.wrappedKey(), EncryptionContext.of(manifest)));
    }
    UnlockedSnapshot unlocked = UnlockedSnapshot.of(readManifest(snapshot), keyWrapper);
    manifests.putVerified(unlocked.manifest(), unlocked.hashes());
    return unlocked;
  }

  /** Returns the hashes in the snapshot's manifest. Fails if its key is disabled or missing. */
  public DiskHashes hashes(SnapshotId snapshot) throws StoreException, KmsException {
    try (UnlockedSnapshot unlocked = openCached(snapshot)) {
      return unlocked.hashes();
    }
  }

  /** Returns the key that the snapshot's manifest names. Empty if the manifest cannot be read. */
  public Optional<WrappedKey> keyOf(SnapshotId snapshot) {
    try {
      return Optional.of(readManifest(snapshot).head().wrappedKey());
    } catch (StoreException e) {
      return Optional.empty();
    }
  }

  private Manifest unverifiedManifest(SnapshotId snapshot) throws StoreException, KmsException {
    Optional<Manifest> cached = manifests.getUnverified(snapshot);
    if (cached.isPresent()) {
      return cached.get();
    }
    try {
      Manifest manifest = readManifest(snapshot).claims();
      manifests.putUnverified(manifest);
      return manifest;
    } catch (EnvelopeException e) {
      // Verify the manifest with its data key, to tell a newer release's format from damage.
      try (UnlockedSnapshot unlocked = openCached(snapshot)) {
        return unlocked.manifest();
      }
    }
  }

  /** Returns the unauthenticated manifest file. Fails with {@code SOURCE_GONE} without one. */
  public byte[] manifestFile(SnapshotId snapshot) throws StoreException {
    return store.manifest(snapshot).orElseThrow(() -> goneException(snapshot));
  }

  private UnverifiedManifest readManifest(SnapshotId snapshot) throws StoreException {
    return parse(snapshot, manifestFile(snapshot));
  }

  private UnverifiedManifest parse(SnapshotId snapshot, byte[] bytes) throws StoreException {
    try {
      UnverifiedManifest manifest = ManifestCodec.parse(bytes);
      UnverifiedManifest.StableFields head = manifest.head();
      if (!head.snapshotId().equals(snapshot) || !head.region().equals(region)) {
        throw new StoreException(
            FailureCode.SOURCE_CORRUPT,
            "manifest of snapshot %s belongs to another snapshot".formatted(snapshot));
      }
      return manifest;
    } catch (EnvelopeException e) {
      throw new StoreException(
          FailureCode.SOURCE_CORRUPT,
          "manifest of snapshot %s: %s".formatted(snapshot, e.getMessage()),
          e);
    }
  }

  Time time() {
    return manifests.time;
  }
}
