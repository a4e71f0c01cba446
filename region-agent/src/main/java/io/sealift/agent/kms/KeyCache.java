package io.sealift.agent.kms;

import io.sealift.agent.envelope.DataKey;
import io.sealift.copy.FailureException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps data keys for a few minutes, so that not every segment or request needs a key service. A
 * key is wiped when it has expired and is no longer in use. Safe for use by many threads.
 *
 * @param <N> the name of a key
 */
public final class KeyCache<N> implements AutoCloseable {
  private static final Duration KEPT = Duration.ofMinutes(5);
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(5);

  /** Returns a new copy of a data key. The cache closes it. */
  @FunctionalInterface
  public interface Source {
    DataKey get() throws FailureException;
  }

  /** The use of one key. Closing it ends the use. */
  public static final class Lease implements AutoCloseable {
    private final Entry entry;
    private boolean closed;

    private Lease(Entry entry) {
      this.entry = entry;
    }

    /** The key. The user must not close it. */
    public DataKey dataKey() {
      return entry.dataKey;
    }

    @Override
    public void close() {
      if (!closed) {
        closed = true;
        entry.release();
      }
    }
  }

  private static final class Entry {
    private final DataKey dataKey;
    private final Instant expires;
    private int uses;
    private boolean dropped;

    Entry(DataKey dataKey, Instant expires) {
      this.dataKey = dataKey;
      this.expires = expires;
    }

    synchronized Lease lease() {
      uses++;
      return new Lease(this);
    }

    synchronized void release() {
      uses--;
      wipeIfDone();
    }

    synchronized void drop() {
      dropped = true;
      wipeIfDone();
    }

    private void wipeIfDone() {
      if (dropped && uses == 0) {
        dataKey.close();
      }
    }
  }

  private final InstantSource clock;

  // Guarded by itself. An entry in the map is not dropped.
  private final Map<N, Entry> entries = new HashMap<>();
  private final Map<N, CountDownLatch> leasing = new ConcurrentHashMap<>();

  public KeyCache(InstantSource clock) {
    this.clock = clock;
  }

  /**
   * Returns a key from the cache, or else from the source. If another thread is getting the same
   * key, waits up to five seconds for it, because each use of the source is audited.
   */
  public Lease lease(N name, Source source) throws FailureException {
    dropExpired();
    CountDownLatch done = new CountDownLatch(1);
    @Nullable CountDownLatch earlier = leasing.putIfAbsent(name, done);
    try {
      if (earlier != null) {
        await(earlier);
      }
      synchronized (entries) {
        @Nullable Entry known = entries.get(name);
        if (known != null) {
          return known.lease();
        }
      }
      return renew(name, source);
    } finally {
      leasing.remove(name, done);
      done.countDown();
    }
  }

  // The wait is limited, so that one source that hangs does not stop all users of the key.
  private static void await(CountDownLatch earlier) {
    try {
      var unused = earlier.await(LONGEST_WAIT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns a key from the source. */
  public Lease renew(N name, Source source) throws FailureException {
    Entry entry = new Entry(source.get(), clock.instant().plus(KEPT));
    Lease lease = entry.lease();
    synchronized (entries) {
      @Nullable Entry older = entries.put(name, entry);
      if (older != null) {
        older.drop();
      }
    }
    return lease;
  }

  /** Wipes expired keys. Must be called regularly, so that no key stays in memory much longer. */
  public void dropExpired() {
    drop(clock.instant());
  }

  private void drop(Instant now) {
    synchronized (entries) {
      for (Iterator<Entry> each = entries.values().iterator(); each.hasNext(); ) {
        Entry entry = each.next();
        if (!entry.expires.isAfter(now)) {
          each.remove();
          entry.drop();
        }
      }
    }
  }

  @Override
  public void close() {
    drop(Instant.MAX);
  }
}
