package io.sealift.client.remote;

import io.sealift.blocks.disk.VerifiedBlockBuffer;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * An in-memory LRU cache of the decrypted blocks of all disks. It reuses evicted arrays, because
 * garbage collecting them would halve the download speed. Thread-safe.
 */
final class BlockCache {
  private final long maxBytes;
  private final Map<Key, Entry> entries = new HashMap<>();

  // The entries that hold data, least recently used first.
  private final Set<Entry> lruEntries = new LinkedHashSet<>();
  private long usedBytes;
  private long readAheadBytes;

  private record Key(Object disk, int block) {}

  static final class Entry {
    private final Key key;
    private final CompletableFuture<Optional<IOException>> completion = new CompletableFuture<>();
    private byte[] plain = {};
    private int readAheadBytes;
    private boolean wasRead;

    private Entry(Key key) {
      this.key = key;
    }

    /**
     * Returns a future that completes when this block's fetch ends, with the error if the fetch
     * failed.
     */
    CompletableFuture<Optional<IOException>> completion() {
      return completion;
    }

    /** Copies a part of the block. Returns false if it has not arrived, or was dropped. */
    synchronized boolean copy(int from, byte[] target, int offset, int length) {
      if (plain.length > 0) {
        System.arraycopy(plain, from, target, offset, length);
      }
      return plain.length > 0;
    }

    private synchronized byte[] swap(byte[] replacement) {
      byte[] old = plain;
      plain = replacement;
      return old;
    }
  }

  BlockCache(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  synchronized Optional<Entry> find(Object disk, int block) {
    return Optional.ofNullable(entries.get(new Key(disk, block)));
  }

  /**
   * Adds a placeholder for a block that is being fetched. The caller must {@link #fill} it or
   * {@link #fail}.
   *
   * @param prefetchBytes the block's size in bytes if it is fetched as read-ahead, and otherwise 0
   */
  synchronized Entry addPlaceholder(Object disk, int block, int prefetchBytes) {
    Entry entry = new Entry(new Key(disk, block));
    entry.readAheadBytes = prefetchBytes;
    readAheadBytes += prefetchBytes;
    entries.put(entry.key, entry);
    return entry;
  }

  /**
   * Whether more read-ahead is allowed. It is capped at a quarter of the cache, so that readers do
   * not evict each other's unread blocks.
   */
  synchronized boolean canReadAhead() {
    return readAheadBytes < maxBytes / 4;
  }

  /** Marks a block as most recently used. Returns true for the first read of the block. */
  synchronized boolean markRead(Entry entry) {
    if (lruEntries.remove(entry)) {
      lruEntries.add(entry);
    }
    releaseReadAhead(entry);
    boolean isFirstRead = !entry.wasRead;
    entry.wasRead = true;
    return isFirstRead;
  }

  synchronized boolean wasRead(Object disk, int block) {
    return find(disk, block).filter(entry -> entry.wasRead).isPresent();
  }

  /**
   * Fills a placeholder entry with a downloaded block, copying it into an array of {@code size}
   * bytes.
   */
  void fill(Entry entry, int size, VerifiedBlockBuffer block) {
    byte[] plain = evictAndAllocate(size);
    System.arraycopy(block.plain(), 0, plain, 0, block.length());
    synchronized (this) {
      if (entries.get(entry.key) == entry) {
        usedBytes += size - entry.swap(plain).length;
        lruEntries.add(entry);
      }
    }
    entry.completion.complete(Optional.empty());
  }

  private synchronized byte[] evictAndAllocate(int size) {
    byte[] evicted = {};
    while (usedBytes > maxBytes && evicted.length != size) {
      evicted = remove(lruEntries.iterator().next());
    }
    return evicted.length == size ? evicted : new byte[size];
  }

  /**
   * Removes the placeholder of a block that could not be fetched, and wakes the threads that wait
   * for it.
   */
  synchronized void fail(Entry entry, Optional<IOException> failure) {
    var _ = remove(entry);
    entry.completion.complete(failure);
  }

  @SuppressWarnings(
      "ReferenceEquality") // Each open disk owns its blocks, even beside an equal one.
  synchronized void invalidate(Object disk) {
    for (Entry entry : List.copyOf(entries.values())) {
      if (entry.key.disk() == disk) {
        Arrays.fill(remove(entry), (byte) 0);
        entry.completion.complete(Optional.empty());
      }
    }
  }

  private byte[] remove(Entry entry) {
    entries.remove(entry.key, entry);
    lruEntries.remove(entry);
    releaseReadAhead(entry);
    byte[] plain = entry.swap(new byte[0]);
    usedBytes -= plain.length;
    return plain;
  }

  private void releaseReadAhead(Entry entry) {
    readAheadBytes -= entry.readAheadBytes;
    entry.readAheadBytes = 0;
  }
}
