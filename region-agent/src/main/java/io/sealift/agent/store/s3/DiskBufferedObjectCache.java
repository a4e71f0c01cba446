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
  static final Duration IDLE_TIMEOUT = Duration.ofSeconds(20);

  private final ScratchSpace space;
  private final InstantSource clock;
  private final Map<String, RefCountedObject> objects = new HashMap<>();

  DiskBufferedObjectCache(ScratchSpace space, InstantSource clock) {
    this.space = space;
    this.clock = clock;
  }

  /**
   * Returns a reader for the cached object, which the caller must close exactly once. Empty if
   * there is not enough scratch space.
   *
   * @param opener opens the whole object in the bucket; called only on a cache miss
   */
  Optional<StoredFile> open(String name, long bytes, LostObjectDetector.Read<StoredFile> opener)
      throws StoreException {
    Optional<StoredFile> cached = acquireCached(name);
    if (cached.isPresent()) {
      return cached;
    }
    Optional<FileChannel> file = space.newReadBufferFile(bytes);
    if (file.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          add(name, new RefCountedObject(new DiskBufferedObject(opener.get(), file.get()))));
    } catch (StoreException e) {
      ScratchSpace.delete(file.get());
      throw e;
    }
  }

  private synchronized Optional<StoredFile> acquireCached(String name) {
    return Optional.ofNullable(objects.get(name))
        .filter(cachedObject -> !cachedObject.object.hasFailed())
        .map(RefCountedObject::retain);
  }

  private StoredFile add(String name, RefCountedObject cachedObject) {
    StoredFile reader = cachedObject.retain();
    RefCountedObject replaced;
    synchronized (this) {
      replaced = objects.put(name, cachedObject);
    }
    if (replaced != null) {
      replaced.close();
    }
    return reader;
  }

  /** Evicts the cached objects with this name prefix, so that later reads go to the bucket. */
  void evict(String prefix) {
    remove((name, cachedObject) -> name.startsWith(prefix)).forEach(RefCountedObject::close);
  }

  void closeIdle() {
    Instant cutoff = clock.instant().minus(IDLE_TIMEOUT);
    remove((name, cachedObject) ->
            cachedObject.referenceCount.get() == 1 && !cachedObject.usedAt.isAfter(cutoff))
        .forEach(RefCountedObject::close);
  }

  private synchronized List<RefCountedObject> remove(BiPredicate<String, RefCountedObject> filter) {
    List<RefCountedObject> removed = new ArrayList<>();
    objects
        .entrySet()
        .removeIf(entry ->
            filter.test(entry.getKey(), entry.getValue()) && removed.add(entry.getValue()));
    return removed;
  }

  /**
   * A reference-counted cached object, which is closed when the cache and all readers have released
   * it.
   */
  private final class RefCountedObject implements StoredFile {
    private final DiskBufferedObject object;
    private final AtomicInteger referenceCount = new AtomicInteger(1);
    private volatile Instant usedAt = clock.instant();

    RefCountedObject(DiskBufferedObject object) {
      this.object = object;
    }

    StoredFile retain() {
      referenceCount.incrementAndGet();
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
      if (referenceCount.decrementAndGet() == 0) {
        object.close();
      }
    }
  }
}
