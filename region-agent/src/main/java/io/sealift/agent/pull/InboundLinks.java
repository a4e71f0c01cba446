package io.sealift.agent.pull;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import io.sealift.agent.attempt.LinkConnectionScaler;
import io.sealift.agent.attempt.TransferMemoryBudget;
import io.sealift.blocks.transfer.LinkSpeedEstimator;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.runtime.schedule.Time;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Tracks the connections and measured speed of the network link from each source region. Shared by
 * all attempts. Thread-safe.
 */
public final class InboundLinks {
  /**
   * The state that all attempts share about the network link from one source region.
   *
   * @param speeds how fast one connection is, as each job has measured it
   * @param exchangeLock the lock that lets one attempt at a time run a fingerprint exchange
   */
  record Link(
      LinkConnectionScaler connections,
      LoadingCache<CopyJobId, LinkSpeedEstimator> speeds,
      ThroughputEstimator throughput,
      Lock exchangeLock) {}

  private static final int MAX_JOBS = 256;

  private final Time time;
  private final Map<RegionId, Link> links = new ConcurrentHashMap<>();
  private final Semaphore extraConnections;
  private final PartialReads partialReads;

  public InboundLinks(Time time, TransferMemoryBudget memory) {
    this.time = time;
    this.extraConnections = new Semaphore(memory.maxExtraConnections());
    this.partialReads = new PartialReads(memory.partialReadBytes());
  }

  PartialReads partialReads() {
    return partialReads;
  }

  Link from(RegionId region) {
    return links.computeIfAbsent(
        region,
        id ->
            new Link(
                new LinkConnectionScaler(extraConnections),
                Caffeine.newBuilder()
                    .maximumSize(MAX_JOBS)
                    .executor(Runnable::run)
                    .build(job -> new LinkSpeedEstimator(time)),
                new ThroughputEstimator(),
                new ReentrantLock()));
  }

  /** How fast the last copies from the region arrived, in bytes per second. */
  public Optional<Long> rateFrom(RegionId region) {
    return from(region).throughput().bytesPerSecond();
  }

  /**
   * Whether the round trip to this region is so long that an attempt may need several connections.
   */
  public boolean hasHighLatency(RegionId region) {
    return from(region).connections().hasHighLatency();
  }
}
