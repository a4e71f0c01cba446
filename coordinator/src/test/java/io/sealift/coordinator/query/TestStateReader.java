package io.sealift.coordinator.query;

import com.sun.management.ThreadMXBean;
import io.sealift.coordinator.site.ViewPublisher;
import io.sealift.coordinator.state.cluster.ClusterState;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Reads a state without a lock, and measures each read in allocated bytes, which do not depend on
 * the machine.
 */
public final class TestStateReader implements ViewPublisher.StateSource {
  public final List<Long> reads = new ArrayList<>();
  public Runnable betweenReads = () -> {};
  public long changes;
  public boolean isOwner = true;
  private final ClusterState state;

  public TestStateReader(ClusterState state) {
    this.state = state;
  }

  public static long allocatedBytes() {
    return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes();
  }

  @Override
  public long changeCount() {
    return changes;
  }

  @Override
  public boolean isOwner() {
    return isOwner;
  }

  @Override
  public <T> T read(Function<ClusterState, T> question) {
    long before = allocatedBytes();
    T answer = question.apply(state);
    reads.add(allocatedBytes() - before);
    betweenReads.run();
    return answer;
  }
}
