package io.sealift.coordinator.query;

import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * This coordinator's copy of the cluster state. It is built from the journal, so it shows only
 * durable changes, and only whole transactions. Safe for use by many threads. Reads are serialized,
 * because some indexes are built lazily during a read.
 */
public final class ClusterStateReplica implements StateReader {
  // The lock is fair, so that the journal's reader gets its turn between the reads of a long list.
  private final ReentrantLock lock = new ReentrantLock(true);
  private final ClusterState state = new ClusterState();

  private volatile boolean isOutdated;
  private volatile Optional<String> incompleteReason = Optional.empty();

  public void incomplete(Optional<String> reason) {
    incompleteReason = reason;
  }

  /**
   * Returns an error message if this replica lacks journal records that only a newer Sealift can
   * read. It must then not serve requests: such a record might revoke a right, and its entity would
   * look deleted.
   */
  public Optional<String> incomplete() {
    return incompleteReason;
  }

  /**
   * Sets whether this copy of the state is outdated. After a long disconnection it may still
   * contain deleted entities, until the journal has been read again.
   */
  public void outdated(boolean outdated) {
    isOutdated = outdated;
  }

  /** Returns why this replica must not serve requests now, or empty if it may. */
  public Optional<String> outdated() {
    return isOutdated
        ? Optional.of("was away for long, and reads the journal again")
        : incompleteReason;
  }

  public void apply(String key, @Nullable Entity entity) {
    visit(locked -> locked.apply(key, entity));
  }

  @Override
  public <T> T read(Function<ClusterState, T> query) {
    lock.lock();
    try {
      return query.apply(state);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Passes the state to a visitor while holding the lock. The visitor must be fast, and must not
   * keep references to the state.
   */
  public void visit(Consumer<ClusterState> visitor) {
    lock.lock();
    try {
      visitor.accept(state);
    } finally {
      lock.unlock();
    }
  }

  /** Returns the cluster's current regions, sorted by name. */
  public Set<RegionId> regions() {
    return read(ClusterState::regions);
  }
}
