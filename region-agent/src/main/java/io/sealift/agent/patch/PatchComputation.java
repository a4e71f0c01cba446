package io.sealift.agent.patch;

import io.micrometer.core.instrument.Counter;
import io.sealift.agent.envelope.CacheKey;
import io.sealift.agent.snapshot.SealedCacheFile;
import io.sealift.agent.snapshot.SiteCaches;
import io.sealift.agent.snapshot.StoredDisk;
import io.sealift.agent.snapshot.UnlockedSnapshot;
import io.sealift.agent.store.TransferCache;
import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.blocks.patch.DeltaBase;
import io.sealift.blocks.patch.DeltaBaseIndex;
import io.sealift.blocks.patch.FingerprintTable;
import io.sealift.blocks.patch.PageHasher;
import io.sealift.blocks.patch.PatchBufferPool;
import io.sealift.blocks.patch.ReuseGranularity;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotId;
import io.sealift.model.StopSignal;
import io.sealift.runtime.schedule.InterruptibleWaits;
import io.sealift.runtime.schedule.RoleRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Computes one patch using all processors. It first indexes the older version, and then writes a
 * file for each changed segment. There is no time budget, so the result does not depend on the
 * machine's load.
 */
final class PatchComputation {
  private static final Logger LOGGER = LoggerFactory.getLogger(PatchComputation.class);

  /**
   * How long an idle computation keeps its page index. The index is needed again if the patch does
   * not fit into the transfer cache, because its segments are then computed on demand.
   */
  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(10);

  /** The resources that all patch computations of an agent share. */
  record Dependencies(
      RoleRuntime runtime,
      SiteCaches caches,
      PatchBufferPool pool,
      IndexMemoryBudget memory,
      Counter segmentCounter) {
    TransferCache cache() {
      return caches.cache();
    }
  }

  private final PatchInputs inputs;
  private final Dependencies dependencies;
  private final PatchQueue queue = new PatchQueue();
  private final Set<WorkerStopSignal> workers = ConcurrentHashMap.newKeySet();
  private volatile Runnable releaseMemory = () -> {};
  private volatile Optional<FingerprintCache> fingerprintsForNextVersion = Optional.empty();
  private volatile boolean isGivenUp;

  /**
   * The stop signal of one worker thread. It also records the thread's activity, so that {@link
   * #checkForHang} detects a hang.
   */
  private final class WorkerStopSignal implements StopSignal {
    private final AtomicInteger silentSeconds = new AtomicInteger();

    @Override
    public void check() throws FailureException {
      silentSeconds.set(0);
      queue.requireNoFailure();
    }

    @Override
    public boolean isAbandoned() {
      return isGivenUp;
    }
  }

  private interface Work {
    void run(StopSignal stop) throws FailureException;
  }

  PatchComputation(PatchInputs inputs, Dependencies dependencies) {
    this.inputs = inputs;
    this.dependencies = dependencies;
  }

  PatchQueue queue() {
    return queue;
  }

  /**
   * Indexes the older version, and computes patch files until all are done or sites stop requesting
   * them. Returns when all its threads have ended.
   */
  void run() {
    runWorker(this::indexAndCompute);
    releaseMemory.run();
  }

  /**
   * Aborts the computation if a worker thread has hung for {@code hangTimeout}, so that the sites
   * fetch whole blocks instead. Must be called once a second.
   */
  void checkForHang(Duration hangTimeout) {
    for (WorkerStopSignal worker : workers) {
      if (worker.silentSeconds.incrementAndGet() == hangTimeout.toSeconds()) {
        isGivenUp = true;
        fail(
            new FailureException(
                FailureCode.UNSUPPORTED, "a read or write for the patch does not return"));
        releaseMemory.run();
      }
    }
  }

  // Catches everything: a bug must fail the sites' requests, or they would wait forever.
  @SuppressWarnings("checkstyle:IllegalCatch")
  private void runWorker(Work work) {
    WorkerStopSignal worker = new WorkerStopSignal();
    workers.add(worker);
    try {
      work.run(worker);
    } catch (FailureException e) {
      fail(e);
    } catch (RuntimeException | Error e) {
      LOGGER.atError().setCause(e).log("a patch ended by a defect");
      queue.fail(new FailureException(FailureCode.INTERNAL, "internal error", e));
    } finally {
      workers.remove(worker);
    }
  }

  private void fail(FailureException cause) {
    LOGGER
        .atWarn()
        .addKeyValue("snapshotId", inputs.snapshotId())
        .addKeyValue("reason", cause.getMessage())
        .log("cannot make a patch");
    queue.fail(cause);
  }

  private void indexAndCompute(StopSignal stop) throws FailureException {
    DiskHashes newHashes = inputs.snapshots().hashes(inputs.snapshotId());
    if (inputs.exchange().isPresent()) {
      FingerprintTable table = inputs.exchange().get().table().orElseThrow();
      releaseMemory = dependencies.memory().reserve(table.dataBytes(), stop);
      computeAll(newHashes.dataBlocks(), table, stop);
      return;
    }
    DiskHashes baseHashes = inputs.snapshots().hashes(inputs.localBase().orElseThrow());
    releaseMemory = dependencies.memory().reserve(baseHashes.dataBytes(), stop);
    Optional<CacheKey> key = dependencies.caches().key().get();
    try (FingerprintTable table = newTable(baseHashes, key);
        FingerprintCache newFingerprints = openFingerprintCache(inputs.snapshotId(), key, table)) {
      try (FingerprintCache baseFingerprints =
          openFingerprintCache(inputs.localBase().orElseThrow(), key, table)) {
        Queue<BlockSet> unread = new ConcurrentLinkedQueue<>(baseHashes.dataBlocks());
        BitSet equal = newHashes.equalSegments(baseHashes);
        onAllProcessors(
            workerStop ->
                fillTable(unread, equal, table, baseFingerprints, newFingerprints, workerStop),
            stop);
      }
      fingerprintsForNextVersion = Optional.of(newFingerprints);
      computeAll(newHashes.changedSince(baseHashes), table, stop);
    }
  }

  private FingerprintCache openFingerprintCache(
      SnapshotId snapshot, Optional<CacheKey> key, FingerprintTable table) throws FailureException {
    try (UnlockedSnapshot unlocked = inputs.snapshots().openCached(snapshot)) {
      Path path = dependencies.cache().pagesPath(snapshot);
      return new FingerprintCache(
          key.map(cacheKey -> new SealedCacheFile(path, cacheKey.fileKey(unlocked.dataKey()))),
          unlocked.hashes(),
          table.bytesPerBlock());
    }
  }

  private FingerprintTable newTable(DiskHashes baseHashes, Optional<CacheKey> key)
      throws FailureException {
    try {
      if (!dependencies.cache().makeRoom(FingerprintTable.bytesFor(baseHashes.dataBytes()))) {
        throw new IOException("the disk is too full");
      }
      return new FingerprintTable(
          baseHashes.geometry(),
          key.map(CacheKey::pageHasher).orElseGet(() -> PageHasher.of(inputs.secret())),
          ReuseGranularity.ANY_BYTES,
          dependencies.cache().directory());
    } catch (IOException e) {
      throw PatchInputs.storageFailure(e);
    }
  }

  /**
   * Fills the table, and caches the fingerprints of unchanged blocks for the next version's patch.
   */
  private void fillTable(
      Queue<BlockSet> unread,
      BitSet equalSegments,
      FingerprintTable table,
      FingerprintCache baseFingerprints,
      FingerprintCache newFingerprints,
      StopSignal stop)
      throws FailureException {
    try (StoredDisk newDisk = inputs.snapshots().disk(inputs.snapshotId());
        DeltaBase base = inputs.openBase(newDisk.geometry())) {
      for (BlockSet next = unread.poll(); next != null; next = unread.poll()) {
        BlockSet blocks = next;
        byte[] fingerprints = baseFingerprints.read(blocks.segment());
        // Borrow from the buffer pool only as a semaphore, to limit how many processors all patches
        // use together.
        dependencies.pool().lenderFor(stop).lend(_ -> table.add(blocks, fingerprints, base, stop));
        if (equalSegments.get(blocks.segment())) {
          newFingerprints.write(blocks.segment(), fingerprints);
          continue;
        }
        Optional<BlockHashes> hashes = base.hashes(blocks.segment());
        if (hashes.isPresent()) {
          // A damaged segment of the newer disk must fail only its own patch file.
          newFingerprints.inherit(
              DeltaBase.of(newDisk).candidates(hashes.get()), blocks, fingerprints);
        }
      }
      if (!base.isPresent()) {
        throw new FailureException(FailureCode.UNSUPPORTED, "the older version cannot be read");
      }
    }
  }

  private void computeAll(List<BlockSet> changedBlocks, FingerprintTable table, StopSignal stop)
      throws FailureException {
    DeltaBaseIndex baseIndex = new DeltaBaseIndex(table, dependencies.memory().maxBytes(), stop);
    queue.addAll(changedBlocks.stream().map(BlockSet::segment).toList());
    long segmentBytes = changedBlocks.stream().mapToLong(BlockSet::bytes).max().orElse(0);
    onAllProcessors(workerStop -> computeQueuedSegments(baseIndex, segmentBytes, workerStop), stop);
  }

  private void computeQueuedSegments(DeltaBaseIndex baseIndex, long segmentBytes, StopSignal stop)
      throws FailureException {
    long lastBusyNanos = dependencies.runtime().nanoTime();
    // Compute unrequested segments ahead only while the transfer cache has room, so that they do
    // not evict patch files that sites have not fetched yet.
    boolean hasRoom = dependencies.cache().hasRoom(segmentBytes);
    while (true) {
      stop.check();
      OptionalInt next = queue.take(hasRoom);
      if (next.isPresent()) {
        queue.finish(next.getAsInt(), computeSegment(next.getAsInt(), baseIndex, stop));
        hasRoom = dependencies.cache().hasRoom(segmentBytes);
        lastBusyNanos = dependencies.runtime().nanoTime();
      } else if (queue.endIfIdle(
          dependencies.memory().hasWaiters()
              || dependencies.runtime().nanoTime() - lastBusyNanos > IDLE_TIMEOUT.toNanos())) {
        return;
      } else {
        try {
          queue.awaitChange(dependencies.runtime());
        } catch (InterruptedException e) {
          throw InterruptibleWaits.agentStopping(e);
        }
      }
    }
  }

  /**
   * Computes one segment's patch file, unless it is cached already. A {@code SOURCE_CORRUPT}
   * failure is returned instead of thrown, so that the other segments are still computed. Empty on
   * success.
   */
  private Optional<FailureException> computeSegment(
      int segment, DeltaBaseIndex baseIndex, StopSignal stop) throws FailureException {
    try {
      if (!Files.exists(
          dependencies.cache().patchPath(inputs.snapshotId(), segment, inputs.baseName()))) {
        Map<Integer, byte[]> fingerprints =
            inputs.computeSegment(
                segment, baseIndex, dependencies.cache(), dependencies.pool(), stop);
        fingerprintsForNextVersion.ifPresent(cache -> cache.add(segment, fingerprints));
        dependencies.segmentCounter().increment();
      }
      return Optional.empty();
    } catch (FailureException e) {
      if (e.code() != FailureCode.SOURCE_CORRUPT) {
        throw e;
      }
      return Optional.of(e);
    }
  }

  /**
   * Runs the work in parallel. Waits for all threads even after a failure, because they use the
   * page table.
   */
  private void onAllProcessors(Work work, StopSignal stop) throws FailureException {
    CountDownLatch ended = new CountDownLatch(dependencies.pool().capacity());
    for (int number = 1; number <= dependencies.pool().capacity(); number++) {
      startThread(
          "patch-" + inputs.snapshotId() + "-" + number, () -> runWorker(work), ended::countDown);
    }
    // Wait for all workers, and keep this thread from being reported as hung. After a failure, the
    // workers end when they next check their stop signal.
    InterruptibleWaits.await(
        dependencies.runtime(),
        ended::await,
        () -> workers.stream().filter(stop::equals).forEach(worker -> worker.silentSeconds.set(0)));
    stop.check();
  }

  /**
   * Starts a daemon thread that runs {@code work} and then {@code onFinished}, even if {@code work}
   * throws.
   */
  void startThread(String name, Runnable work, Runnable onFinished) {
    dependencies
        .runtime()
        .start(
            name,
            () -> {
              try {
                work.run();
              } finally {
                onFinished.run();
              }
            });
  }
}
