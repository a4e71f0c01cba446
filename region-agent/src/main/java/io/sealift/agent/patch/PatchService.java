package io.sealift.agent.patch;

import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.agent.kms.KeyAuditContext;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.snapshot.DeltaBaseProvider;
import io.sealift.agent.snapshot.PatchKind;
import io.sealift.agent.snapshot.SiteCaches;
import io.sealift.agent.transfer.FingerprintReply;
import io.sealift.agent.transfer.PatchPendingException;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.blocks.patch.PatchBufferPool;
import io.sealift.blocks.patch.ReuseGranularity;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.ticket.TransferTicket;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.telemetry.MetricNames;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Computes, caches and serves the patches that other regions request from this agent. The first
 * request for a pair of versions starts a {@link PatchComputation}, and all later ones get its
 * files. The pair is taken from the signed ticket, so a site cannot request arbitrary patches. Safe
 * for use by many threads.
 */
public final class PatchService implements AutoCloseable {
  /**
   * Identifies a patch by its two versions.
   *
   * @param baseName the older version's part of the patch's file names: its snapshot id in this
   *     region or, for a patch from a site's fingerprints, a name such as {@code pages_south_s-123}
   */
  record VersionPair(SnapshotId snapshotId, String baseName) {}

  private final CommittedSnapshots snapshots;
  private final PatchComputation.Dependencies dependencies;
  private final FingerprintExchanges exchanges;
  private final Map<VersionPair, PatchComputation> computations = new ConcurrentHashMap<>();

  /**
   * Creates a service that keeps its patch files in the transfer cache.
   *
   * @param indexBytes the heap budget for the page indexes of older versions
   */
  public PatchService(
      RoleRuntime runtime,
      CommittedSnapshots snapshots,
      SiteCaches caches,
      PatchBufferPool pool,
      long indexBytes,
      MeterRegistry meters) {
    this.snapshots = snapshots;
    this.dependencies =
        new PatchComputation.Dependencies(
            runtime,
            caches,
            pool,
            new IndexMemoryBudget(runtime, indexBytes),
            meters.counter(MetricNames.PATCH_SEGMENTS));
    this.exchanges = new FingerprintExchanges(runtime, caches.cache());
  }

  /**
   * Returns a future that completes with the path of a segment's patch file, once that is computed.
   * The transfer cache may evict the file at any time, even before the caller opens it.
   *
   * @throws PatchPendingException if the site must complete a fingerprint exchange first
   * @throws FailureException also if a version is deleted, or its key is disabled
   */
  public CompletableFuture<Path> get(TransferTicket.Pull ticket, PatchKind kind, int segment)
      throws FailureException {
    CommittedSnapshots snapshots = auditedSnapshots(ticket);
    VersionPair pair = versionPair(ticket, kind);
    // Open the snapshots before looking for a cached patch file, so that disabling the key of
    // either version also blocks access to that file.
    DiskHashes newHashes = snapshots.hashes(pair.snapshotId());
    boolean isShared = kind == PatchKind.SHARED;
    List<BlockSet> changedBlocks =
        isShared
            ? newHashes.changedSince(snapshots.hashes(baseAtSource(ticket)))
            : newHashes.dataBlocks();
    // Refuse a segment without changed data. No patch file is prepared for it, so each request
    // would make this agent index the older version again.
    if (changedBlocks.stream().noneMatch(blocks -> blocks.segment() == segment)) {
      throw new FailureException(FailureCode.UNSUPPORTED, "the segment holds no changed data");
    }
    Path file = dependencies.cache().patchPath(pair.snapshotId(), segment, pair.baseName());
    // Touch the file for the cache's LRU eviction. This fails on a read-only disk.
    if (file.toFile().setLastModified(dependencies.runtime().millis()) || Files.exists(file)) {
      return CompletableFuture.completedFuture(file);
    }
    return requestSegment(
            pair,
            isShared
                ? sharedPatchInputs(ticket, snapshots)
                : exchanges.patchInputs(pair, snapshots),
            segment)
        .thenApply(ignored -> file);
  }

  private static PatchInputs sharedPatchInputs(
      TransferTicket.Pull ticket, CommittedSnapshots snapshots) throws FailureException {
    SnapshotId baseId = baseAtSource(ticket);
    byte[] secret = new DeltaBaseProvider(snapshots).secret(baseId, PatchKind.SHARED);
    return new PatchInputs(
        snapshots,
        ticket.snapshotId(),
        baseId.value(),
        secret,
        Optional.of(baseId),
        Optional.empty());
  }

  private synchronized CompletableFuture<Void> requestSegment(
      VersionPair pair, PatchInputs inputs, int segment) {
    Optional<CompletableFuture<Void>> existingFuture =
        Optional.ofNullable(computations.get(pair))
            .flatMap(computation -> computation.queue().request(segment));
    if (existingFuture.isPresent()) {
      return existingFuture.get();
    }
    PatchComputation computation = new PatchComputation(inputs, dependencies);
    CompletableFuture<Void> future = computation.queue().request(segment).orElseThrow();
    computations.put(pair, computation);
    computation.startThread(
        "patch-" + pair.snapshotId(),
        computation::run,
        () -> onComputationEnded(pair, computation));
    return future;
  }

  private synchronized void onComputationEnded(VersionPair pair, PatchComputation computation) {
    if (computations.remove(pair, computation) && computation.queue().isComplete()) {
      exchanges.remove(pair);
    }
    // Fail any requests that are still waiting, for example after a JVM error.
    computation
        .queue()
        .fail(new FailureException(FailureCode.INTERNAL, "the patch was not finished"));
  }

  /**
   * Processes a site's reply in a fingerprint exchange. Returns the next question, or empty if the
   * exchange is complete.
   *
   * @throws PatchPendingException if another reply of the region is being processed
   * @throws FailureException with {@code UNSUPPORTED} if the ticket names no older version, or the
   *     disk is too full
   * @throws MessageFormatException if the reply is malformed
   */
  public Optional<byte[]> exchangeFingerprints(TransferTicket.Pull ticket, FingerprintReply reply)
      throws FailureException, MessageFormatException {
    VersionPair pair = versionPair(ticket, PatchKind.FINGERPRINT_BASED);
    ReuseGranularity reuse =
        patchBase(ticket).atSource().isPresent()
            ? ReuseGranularity.ANY_BYTES
            : ReuseGranularity.WHOLE_PAGES;
    return exchanges.accept(ticket.target(), pair, reuse, reply, auditedSnapshots(ticket));
  }

  private CommittedSnapshots auditedSnapshots(TransferTicket.Pull ticket) {
    return snapshots.on(KeyAuditContext.of("patch", Optional.of(ticket.jobId())));
  }

  private static VersionPair versionPair(TransferTicket.Pull ticket, PatchKind kind)
      throws FailureException {
    if (kind == PatchKind.SHARED) {
      return new VersionPair(ticket.snapshotId(), baseAtSource(ticket).value());
    }
    // Cache patches that reuse arbitrary bytes apart from those that reuse only whole pages,
    // because a site that allows only whole pages would refuse the former.
    String reuse = patchBase(ticket).atSource().isPresent() ? "bytes" : "pages";
    return new VersionPair(
        ticket.snapshotId(),
        String.join("_", reuse, ticket.target().value(), patchBase(ticket).atTarget().value()));
  }

  private static TransferTicket.PatchBase patchBase(TransferTicket.Pull ticket)
      throws FailureException {
    return ticket
        .older()
        .orElseThrow(() ->
            new FailureException(FailureCode.UNSUPPORTED, "the ticket names no older version"));
  }

  private static SnapshotId baseAtSource(TransferTicket.Pull ticket) throws FailureException {
    return patchBase(ticket)
        .atSource()
        .orElseThrow(() ->
            new FailureException(
                FailureCode.UNSUPPORTED, "the ticket names no older version here"));
  }

  /**
   * Aborts the patch computations that have hung for {@code hangTimeout}. Must be called once a
   * second.
   */
  public void checkForHangs(Duration hangTimeout) {
    computations.forEach((pair, computation) -> {
      computation.checkForHang(hangTimeout);
      exchanges.touch(pair);
    });
    exchanges.evictExpired();
  }

  /** Stops all patch computations at their next block. Finished patch files are kept. */
  @Override
  public void close() {
    computations
        .values()
        .forEach(computation ->
            computation
                .queue()
                .fail(new FailureException(FailureCode.AGENT_STOPPING, "the agent stops")));
    exchanges.close();
  }
}
