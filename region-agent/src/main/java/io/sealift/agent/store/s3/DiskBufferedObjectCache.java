package io.sealift.agent.store.s3;

import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.StoredFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;

/**
 * Caches the segment objects that other regions are downloading in ranges. On a slow link, a
 * segment is fetched in over 100 ranges, and each would otherwise cost an S3 request. Thread-safe.
 */
final class DiskBufferedObjectCache {
  static final Duration IDLE = Duration.ofSeconds(20);

  private final ScratchSpace space;
  private final InstantSource clock;
  private final Map<String, RefCountedObject> open = new HashMap<>();

  DiskBufferedObjectCache(ScratchSpace space, InstantSource clock) {
    this.space = space;
    this.clock = clock;
  }

  /**
   * Returns a reader for the cached object, which the caller must close exactly once. Empty if
   * there is not enough scratch space.
   *
   * @param whole opens the whole object in the bucket; called only on a cache miss
   */
  Optional<StoredFile> open(String name, long bytes, LostObjectDetector.Read<StoredFile> whole)
      throws StoreException {
    Optional<StoredFile> known = join(name);
    if (known.isPresent()) {
      return known;
    }
    Optional<FileChannel> file = space.newSpareFile(bytes);
    if (file.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          add(name, new RefCountedObject(new DiskBufferedObject(whole.get(), file.get()))));
    } catch (StoreException e) {
      ScratchSpace.delete(file.get());
      throw e;
    }
  }

  private synchronized Optional<StoredFile> join(String name) {
    return Optional.ofNullable(open.get(name))
        .filter(shared -> !shared.object.hasFailed())
        .map(RefCountedObject::use);
  }

  private StoredFile add(String name, RefCountedObject shared) {
    StoredFile used = shared.use();
    RefCountedObject replaced;
    synchronized (this) {
      replaced = open.put(name, shared);
    }
    if (replaced != null) {
      replaced.close();
    }
    return used;
  }

  /** Evicts the cached objects with this name prefix, so that later reads go to the bucket. */
  void forget(String prefix) {
    remove((name, shared) -> name.startsWith(prefix)).forEach(RefCountedObject::close);
  }

  void closeIdle() {
    Instant limit = clock.instant().minus(IDLE);
    remove((name, shared) -> shared.users.get() == 1 && !shared.usedAt.isAfter(limit))
        .forEach(RefCountedObject::close);
  }

  private synchronized List<RefCountedObject> remove(BiPredicate<String, RefCountedObject> chosen) {
    List<RefCountedObject> removed = new ArrayList<>();
    open.entrySet()
        .removeIf(
            entry ->
                chosen.test(entry.getKey(), entry.getValue()) && removed.add(entry.getValue()));
    return removed;
  }

  /**
   * A reference-counted cached object, which is closed when the cache and all readers have released
   * it.
   */
  private final class RefCountedObject implements StoredFile {
    private final DiskBufferedObject object;
    private final AtomicInteger users = new AtomicInteger(1);
    private volatile Instant usedAt = clock.instant();

    RefCountedObject(DiskBufferedObject object) {
      this.object = object;
    }

    StoredFile use() {
      users.incrementAndGet();
      return this;
    }

    @Override
    public long lengthBytes() {
      return object.lengthBytes();
    }

    @Override
    public void read(ByteBuffer target, long position) throws StoreException {
      object.read(target, position);
    }

    @Override
    public void close() {
      usedAt = clock.instant();
      if (users.decrementAndGet() == 0) {
        object.close();
      }
    }
  }
}
