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
  private final Set<Entry> filled = new LinkedHashSet<>();
  private long bytes;
  private long aheadBytes;

  private record Key(Object disk, int block) {}

  static final class Entry {
    private final Key key;
    private final CompletableFuture<Optional<IOException>> ended = new CompletableFuture<>();
    private byte[] plain = {};
    private int aheadBytes;
    private boolean wasRead;

    private Entry(Key key) {
      this.key = key;
    }

    /**
     * Returns a future that completes when this block's fetch ends, with the error if the fetch
     * failed.
     */
    CompletableFuture<Optional<IOException>> ended() {
      return ended;
    }

    /** Copies a part of the block. Returns false if it has not arrived, or was dropped. */
    synchronized boolean copy(int from, byte[] into, int offset, int length) {
      if (plain.length > 0) {
        System.arraycopy(plain, from, into, offset, length);
      }
      return plain.length > 0;
    }

    private synchronized byte[] swap(byte[] other) {
      byte[] old = plain;
      plain = other;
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
   * {@link #giveUp}.
   *
   * @param ahead the block's size in bytes if it is fetched as read-ahead, and otherwise 0
   */
  synchronized Entry expect(Object disk, int block, int ahead) {
    Entry entry = new Entry(new Key(disk, block));
    entry.aheadBytes = ahead;
    aheadBytes += ahead;
    entries.put(entry.key, entry);
    return entry;
  }

  /**
   * Whether more read-ahead is allowed. It is capped at a quarter of the cache, so that readers do
   * not evict each other's unread blocks.
   */
  synchronized boolean hasRoomAhead() {
    return aheadBytes < maxBytes / 4;
  }

  /** Marks a block as most recently used. Returns true for the first read of the block. */
  synchronized boolean use(Entry entry) {
    if (filled.remove(entry)) {
      filled.add(entry);
    }
    endAhead(entry);
    boolean isFirst = !entry.wasRead;
    entry.wasRead = true;
    return isFirst;
  }

  synchronized boolean wasRead(Object disk, int block) {
    return find(disk, block).filter(entry -> entry.wasRead).isPresent();
  }

  /**
   * Fills a placeholder entry with a downloaded block, copying it into an array of {@code size}
   * bytes.
   */
  void fill(Entry entry, int size, VerifiedBlockBuffer block) {
    byte[] plain = makeRoom(size);
    System.arraycopy(block.plain(), 0, plain, 0, block.length());
    synchronized (this) {
      if (entries.get(entry.key) == entry) {
        bytes += size - entry.swap(plain).length;
        filled.add(entry);
      }
    }
    entry.ended.complete(Optional.empty());
  }

  private synchronized byte[] makeRoom(int size) {
    byte[] free = {};
    while (bytes > maxBytes && free.length != size) {
      free = remove(filled.iterator().next());
    }
    return free.length == size ? free : new byte[size];
  }

  /**
   * Removes the placeholder of a block that could not be fetched, and wakes the threads that wait
   * for it.
   */
  synchronized void giveUp(Entry entry, Optional<IOException> problem) {
    var unused = remove(entry);
    entry.ended.complete(problem);
  }

  synchronized void drop(Object disk) {
    for (Entry entry : List.copyOf(entries.values())) {
      if (entry.key.disk() == disk) {
        Arrays.fill(remove(entry), (byte) 0);
        entry.ended.complete(Optional.empty());
      }
    }
  }

  private byte[] remove(Entry entry) {
    entries.remove(entry.key, entry);
    filled.remove(entry);
    endAhead(entry);
    byte[] plain = entry.swap(new byte[0]);
    bytes -= plain.length;
    return plain;
  }

  private void endAhead(Entry entry) {
    aheadBytes -= entry.aheadBytes;
    entry.aheadBytes = 0;
  }
}
