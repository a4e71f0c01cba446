package io.sealift.system.simulation.runtime;

import io.sealift.model.IdSource;
import io.sealift.model.digest.Hashes;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.schedule.Time;
import io.sealift.runtime.schedule.Worker;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** The runtime of one process in a simulation. A restart creates a new object. */
public final class SimulatedProcess implements RoleRuntime {
  /** A simulation cannot see {@link Object#notifyAll}, so waits on monitors end early. */
  private static final Duration MONITOR_POLL = Duration.ofMillis(100);

  final Simulation simulation;
  final Set<Simulation.Wait> waits = new LinkedHashSet<>();
  private final SimulatedMachine machine;
  private final String name;
  private final RandomGenerator random;
  private final long originNanos;
  private final List<Runnable> postponed = new ArrayList<>();
  private boolean isAlive = true;
  private boolean isPaused;

  SimulatedProcess(
      Simulation simulation, SimulatedMachine machine, String name, RandomGenerator random) {
    this.simulation = simulation;
    this.machine = machine;
    this.name = name;
    this.random = random;
    this.originNanos = random.nextLong(1L << 50);
  }

  public Simulation simulation() {
    return simulation;
  }

  public SimulatedMachine machine() {
    return machine;
  }

  public boolean isAlive() {
    return isAlive;
  }

  boolean isGone() {
    return !isAlive && waits.isEmpty();
  }

  /**
   * Throws {@link ProcessKilledError} after {@link #kill}. Simulated devices call this before each
   * effect.
   */
  public void requireAlive() {
    if (!isAlive) {
      throw new ProcessKilledError();
    }
  }

  /** Ends the process, as SIGKILL does. Its blocked threads unwind before any more time passes. */
  public void kill() {
    isAlive = false;
    pause(false);
    waits.forEach(Simulation.Wait::end);
  }

  /** Stops or continues all threads, as SIGSTOP and SIGCONT do. */
  public void pause(boolean isStopped) {
    isPaused = isStopped && isAlive;
    if (!isPaused) {
      postponed.forEach(action -> simulation.after(Duration.ZERO, action));
      postponed.clear();
    }
  }

  public boolean isPaused() {
    return isPaused;
  }

  void afterPause(Runnable action) {
    postponed.add(action);
  }

  @Override
  public Instant instant() {
    return simulation.now().plus(machine.clockError());
  }

  @Override
  public long nanoTime() {
    return originNanos + simulation.monotonicNanos();
  }

  @Override
  public void sleep(Duration time) throws InterruptedException {
    block(simulation.new Wait(null), time);
  }

  @Override
  public void waitOn(Object monitor, Duration timeout) throws InterruptedException {
    block(simulation.new Wait(monitor), Collections.min(List.of(timeout, MONITOR_POLL)));
  }

  @Override
  public boolean await(Time.TimedWait event, Duration timeout) throws InterruptedException {
    long start = simulation.elapsedNanos();
    while (!event.await(0, TimeUnit.NANOSECONDS)) {
      long passed = simulation.elapsedNanos() - start;
      if (passed >= timeout.toNanos()) {
        return false;
      }
      sleep(Simulation.pollInterval(passed, timeout));
    }
    return true;
  }

  @Override
  public <T> T get(CompletableFuture<T> result, Duration timeout)
      throws InterruptedException, ExecutionException, TimeoutException {
    var _ = awaitDone(result, timeout);
    return result.get(0, TimeUnit.NANOSECONDS);
  }

  @Override
  public boolean awaitDone(CompletableFuture<?> event, Duration timeout)
      throws InterruptedException {
    if (!event.isDone()) {
      Simulation.Wait wait = simulation.new Wait(null);
      var _ = event.whenComplete((value, problem) -> wait.end());
      block(wait, timeout);
    }
    return event.isDone();
  }

  private void block(Simulation.Wait wait, Duration timeout) throws InterruptedException {
    if (timeout.toNanos() > 0) {
      checkInterrupt();
      wait.block(timeout);
      checkInterrupt();
    }
  }

  private void checkInterrupt() throws InterruptedException {
    SimulatedWorker worker = simulation.current;
    if (Thread.interrupted() || (worker != null && worker.takeInterrupt())) {
      throw new InterruptedException();
    }
  }

  @Override
  public Worker worker(String threadName) {
    return new SimulatedWorker(this, threadName);
  }

  @Override
  public Executor threads(String threadName) {
    return task -> worker(threadName).execute(task::run);
  }

  @Override
  public <T> CompletableFuture<T> orTimeout(CompletableFuture<T> result, Duration timeout) {
    simulation.after(
        timeout,
        () -> {
          if (!result.isDone()) {
            worker("timeout").execute(() -> result.completeExceptionally(new TimeoutException()));
          }
        });
    return result;
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public IdSource ids() {
    return () ->
        random
            .ints(20, 0, 36)
            .mapToObj(digit -> Integer.toString(digit, 36))
            .collect(Collectors.joining());
  }

  @Override
  public String bootId() {
    return Hashes.shortSha256Hex(machine.name().getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public String toString() {
    return name;
  }
}
