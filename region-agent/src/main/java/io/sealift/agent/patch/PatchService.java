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
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.telemetry.MetricNames;
import io.sealift.security.ticket.TransferTicket;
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
   * @param older the older version's part of the patch's file names: its snapshot id in this region
   *     or, for a patch from a site's fingerprints, a name such as {@code pages_south_s-123}
   */
  record VersionPair(SnapshotId newer, String older) {}

  private final CommittedSnapshots snapshots;
  private final PatchComputation.Dependencies tools;
  private final FingerprintExchanges surveys;
  private final Map<VersionPair, PatchComputation> jobs = new ConcurrentHashMap<>();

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
    this.tools =
        new PatchComputation.Dependencies(
            runtime,
            caches,
            pool,
            new IndexMemoryBudget(runtime, indexBytes),
            meters.counter(MetricNames.PATCH_SEGMENTS));
    this.surveys = new FingerprintExchanges(runtime, caches.files());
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
    CommittedSnapshots audited = audited(ticket);
    VersionPair pair = pair(ticket, kind);
    // Open the snapshots before looking for a cached patch file, so that disabling the key of
    // either version also blocks access to that file.
    DiskHashes newer = audited.hashes(pair.newer());
    boolean isShared = kind == PatchKind.SHARED;
    List<BlockSet> changed =
        isShared ? newer.changedSince(audited.hashes(held(ticket))) : newer.dataBlocks();
    // Refuse a segment without changed data. No patch file is prepared for it, so each request
    // would make this agent index the older version again.
    if (changed.stream().noneMatch(blocks -> blocks.segment() == segment)) {
      throw new FailureException(FailureCode.UNSUPPORTED, "the segment holds no changed data");
    }
    Path file = tools.spare().patch(pair.newer(), segment, pair.older());
    // Touch the file for the cache's LRU eviction. This fails on a read-only disk.
    if (file.toFile().setLastModified(tools.runtime().millis()) || Files.exists(file)) {
      return CompletableFuture.completedFuture(file);
    }
    return make(
            pair, isShared ? sharedOrder(ticket, audited) : surveys.order(pair, audited), segment)
        .thenApply(made -> file);
  }

  private static PatchInputs sharedOrder(TransferTicket.Pull ticket, CommittedSnapshots audited)
      throws FailureException {
    SnapshotId held = held(ticket);
    byte[] secret = new DeltaBaseProvider(audited).secret(held, PatchKind.SHARED);
    return new PatchInputs(
        audited, ticket.snapshotId(), held.value(), secret, Optional.of(held), Optional.empty());
  }

  private synchronized CompletableFuture<Void> make(
      VersionPair pair, PatchInputs order, int segment) {
    Optional<CompletableFuture<Void>> joined =
        Optional.ofNullable(jobs.get(pair)).flatMap(job -> job.queue().want(segment));
    if (joined.isPresent()) {
      return joined.get();
    }
    PatchComputation job = new PatchComputation(order, tools);
    CompletableFuture<Void> made = job.queue().want(segment).orElseThrow();
    jobs.put(pair, job);
    job.start("patch-" + pair.newer(), job::run, () -> ended(pair, job));
    return made;
  }

  private synchronized void ended(VersionPair pair, PatchComputation job) {
    if (jobs.remove(pair, job) && job.queue().isComplete()) {
      surveys.remove(pair);
    }
    // Fail any requests that are still waiting, for example after a JVM error.
    job.queue().fail(new FailureException(FailureCode.INTERNAL, "the patch was not finished"));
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
    VersionPair pair = pair(ticket, PatchKind.SURVEYED);
    ReuseGranularity reuse =
        older(ticket).atSource().isPresent()
            ? ReuseGranularity.ANY_BYTES
            : ReuseGranularity.WHOLE_PAGES;
    return surveys.accept(ticket.target(), pair, reuse, reply, audited(ticket));
  }

  private CommittedSnapshots audited(TransferTicket.Pull ticket) {
    return snapshots.on(KeyAuditContext.of("patch", Optional.of(ticket.jobId())));
  }

  private static VersionPair pair(TransferTicket.Pull ticket, PatchKind kind)
      throws FailureException {
    if (kind == PatchKind.SHARED) {
      return new VersionPair(ticket.snapshotId(), held(ticket).value());
    }
    // Cache patches that reuse arbitrary bytes apart from those that reuse only whole pages,
    // because a site that allows only whole pages would refuse the former.
    String reuse = older(ticket).atSource().isPresent() ? "bytes" : "pages";
    return new VersionPair(
        ticket.snapshotId(),
        String.join("_", reuse, ticket.target().value(), older(ticket).atTarget().value()));
  }

  private static TransferTicket.PatchBase older(TransferTicket.Pull ticket)
      throws FailureException {
    return ticket
        .older()
        .orElseThrow(
            () ->
                new FailureException(FailureCode.UNSUPPORTED, "the ticket names no older version"));
  }

  private static SnapshotId held(TransferTicket.Pull ticket) throws FailureException {
    return older(ticket)
        .atSource()
        .orElseThrow(
            () ->
                new FailureException(
                    FailureCode.UNSUPPORTED, "the ticket names no older version here"));
  }

  /**
   * Aborts the patch computations that have hung for {@code limit}. Must be called once a second.
   */
  public void watch(Duration limit) {
    jobs.forEach(
        (pair, job) -> {
          job.watch(limit);
          surveys.touch(pair);
        });
    surveys.dropExpired();
  }

  /** Stops all patch computations at their next block. Finished patch files are kept. */
  @Override
  public void close() {
    jobs.values()
        .forEach(
            job ->
                job.queue()
                    .fail(new FailureException(FailureCode.AGENT_STOPPING, "the agent stops")));
    surveys.close();
  }
}
