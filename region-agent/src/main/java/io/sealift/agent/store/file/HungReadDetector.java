package io.sealift.agent.store.file;

import io.sealift.agent.store.StoreException;
import io.sealift.model.FailureCode;
import io.sealift.model.SnapshotId;
import io.sealift.runtime.schedule.Scheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks a store's running reads, to detect those that hang. Java cannot end a thread that waits
 * for a disk, so further reads of the same part of a snapshot are refused. A snapshot has two
 * parts: its manifest, and all its segments.
 *
 * <p>If a read hangs while health probes of the store succeed, its file counts as damaged. Safe for
 * use by many threads.
 */
final class HungReadDetector {
  private static final Logger LOGGER = LoggerFactory.getLogger(HungReadDetector.class);

  /**
   * The maximum number of concurrent slow reads per snapshot, counted separately for its manifest
   * and its segments. Further reads are refused.
   */
  private static final int MAX_SLOW_READS = 4;

  /** A health check of the whole store, which fails or hangs unless the store works. */
  @FunctionalInterface
  interface Probe {
    void run() throws IOException, StoreException;
  }

  @FunctionalInterface
  interface Read<T> {
    T get() throws IOException;
  }

  private record SnapshotPart(SnapshotId snapshot, boolean isManifest) {}

  /** A manifest or segment file, with reads that are monitored for hangs. */
  final class WatchedFile {
    private final SnapshotPart part;
    private final int segment;

    private WatchedFile(SnapshotPart part, int segment) {
      this.part = part;
      this.segment = segment;
    }

    /** The file's name in messages. */
    String name() {
      return (part.isManifest() ? "the manifest" : "segment " + segment)
          + " of snapshot "
          + part.snapshot();
    }

    /**
     * Runs an open or a read of the file.
     *
     * @throws StoreException with {@code SOURCE_CORRUPT} if an earlier read still hangs although
     *     the store is healthy, or {@code STALLED} if several reads hang for an unknown reason
     */
    <T> T read(Read<T> read) throws IOException, StoreException {
      @Nullable Refusal refusal = refusals.get(part);
      if (refusal != null && inFlightReads.contains(refusal.inFlight())) {
        throw new StoreException(
            refusal.code(),
            "a read of %s does not return".formatted(refusal.inFlight().file.name()));
      }
      InFlightRead inFlight = new InFlightRead(this);
      inFlightReads.add(inFlight);
      try {
        return read.get();
      } finally {
        inFlightReads.remove(inFlight);
      }
    }
  }

  /** A read in progress. Only the watchdog thread accesses its counters. */
  private static final class InFlightRead {
    final WatchedFile file;
    long elapsedSeconds;

    /**
     * For how many seconds this read has stayed blocked while health probes of the store succeeded.
     */
    long secondsHungWhileHealthy;

    InFlightRead(WatchedFile file) {
      this.file = file;
    }
  }

  private record Refusal(InFlightRead inFlight, FailureCode code) {}

  private final Set<InFlightRead> inFlightReads = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean isProbing = new AtomicBoolean();
  private final AtomicBoolean hasProbeSucceeded = new AtomicBoolean();
  private volatile Map<SnapshotPart, Refusal> refusals = Map.of();

  WatchedFile manifest(SnapshotId snapshot) {
    return new WatchedFile(new SnapshotPart(snapshot, true), 0);
  }

  WatchedFile segment(SnapshotId snapshot, int segment) {
    return new WatchedFile(new SnapshotPart(snapshot, false), segment);
  }

  /**
   * Passes to {@code onHang} each read that has hung for half of {@code hangTimeout} while the
   * store otherwise works. Call it once a second: it counts calls instead of reading a clock,
   * because the process may have been suspended.
   */
  synchronized void checkForHangs(
      Scheduler scheduler, Duration hangTimeout, Probe probe, ObjIntConsumer<SnapshotId> onHang) {
    // Mark the file as damaged before the attempt times out, so the retry does not hang too.
    long damageSeconds = hangTimeout.toSeconds() / 2;
    long slowSeconds = Math.max(2, hangTimeout.toSeconds() / 8);
    boolean probeSucceeded = hasProbeSucceeded.getAndSet(false);
    boolean needsProbe = false;
    Map<SnapshotPart, Integer> slowReadCounts = new HashMap<>();
    Map<SnapshotPart, Refusal> newRefusals = new HashMap<>();
    List<WatchedFile> damagedFiles = new ArrayList<>();
    for (InFlightRead inFlight :
        inFlightReads.stream().sorted(Comparator.comparing(read -> read.file.name())).toList()) {
      SnapshotPart part = inFlight.file.part;
      inFlight.elapsedSeconds++;
      if (probeSucceeded
          && inFlight.elapsedSeconds > 2
          && ++inFlight.secondsHungWhileHealthy == damageSeconds) {
        damagedFiles.add(inFlight.file);
      }
      if (inFlight.secondsHungWhileHealthy >= damageSeconds) {
        newRefusals.put(part, new Refusal(inFlight, FailureCode.SOURCE_CORRUPT));
        continue;
      }
      needsProbe |= inFlight.elapsedSeconds >= 2;
      if (inFlight.elapsedSeconds >= slowSeconds
          && slowReadCounts.merge(part, 1, Integer::sum) >= MAX_SLOW_READS) {
        newRefusals.putIfAbsent(part, new Refusal(inFlight, FailureCode.STALLED));
      }
    }
    refusals = newRefusals;
    for (WatchedFile file : damagedFiles) {
      LOGGER.atError().addKeyValue("file", file.name()).log("a read hangs in a store that works");
      onHang.accept(file.part.snapshot(), file.segment);
    }
    if (needsProbe && isProbing.compareAndSet(false, true)) {
      scheduler.start("store-probe", () -> runProbe(probe));
    }
  }

  private void runProbe(Probe probe) {
    try {
      probe.run();
      hasProbeSucceeded.set(true);
    } catch (IOException | StoreException e) {
      LOGGER.atDebug().setCause(e).log("the store failed a probe");
    } finally {
      isProbing.set(false);
    }
  }
}
