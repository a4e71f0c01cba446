package io.sealift.agent.patch;

import io.micrometer.core.instrument.Counter;
import io.sealift.agent.envelope.CacheKey;
import io.sealift.agent.snapshot.SiteCaches;
import io.sealift.agent.snapshot.StoredDisk;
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
import java.time.Duration;
import java.util.List;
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
  private static final Duration IDLE = Duration.ofMinutes(10);

  /** The resources that all patch computations of an agent share. */
  record Dependencies(
      RoleRuntime runtime,
      SiteCaches caches,
      PatchBufferPool pool,
      IndexMemoryBudget memory,
      Counter madeSegments) {
    TransferCache spare() {
      return caches.files();
    }
  }

  private final PatchInputs order;
  private final Dependencies tools;
  private final PatchQueue queue = new PatchQueue();
  private final Set<WorkerStopSignal> workers = ConcurrentHashMap.newKeySet();
  private volatile Runnable freeMemory = () -> {};
  private volatile boolean isGivenUp;

  /**
   * The stop signal of one worker thread. It also records the thread's activity, so that {@link
   * #watch} detects a hang.
   */
  private final class WorkerStopSignal implements StopSignal {
    private final AtomicInteger silentSeconds = new AtomicInteger();

    @Override
    public void check() throws FailureException {
      silentSeconds.set(0);
      queue.requireNoFailure();
    }

    @Override
    public boolean isGivenUp() {
      return isGivenUp;
    }
  }

  private interface Work {
    void run(StopSignal stop) throws FailureException;
  }

  PatchComputation(PatchInputs order, Dependencies tools) {
    this.order = order;
    this.tools = tools;
  }

  PatchQueue queue() {
    return queue;
  }

  /**
   * Indexes the older version, and computes patch files until all are done or sites stop requesting
   * them. Returns when all its threads have ended.
   */
  void run() {
    work(this::indexAndMake);
    freeMemory.run();
  }

  /**
   * Aborts the computation if a worker thread has hung for {@code limit}, so that the sites fetch
   * whole blocks instead. Must be called once a second.
   */
  void watch(Duration limit) {
    for (WorkerStopSignal worker : workers) {
      if (worker.silentSeconds.incrementAndGet() == limit.toSeconds()) {
        isGivenUp = true;
        fail(
            new FailureException(
                FailureCode.UNSUPPORTED, "a read or write for the patch does not return"));
        freeMemory.run();
      }
    }
  }

  // Catches everything: a bug must fail the sites' requests, or they would wait forever.
  @SuppressWarnings("checkstyle:IllegalCatch")
  private void work(Work work) {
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
        .addKeyValue("snapshotId", order.newer())
        .addKeyValue("reason", cause.getMessage())
        .log("cannot make a patch");
    queue.fail(cause);
  }

  private void indexAndMake(StopSignal stop) throws FailureException {
    DiskHashes newer = order.snapshots().hashes(order.newer());
    if (order.surveyed().isPresent()) {
      FingerprintTable table = order.surveyed().get().table().orElseThrow();
      freeMemory = tools.memory().take(table.dataBytes(), stop);
      makeAll(newer.dataBlocks(), table, stop);
      return;
    }
    DiskHashes older = order.snapshots().hashes(order.held().orElseThrow());
    freeMemory = tools.memory().take(older.dataBytes(), stop);
    Optional<CacheKey> key = tools.caches().key().get();
    try (FingerprintTable table = newTable(older, key)) {
      try (FingerprintCache ofOlder = cacheOf(order.held().orElseThrow(), key, table);
          FingerprintCache ofNewer = cacheOf(order.newer(), key, table)) {
        Queue<BlockSet> unread = new ConcurrentLinkedQueue<>(older.dataBlocks());
        onAllProcessors(own -> read(unread, table, ofOlder, ofNewer, own), stop);
      }
      makeAll(newer.changedSince(older), table, stop);
    }
  }

  private FingerprintCache cacheOf(
      SnapshotId snapshot, Optional<CacheKey> key, FingerprintTable table) throws FailureException {
    return new FingerprintCache(
        tools.spare(), key, order.snapshots().openCached(snapshot), table.bytesPerBlock());
  }

  private FingerprintTable newTable(DiskHashes older, Optional<CacheKey> key)
      throws FailureException {
    try {
      if (!tools.spare().makeRoom(FingerprintTable.bytesFor(older.dataBytes()))) {
        throw new IOException("the disk is too full");
      }
      return new FingerprintTable(
          older.geometry(),
          key.map(CacheKey::pageHasher).orElseGet(() -> PageHasher.of(order.secret())),
          ReuseGranularity.ANY_BYTES,
          tools.spare().directory());
    } catch (IOException e) {
      throw PatchInputs.notStored(e);
    }
  }

  /**
   * Fills the table, and caches the fingerprints of unchanged blocks for the next version's patch.
   */
  private void read(
      Queue<BlockSet> unread,
      FingerprintTable table,
      FingerprintCache ofOlder,
      FingerprintCache ofNewer,
      StopSignal stop)
      throws FailureException {
    try (StoredDisk newer = order.snapshots().disk(order.newer());
        DeltaBase older = order.openOlder(newer.geometry())) {
      for (BlockSet next = unread.poll(); next != null; next = unread.poll()) {
        BlockSet blocks = next;
        byte[] prints = ofOlder.read(blocks.segment());
        // Borrow from the buffer pool only as a semaphore, to limit how many processors all patches
        // use together.
        tools.pool().lenderFor(stop).lend(unused -> table.add(blocks, prints, older, stop));
        Optional<BlockHashes> hashes = older.hashes(blocks.segment());
        if (hashes.isPresent()) {
          // A damaged segment of the newer disk must fail only its own patch file.
          ofNewer.inherit(DeltaBase.of(newer).candidates(hashes.get()), blocks, prints);
        }
      }
      if (!older.isPresent()) {
        throw new FailureException(FailureCode.UNSUPPORTED, "the older version cannot be read");
      }
    }
  }

  private void makeAll(List<BlockSet> changed, FingerprintTable table, StopSignal stop)
      throws FailureException {
    DeltaBaseIndex pages = new DeltaBaseIndex(table, tools.memory().maxBytes(), stop);
    queue.addAll(changed.stream().map(BlockSet::segment).toList());
    long segmentBytes = changed.stream().mapToLong(BlockSet::bytes).max().orElse(0);
    onAllProcessors(own -> makeNext(pages, segmentBytes, own), stop);
  }

  private void makeNext(DeltaBaseIndex pages, long segmentBytes, StopSignal stop)
      throws FailureException {
    long busyAt = tools.runtime().nanoTime();
    // Compute unrequested segments ahead only while the transfer cache has room, so that they do
    // not evict patch files that sites have not fetched yet.
    boolean hasRoom = tools.spare().hasRoom(segmentBytes);
    while (true) {
      stop.check();
      OptionalInt next = queue.take(hasRoom);
      if (next.isPresent()) {
        queue.finish(next.getAsInt(), make(next.getAsInt(), pages, stop));
        hasRoom = tools.spare().hasRoom(segmentBytes);
        busyAt = tools.runtime().nanoTime();
      } else if (queue.endIfIdle(
          tools.memory().isWanted() || tools.runtime().nanoTime() - busyAt > IDLE.toNanos())) {
        return;
      } else {
        try {
          queue.pause(tools.runtime());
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
  private Optional<FailureException> make(int segment, DeltaBaseIndex pages, StopSignal stop)
      throws FailureException {
    try {
      if (!Files.exists(tools.spare().patch(order.newer(), segment, order.older()))) {
        order.make(segment, pages, tools.spare(), tools.pool(), stop);
        tools.madeSegments().increment();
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
    CountDownLatch ended = new CountDownLatch(tools.pool().count());
    for (int number = 1; number <= tools.pool().count(); number++) {
      start("patch-" + order.newer() + "-" + number, () -> work(work), ended::countDown);
    }
    // Wait for all workers, and keep this thread from being reported as hung. After a failure, the
    // workers end when they next check their stop signal.
    InterruptibleWaits.await(
        tools.runtime(),
        ended::await,
        () -> workers.stream().filter(stop::equals).forEach(own -> own.silentSeconds.set(0)));
    stop.check();
  }

  /**
   * Starts a daemon thread that runs {@code work} and then {@code afterwards}, even if {@code work}
   * throws.
   */
  void start(String name, Runnable work, Runnable afterwards) {
    tools
        .runtime()
        .start(
            name,
            () -> {
              try {
                work.run();
              } finally {
                afterwards.run();
              }
            });
  }
}
