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
  private static final int MAX = 64;

  /** How long an unused exchange is kept, for example while the site's link is down. */
  private static final Duration KEPT = Duration.ofHours(1);

  /**
   * Bounds the disk space of a fingerprint table. The table covers at most this multiple of the
   * newer version's data size.
   */
  private static final int TABLE_FACTOR = 16;

  /**
   * The state of one fingerprint exchange. Until the exchange is complete, only one request at a
   * time accesses it.
   */
  @SuppressWarnings("ArrayRecordComponent") // equals() is never called.
  record Entry(FingerprintExchange survey, byte[] secret, AtomicBoolean isComplete) {}

  private final TransferCache spare;

  /**
   * The regions from which a fingerprint reply is being processed. A concurrent reply from the same
   * region is refused, because waiting would block a server thread.
   */
  private final Set<RegionId> busy = ConcurrentHashMap.newKeySet();

  private final Cache<PatchService.VersionPair, Entry> entries;

  FingerprintExchanges(Time time, TransferCache spare) {
    this.entries =
        Caffeine.newBuilder()
            .ticker(time::nanoTime)
            .maximumSize(MAX)
            .expireAfterAccess(KEPT)
            .executor(Runnable::run)
            .<PatchService.VersionPair, Entry>removalListener(
                (pair, entry, cause) -> Objects.requireNonNull(entry).survey().close())
            .build();
    this.spare = spare;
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
    if (!busy.add(site)) {
      throw new PatchPendingException(
          PatchPendingException.MAKING, "another reply of the region is under way");
    }
    try {
      return accept(pair, reuse, reply, snapshots);
    } finally {
      busy.remove(site);
    }
  }

  private Optional<byte[]> accept(
      PatchService.VersionPair pair,
      ReuseGranularity reuse,
      FingerprintReply reply,
      CommittedSnapshots snapshots)
      throws FailureException, MessageFormatException {
    UnlockedSnapshot opened = snapshots.openCached(pair.newer());
    try (StoredDisk newer = snapshots.disk(opened)) {
      @Nullable Entry entry = entries.getIfPresent(pair);
      if (entry == null) {
        Path directory = directory(opened.hashes());
        FingerprintExchange fresh =
            new FingerprintExchange(
                opened.hashes(),
                PageHasher.of(reply.secret()),
                reuse,
                directory,
                FingerprintReply.MAX_ANSWER_BYTES);
        entry = new Entry(fresh, reply.secret(), new AtomicBoolean());
        entries.put(pair, entry);
      }
      FingerprintExchange survey = entry.survey();
      if (survey.nextRequest().filter(reply::answers).isPresent()) {
        survey.accept(reply.answer(), newer::hashes);
      }
      Optional<byte[]> next = survey.nextRequest();
      entry.isComplete().set(next.isEmpty());
      return next;
    }
  }

  private Path directory(DiskHashes newer) throws FailureException {
    try {
      if (!spare.makeRoom(FingerprintTable.bytesFor(TABLE_FACTOR * newer.dataBytes()))) {
        throw new IOException("the disk is too full");
      }
      return spare.directory();
    } catch (IOException e) {
      throw PatchInputs.notStored(e);
    }
  }

  /**
   * Returns the inputs for computing the patch of {@code pair} from a site's fingerprints. Throws
   * {@link PatchPendingException} if the site has not sent all of them yet.
   */
  PatchInputs order(PatchService.VersionPair pair, CommittedSnapshots snapshots)
      throws FailureException {
    @Nullable Entry entry = entries.getIfPresent(pair);
    if (entry == null || !entry.isComplete().get()) {
      throw new PatchPendingException(
          PatchPendingException.NEEDS_SURVEY, "the patch needs the prints of the older version");
    }
    if (entry.survey().table().isEmpty()) {
      throw new FailureException(FailureCode.UNSUPPORTED, "the site cannot read its older version");
    }
    return new PatchInputs(
        snapshots,
        pair.newer(),
        pair.older(),
        entry.secret(),
        Optional.empty(),
        Optional.of(entry.survey()));
  }

  /** Keeps an exchange from expiring while its patch is being made. */
  void touch(PatchService.VersionPair pair) {
    var unused = entries.getIfPresent(pair);
  }

  void remove(PatchService.VersionPair pair) {
    entries.invalidate(pair);
  }

  /** Deletes the fingerprint tables of expired exchanges. */
  void dropExpired() {
    entries.cleanUp();
  }

  @Override
  public void close() {
    entries.invalidateAll();
  }
}
