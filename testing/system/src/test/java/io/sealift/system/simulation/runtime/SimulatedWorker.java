package io.sealift.system.simulation.runtime;

import io.sealift.runtime.schedule.Worker;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** One thread of a simulated process. An exception of its work fails the simulation. */
final class SimulatedWorker implements Worker {
  /** The seed delays each piece of work by up to this time, and so chooses the order of threads. */
  private static final long LONGEST_DELAY_NANOS = 1_000_000;

  final SimulatedProcess process;
  private final String name;
  private final Queue<Worker.Work> queue = new ArrayDeque<>();
  private Simulation.@Nullable Wait wait;
  private boolean isBusy;
  private boolean isClosed;
  private boolean isInterrupted;

  SimulatedWorker(SimulatedProcess process, String name) {
    this.process = process;
    this.name = name;
  }

  @Override
  public void repeat(Duration first, Duration interval, Worker.Work work) {
    requireOpen();
    schedule(first, interval, work);
  }

  private void schedule(Duration delay, Duration interval, Worker.Work work) {
    later(
        delay,
        () -> {
          queue.add(() -> {
            work.run();
            schedule(interval, interval, work);
          });
          drain();
        });
  }

  @Override
  public void execute(Worker.Work work) {
    requireOpen();
    queue.add(work);
    later(Duration.ZERO, this::drain);
  }

  private void requireOpen() {
    if (isClosed) {
      throw new RejectedExecutionException(name + " is closed");
    }
  }

  private void later(Duration delay, Runnable action) {
    process.simulation.after(
        delay.plusNanos(process.random().nextLong(LONGEST_DELAY_NANOS)), action);
  }

  @SuppressWarnings("checkstyle:IllegalCatch") // The test's thread reports each failure.
  private void drain() {
    if (isBusy) {
      return;
    }
    if (process.isPaused()) {
      process.afterPause(this::drain);
      return;
    }
    isBusy = true;
    process.simulation.current = this;
    try {
      while (!isClosed && process.isAlive() && !queue.isEmpty()) {
        queue.remove().run();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException | Error e) {
      if (process.isAlive()) {
        process.simulation.fail(
            new AssertionError("thread %s of %s: %s".formatted(name, process, e), e));
      }
    } finally {
      isBusy = false;
    }
  }

  /**
   * Notes the start of a wait, or its end with null. The thread of a killed process unwinds here.
   */
  void blocks(Simulation.@Nullable Wait next) {
    process.waits.remove(wait);
    wait = null;
    process.requireAlive();
    if (next != null) {
      wait = next;
      process.waits.add(next);
    }
  }

  boolean takeInterrupt() {
    boolean was = isInterrupted;
    isInterrupted = false;
    return was;
  }

  @Override
  public void close() {
    isClosed = true;
    isInterrupted = true;
    if (wait != null) {
      wait.end();
    }
  }
}
