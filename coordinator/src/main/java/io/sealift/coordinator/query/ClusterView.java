package io.sealift.coordinator.query;

import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * This coordinator's copy of the cluster state. It is built from the journal, so it shows only
 * durable changes, and only whole transactions. Safe for use by many threads. Only one thread reads
 * at a time, because reading pending work builds its index.
 */
public final class ClusterView {
  private final ClusterState state = new ClusterState();

  private volatile boolean isOutdated;
  private volatile Optional<String> incomplete = Optional.empty();

  public void incomplete(Optional<String> why) {
    incomplete = why;
  }

  /**
   * Present while the view lacks records that need a newer release. Such a record may limit a
   * right, and its entity must not count as deleted.
   */
  public Optional<String> incomplete() {
    return incomplete;
  }

  /** Marks the view as outdated while it may contain entities that were deleted long ago. */
  public void outdated(boolean is) {
    isOutdated = is;
  }

  /** Returns why the view must not answer requests now. */
  public Optional<String> outdated() {
    return isOutdated ? Optional.of("was away for long, and reads the journal again") : incomplete;
  }

  public synchronized void apply(String key, @Nullable Entity entity) {
    state.apply(key, entity);
  }

  /**
   * Computes a result from the state. The function must be fast, and its result must not refer to
   * the state.
   */
  public synchronized <T> T read(Function<ClusterState, T> question) {
    return question.apply(state);
  }

  /** Passes the state to a visitor. The rules of {@link #read} apply. */
  public synchronized void visit(Consumer<ClusterState> visitor) {
    visitor.accept(state);
  }

  /** The cluster's regions now, in order. */
  public Set<RegionId> regions() {
    return read(ClusterState::regions);
  }
}
