package io.sealift.agent.patch;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.snapshot.StoredDisk;
import io.sealift.agent.snapshot.UnlockedSnapshot;
import io.sealift.agent.store.TransferCache;
import io.sealift.agent.transfer.FingerprintReply;
import io.sealift.agent.transfer.PatchPendingException;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.blocks.patch.FingerprintExchange;
import io.sealift.blocks.patch.FingerprintTable;
import io.sealift.blocks.patch.PageHasher;
import io.sealift.blocks.patch.ReuseGranularity;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.runtime.schedule.Time;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Holds the source region's {@link FingerprintExchange}s, in which sites describe older versions
 * that the source lacks. A site may send false fingerprints, so they are used only for that site's
 * patch. Safe for use by many threads.
 */
final class FingerprintExchanges implements AutoCloseable {
  /**
   * The maximum number of fingerprint exchanges that are kept. It exceeds the usual number of
   * sites.
   */
  private static final int MAX_EXCHANGES = 64;

  /** How long an unused exchange is kept, for example while the site's link is down. */
  private static final Duration IDLE_EXPIRY = Duration.ofHours(1);

  /**
   * Bounds the disk space of a fingerprint table. The table covers at most this multiple of the
   * newer version's data size.
   */
  private static final int MAX_TABLE_FACTOR = 16;

  /**
   * The state of one fingerprint exchange. Until the exchange is complete, only one request at a
   * time accesses it.
   */
  @SuppressWarnings("ArrayRecordComponent") // equals() is never called.
  record Entry(FingerprintExchange exchange, byte[] secret, AtomicBoolean isComplete) {}

  private final TransferCache cache;

  /**
   * The regions from which a fingerprint reply is being processed. A concurrent reply from the same
   * region is refused, because waiting would block a server thread.
   */
  private final Set<RegionId> busyRegions = ConcurrentHashMap.newKeySet();

  private final Cache<PatchService.VersionPair, Entry> entries;

  FingerprintExchanges(Time time, TransferCache cache) {
    this.entries =
        Caffeine.newBuilder()
            .ticker(time::nanoTime)
            .maximumSize(MAX_EXCHANGES)
            .expireAfterAccess(IDLE_EXPIRY)
            .executor(Runnable::run)
            .<PatchService.VersionPair, Entry>removalListener(
                (pair, entry, cause) -> Objects.requireNonNull(entry).exchange().close())
            .build();
    this.cache = cache;
  }

  /**
   * Processes the fingerprints that a site has sent. Returns the next request for fingerprints, or
   * empty if the exchange is complete.
   */
  Optional<byte[]> accept(
      RegionId site,
      PatchService.VersionPair pair,
      ReuseGranularity reuse,
      FingerprintReply reply,
      CommittedSnapshots snapshots)
      throws FailureException, MessageFormatException {
    if (!busyRegions.add(site)) {
      throw new PatchPendingException(
          PatchPendingException.STATUS_COMPUTING, "another reply of the region is under way");
    }
    try {
      return accept(pair, reuse, reply, snapshots);
    } finally {
      busyRegions.remove(site);
    }
  }

  private Optional<byte[]> accept(
      PatchService.VersionPair pair,
      ReuseGranularity reuse,
      FingerprintReply reply,
      CommittedSnapshots snapshots)
      throws FailureException, MessageFormatException {
    UnlockedSnapshot snapshot = snapshots.openCached(pair.snapshotId());
    try (StoredDisk newDisk = snapshots.disk(snapshot)) {
      @Nullable Entry entry = entries.getIfPresent(pair);
      if (entry == null) {
        Path directory = reserveDirectory(snapshot.hashes());
        FingerprintExchange newExchange =
            new FingerprintExchange(
                snapshot.hashes(),
                PageHasher.of(reply.secret()),
                reuse,
                directory,
                FingerprintReply.MAX_ANSWER_BYTES);
        entry = new Entry(newExchange, reply.secret(), new AtomicBoolean());
        entries.put(pair, entry);
      }
      FingerprintExchange exchange = entry.exchange();
      if (exchange.nextRequest().filter(reply::answers).isPresent()) {
        exchange.accept(reply.answer(), newDisk::hashes);
      }
      Optional<byte[]> nextRequest = exchange.nextRequest();
      entry.isComplete().set(nextRequest.isEmpty());
      return nextRequest;
    }
  }

  private Path reserveDirectory(DiskHashes newHashes) throws FailureException {
    try {
      if (!cache.makeRoom(FingerprintTable.bytesFor(MAX_TABLE_FACTOR * newHashes.dataBytes()))) {
        throw new IOException("the disk is too full");
      }
      return cache.directory();
    } catch (IOException e) {
      throw PatchInputs.storageFailure(e);
    }
  }

  /**
   * Returns the inputs for computing the patch of {@code pair} from a site's fingerprints. Throws
   * {@link PatchPendingException} if the site has not sent all of them yet.
   */
  PatchInputs patchInputs(PatchService.VersionPair pair, CommittedSnapshots snapshots)
      throws FailureException {
    @Nullable Entry entry = entries.getIfPresent(pair);
    if (entry == null || !entry.isComplete().get()) {
      throw new PatchPendingException(
          PatchPendingException.STATUS_NEEDS_FINGERPRINTS,
          "the patch needs the prints of the older version");
    }
    if (entry.exchange().table().isEmpty()) {
      throw new FailureException(FailureCode.UNSUPPORTED, "the site cannot read its older version");
    }
    return new PatchInputs(
        snapshots,
        pair.snapshotId(),
        pair.baseName(),
        entry.secret(),
        Optional.empty(),
        Optional.of(entry.exchange()));
  }

  /** Keeps an exchange from expiring while its patch is being made. */
  void touch(PatchService.VersionPair pair) {
    var _ = entries.getIfPresent(pair);
  }

  void remove(PatchService.VersionPair pair) {
    entries.invalidate(pair);
  }

  /** Deletes the fingerprint tables of expired exchanges. */
  void evictExpired() {
    entries.cleanUp();
  }

  @Override
  public void close() {
    entries.invalidateAll();
  }
}
