package io.sealift.agent;

import io.sealift.runtime.schedule.Scheduler;
import io.sealift.runtime.schedule.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs an agent's periodic maintenance. Each activity has a separate thread, so that a hung store
 * does not block the others. Thread-safe.
 */
final class MaintenanceScheduler implements AutoCloseable {
  private final Scheduler threads;
  private final List<Worker> schedules = new ArrayList<>();
  private boolean closed;

  MaintenanceScheduler(Scheduler threads) {
    this.threads = threads;
  }

  /** Repeats the work on a new thread with this name. Does nothing after {@link #close}. */
  synchronized void repeat(String name, Duration period, Worker.Work work) {
    if (!closed) {
      Worker schedule = threads.worker(name);
      schedules.add(schedule);
      schedule.repeat(period, period, work);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    schedules.forEach(Worker::close);
  }
}
