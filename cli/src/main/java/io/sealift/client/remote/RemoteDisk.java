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
  private static final int CONNECTIONS = 4;

  /** The maximum number of read-ahead requests for a sequential reader. */
  private static final int REQUESTS_AHEAD = 3;

  /**
   * The latency below which the agent counts as nearby. Random reads then fetch single blocks,
   * because batching costs more than it saves.
   */
  private static final long NEAR_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final SnapshotGeometry geometry;
  private final int blockBytes;
  private final int blocksInRequest;

  // The blocks that hold data, numbered across the whole disk rather than within segments.
  private final BitSet data = new BitSet();
  private final BlockSource source;
  private final BlockCache cache;
  private final ThreadPoolExecutor fetching =
      new ThreadPoolExecutor(
          CONNECTIONS,
          CONNECTIONS,
          1,
          TimeUnit.MINUTES,
          new LinkedBlockingQueue<>(),
          task -> new Thread(task, "block-fetch"));
  private volatile boolean isNear;

  RemoteDisk(SnapshotGeometry geometry, List<BlockSet> map, BlockSource source, BlockCache cache) {
    this.geometry = geometry;
    this.blockBytes = geometry.blockSizeBytes();
    this.blocksInRequest = Math.max(1, BlockReadRequest.MAX_BYTES / blockBytes);
    this.source = source;
    this.cache = cache;
    for (BlockSet blocks : map) {
      for (int block : blocks.numbers()) {
        data.set(blockAt(geometry.blockOffset(blocks.segment(), block)));
      }
    }
    fetching.allowCoreThreadTimeOut(true);
  }

  @Override
  public long sizeBytes() {
    return geometry.sizeBytes();
  }

  @Override
  public long nextData(long position) {
    int block = data.nextSetBit(blockAt(position));
    return Math.max(position, block < 0 ? sizeBytes() : (long) block * blockBytes);
  }

  @Override
  public long endOfData(long position) {
    return Math.min(sizeBytes(), (long) data.nextClearBit(blockAt(position)) * blockBytes);
  }

  @Override
  public void read(long position, byte[] into, int offset, int length) throws FailureException {
    Objects.checkFromToIndex(position, position + length, sizeBytes());
    try {
      source.awaitPermission();
      for (int done = 0; done < length; ) {
        int block = blockAt(position + done);
        int from = (int) ((position + done) % blockBytes);
        int count = Math.min(length - done, blockBytes - from);
        if (data.get(block)) {
          copy(block, from, into, offset + done, count);
        } else {
          Arrays.fill(into, offset + done, offset + done + count, (byte) 0);
        }
        done += count;
      }
    } catch (InterruptedException | RejectedExecutionException e) {
      throw interrupted(e);
    }
  }

  static FailureException interrupted(Exception cause) {
    Thread.currentThread().interrupt();
    return new FailureException(FailureCode.CANCELLED, "the read was interrupted", cause);
  }

  private void copy(int block, int from, byte[] into, int offset, int length)
      throws FailureException, InterruptedException {
    int tries = 0;
    for (BlockCache.Entry entry = entry(block);
        !entry.copy(from, into, offset, length);
        entry = entry(block)) {
      Optional<IOException> problem = await(entry);
      if (problem.isPresent()) {
        source.recover(problem.get(), ++tries);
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
      return entry.ended().get(1, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      return Optional.empty();
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  private synchronized BlockCache.Entry entry(int block) {
    BlockCache.Entry entry =
        cache
            .find(this, block)
            .orElseGet(
                () -> request(block, isNear && readBefore(block, 2) < 2 ? 1 : blocksInRequest, 0));
    if (cache.use(entry)) {
      readAhead(block);
    }
    return entry;
  }

  /**
   * Prefetches the following blocks. The read-ahead window grows with the length of the sequential
   * run.
   */
  private void readAhead(int block) {
    int run = readBefore(block, REQUESTS_AHEAD * blocksInRequest);
    int next = data.nextSetBit(block + 1);
    for (int left = run < blocksInRequest ? 0 : run;
        left > 0 && next >= 0 && cache.hasRoomAhead();
        left--) {
      if (cache.find(this, next).isEmpty()) {
        var unused = request(next, blocksInRequest, blockBytes);
      }
      next = data.nextSetBit(next + 1);
    }
  }

  /**
   * Detects sequential reading: counts the consecutive data blocks before {@code block} that were
   * recently read, up to {@code most}.
   */
  private int readBefore(int block, int most) {
    int count = 0;
    for (int before = data.previousSetBit(block - 1);
        count < most && cache.wasRead(this, before);
        before = data.previousSetBit(before - 1)) {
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
    int start = (int) geometry.firstBlock(segment);
    BitSet numbers = new BitSet();
    Queue<BlockCache.Entry> entries = new ArrayDeque<>();
    for (int block = first;
        block < Math.min(first + count, start + geometry.blocksIn(segment));
        block++) {
      if (data.get(block) && cache.find(this, block).isEmpty()) {
        numbers.set(block - start);
        entries.add(cache.expect(this, block, aheadBytes));
      }
    }
    BlockCache.Entry wanted = entries.element();
    fetching.execute(() -> fetch(new BlockSet(geometry, segment, numbers), entries));
    return wanted;
  }

  private void fetch(BlockSet blocks, Queue<BlockCache.Entry> missing) {
    long began = System.nanoTime();
    IOException problem = new IOException("the request for blocks has ended early");
    try {
      source.fetch(
          blocks,
          block -> {
            if (System.nanoTime() - began < NEAR_NANOS) {
              isNear = true;
            }
            cache.fill(missing.element(), blockBytes, block);
            missing.remove();
          });
    } catch (IOException e) {
      problem = e;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      // Fail only the first missing block. Threads waiting for later blocks request them again.
      for (BlockCache.Entry entry : missing) {
        cache.giveUp(entry, entry == missing.peek() ? Optional.of(problem) : Optional.empty());
      }
    }
  }

  private int blockAt(long position) {
    return Math.toIntExact(position / blockBytes);
  }

  void forget() {
    cache.drop(this);
  }

  void close() {
    fetching.shutdownNow();
    forget();
  }
}
