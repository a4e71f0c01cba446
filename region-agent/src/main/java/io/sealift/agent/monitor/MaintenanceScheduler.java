package io.sealift.agent.monitor;

import io.sealift.runtime.schedule.Scheduler;
import io.sealift.runtime.schedule.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs an agent's periodic maintenance. Each activity has a separate thread, so that a hung store
 * does not block the others. Thread-safe.
 */
public final class MaintenanceScheduler implements AutoCloseable {
  private final Scheduler scheduler;
  private final List<Worker> workers = new ArrayList<>();
  private boolean closed;

  public MaintenanceScheduler(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Repeats the work on a new thread with this name. Does nothing after {@link #close}. */
  public synchronized void repeat(String name, Duration period, Worker.Work work) {
    if (!closed) {
      Worker worker = scheduler.worker(name);
      workers.add(worker);
      worker.repeat(period, period, work);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    workers.forEach(Worker::close);
  }
}
