package io.sealift.client.remote;

import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.FileDisk;
import io.sealift.blocks.transfer.BlockReadRequest;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Provides random access to a disk stored in a region. Holes are read without a network request,
 * and concurrent reads of one block share a request. Thread-safe.
 *
 * <p>A read waits during an outage, without a limit. It fails with {@code TICKET_REFUSED} after
 * access was revoked, with {@code SOURCE_CORRUPT} at a damaged block, and with {@code CANCELLED} at
 * an interrupt.
 */
public final class RemoteDisk implements FileDisk.SparseFile {
  /**
   * The maximum number of parallel fetches per disk. It is below the agent's limit per access key,
   * so that one stalled host cannot use up that limit.
   */
  private static final int MAX_CONNECTIONS = 4;

  /** The maximum number of read-ahead requests for a sequential reader. */
  private static final int MAX_READ_AHEAD_REQUESTS = 3;

  /**
   * The latency below which the agent counts as nearby. Random reads then fetch single blocks,
   * because batching costs more than it saves.
   */
  private static final long LOW_LATENCY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final SnapshotGeometry geometry;
  private final int blockBytes;
  private final int blocksPerRequest;

  // The blocks that hold data, numbered across the whole disk rather than within segments.
  private final BitSet dataBlocks = new BitSet();
  private final BlockSource source;
  private final BlockCache cache;
  private final ThreadPoolExecutor fetchExecutor =
      new ThreadPoolExecutor(
          MAX_CONNECTIONS,
          MAX_CONNECTIONS,
          1,
          TimeUnit.MINUTES,
          new LinkedBlockingQueue<>(),
          task -> new Thread(task, "block-fetch"));
  private volatile boolean isLowLatency;

  RemoteDisk(
      SnapshotGeometry geometry, List<BlockSet> blockSets, BlockSource source, BlockCache cache) {
    this.geometry = geometry;
    this.blockBytes = geometry.blockSizeBytes();
    this.blocksPerRequest = Math.max(1, BlockReadRequest.MAX_BYTES / blockBytes);
    this.source = source;
    this.cache = cache;
    for (BlockSet blocks : blockSets) {
      for (int block : blocks.numbers()) {
        dataBlocks.set(blockAt(geometry.blockOffset(blocks.segment(), block)));
      }
    }
    fetchExecutor.allowCoreThreadTimeOut(true);
  }

  @Override
  public long sizeBytes() {
    return geometry.sizeBytes();
  }

  @Override
  public long nextData(long position) {
    int block = dataBlocks.nextSetBit(blockAt(position));
    return Math.max(position, block < 0 ? sizeBytes() : (long) block * blockBytes);
  }

  @Override
  public long endOfData(long position) {
    return Math.min(sizeBytes(), (long) dataBlocks.nextClearBit(blockAt(position)) * blockBytes);
  }

  @Override
  public void read(long position, byte[] target, int offset, int length) throws FailureException {
    Objects.checkFromToIndex(position, position + length, sizeBytes());
    try {
      source.awaitPermission();
      for (int bytesRead = 0; bytesRead < length; ) {
        int block = blockAt(position + bytesRead);
        int offsetInBlock = (int) ((position + bytesRead) % blockBytes);
        int count = Math.min(length - bytesRead, blockBytes - offsetInBlock);
        if (dataBlocks.get(block)) {
          copyFromBlock(block, offsetInBlock, target, offset + bytesRead, count);
        } else {
          Arrays.fill(target, offset + bytesRead, offset + bytesRead + count, (byte) 0);
        }
        bytesRead += count;
      }
    } catch (InterruptedException | RejectedExecutionException e) {
      throw interrupted(e);
    }
  }

  static FailureException interrupted(Exception cause) {
    Thread.currentThread().interrupt();
    return new FailureException(FailureCode.CANCELLED, "the read was interrupted", cause);
  }

  private void copyFromBlock(int block, int offsetInBlock, byte[] target, int offset, int length)
      throws FailureException, InterruptedException {
    int attempts = 0;
    for (BlockCache.Entry entry = getOrRequest(block);
        !entry.copy(offsetInBlock, target, offset, length);
        entry = getOrRequest(block)) {
      Optional<IOException> failure = await(entry);
      if (failure.isPresent()) {
        source.recover(failure.get(), ++attempts);
      }
      source.awaitPermission();
    }
  }

  /**
   * Waits up to one second for a block to be fetched, and returns the error if the fetch failed.
   * The short timeout lets the caller recheck its read permission.
   */
  private static Optional<IOException> await(BlockCache.Entry entry) throws InterruptedException {
    try {
      return entry.completion().get(1, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      return Optional.empty();
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  private synchronized BlockCache.Entry getOrRequest(int block) {
    BlockCache.Entry entry =
        cache
            .find(this, block)
            .orElseGet(() ->
                request(
                    block,
                    isLowLatency && countSequentialReads(block, 2) < 2 ? 1 : blocksPerRequest,
                    0));
    if (cache.markRead(entry)) {
      readAhead(block);
    }
    return entry;
  }

  /**
   * Prefetches the following blocks. The read-ahead window grows with the length of the sequential
   * run.
   */
  private void readAhead(int block) {
    int sequentialBlocks = countSequentialReads(block, MAX_READ_AHEAD_REQUESTS * blocksPerRequest);
    int nextBlock = dataBlocks.nextSetBit(block + 1);
    for (int remaining = sequentialBlocks < blocksPerRequest ? 0 : sequentialBlocks;
        remaining > 0 && nextBlock >= 0 && cache.canReadAhead();
        remaining--) {
      if (cache.find(this, nextBlock).isEmpty()) {
        var _ = request(nextBlock, blocksPerRequest, blockBytes);
      }
      nextBlock = dataBlocks.nextSetBit(nextBlock + 1);
    }
  }

  /**
   * Detects sequential reading: counts the consecutive data blocks before {@code block} that were
   * recently read, up to {@code max}.
   */
  private int countSequentialReads(int block, int max) {
    int count = 0;
    for (int previous = dataBlocks.previousSetBit(block - 1);
        count < max && cache.wasRead(this, previous);
        previous = dataBlocks.previousSetBit(previous - 1)) {
      count++;
    }
    return count;
  }

  /**
   * Requests the uncached blocks in the range {@code [first, first + count)}, stopping at the end
   * of the segment. Returns the cache entry of the first requested block.
   *
   * @param aheadBytes the size of one block if this is read-ahead, and otherwise 0
   */
  private BlockCache.Entry request(int first, int count, int aheadBytes) {
    int segment = (int) ((long) first * blockBytes / geometry.segmentSizeBytes());
    int segmentFirstBlock = (int) geometry.firstBlock(segment);
    BitSet numbers = new BitSet();
    Queue<BlockCache.Entry> entries = new ArrayDeque<>();
    for (int block = first;
        block < Math.min(first + count, segmentFirstBlock + geometry.blocksIn(segment));
        block++) {
      if (dataBlocks.get(block) && cache.find(this, block).isEmpty()) {
        numbers.set(block - segmentFirstBlock);
        entries.add(cache.addPlaceholder(this, block, aheadBytes));
      }
    }
    BlockCache.Entry firstEntry = entries.element();
    fetchExecutor.execute(() -> fetch(new BlockSet(geometry, segment, numbers), entries));
    return firstEntry;
  }

  private void fetch(BlockSet blocks, Queue<BlockCache.Entry> pendingEntries) {
    long startNanos = System.nanoTime();
    IOException failure = new IOException("the request for blocks has ended early");
    try {
      source.fetch(
          blocks,
          block -> {
            if (System.nanoTime() - startNanos < LOW_LATENCY_NANOS) {
              isLowLatency = true;
            }
            cache.fill(pendingEntries.element(), blockBytes, block);
            pendingEntries.remove();
          });
    } catch (IOException e) {
      failure = e;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      // Fail only the first missing block. Threads waiting for later blocks request them again.
      for (BlockCache.Entry entry : pendingEntries) {
        cache.fail(entry, entry == pendingEntries.peek() ? Optional.of(failure) : Optional.empty());
      }
    }
  }

  private int blockAt(long position) {
    return Math.toIntExact(position / blockBytes);
  }

  void invalidateCache() {
    cache.invalidate(this);
  }

  void close() {
    fetchExecutor.shutdownNow();
    invalidateCache();
  }
}
