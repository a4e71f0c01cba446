package io.sealift.system.simulation.runtime;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs simulated processes in virtual time, in an order that only the seed decides.
 *
 * <p>Exactly one thread runs at a time. Events run on a carrier thread. If one blocks, it keeps
 * that thread, and another carrier runs the next events. So ordinary blocking code works unchanged,
 * and only blocking costs a thread switch. The test's own thread takes part in the same way: time
 * passes only while it waits.
 */
public final class Simulation implements AutoCloseable {
  /** The true time at which each simulation starts. */
  public static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  private static final Duration STUCK = Duration.ofSeconds(90);

  private record Event(long atNanos, long number, Runnable action) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      return atNanos != other.atNanos
          ? Long.compare(atNanos, other.atNanos)
          : Long.compare(number, other.number);
    }
  }

  private final Queue<Event> events = new PriorityQueue<>();
  private final Deque<Thread> idleCarriers = new ArrayDeque<>();
  private final List<SimulatedProcess> processes = new ArrayList<>();

  private final List<String> trace = new ArrayList<>();
  private final Thread test = Thread.currentThread();
  private final SplittableRandom random;
  private long nanos;
  private long skippedNanos;
  private long scheduled;
  private @Nullable Wait resumed;
  private @Nullable Wait ofTest;
  private @Nullable Throwable failure;
  private volatile Thread running = test;
  private volatile long handled;
  private volatile boolean isClosed;

  /**
   * The simulated thread that runs now; null for the test, and for events outside all processes.
   */
  @Nullable SimulatedWorker current;

  /** Creates a simulation that the calling thread drives, and must close. */
  public Simulation(long seed) {
    this.random = new SplittableRandom(seed);
  }

  /** Returns the true time. A process may have a wrong clock. */
  public Instant now() {
    return START.plusNanos(nanos + skippedNanos);
  }

  /** Returns the nanoseconds since the start, without those that {@link #skip} has left out. */
  public long elapsedNanos() {
    return nanos;
  }

  long monotonicNanos() {
    return nanos + skippedNanos;
  }

  public RandomGenerator random() {
    return random;
  }

  public boolean chance(double percent) {
    return random.nextDouble(100) < percent;
  }

  public <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  public Duration between(Duration min, Duration max) {
    return Duration.ofNanos(random.nextLong(min.toNanos(), max.toNanos() + 1));
  }

  /** Starts a process without any work on this machine. */
  public SimulatedProcess start(SimulatedMachine machine, String name) {
    var process = new SimulatedProcess(this, machine, name, random.split());
    processes.removeIf(SimulatedProcess::isGone);
    processes.add(process);
    return process;
  }

  /** Returns the process whose thread runs now. */
  public Optional<SimulatedProcess> currentProcess() {
    return Optional.ofNullable(current).map(worker -> worker.process);
  }

  /** Runs an action outside all processes, such as a fault or the arrival of a record. */
  public void after(Duration delay, Runnable action) {
    events.add(new Event(nanos + Math.max(0, delay.toNanos()), scheduled++, action));
  }

  /**
   * Lets this time pass for the calling thread.
   *
   * @throws AssertionError in the test's thread, if an event has thrown
   */
  public void run(Duration time) {
    new Wait(null).block(time);
  }

  /** Lets time pass until the condition holds. Returns false if it does not within the limit. */
  public boolean runUntil(BooleanSupplier condition, Duration limit) {
    long start = nanos;
    while (!condition.getAsBoolean()) {
      long passed = nanos - start;
      if (passed >= limit.toNanos()) {
        return false;
      }
      run(pollInterval(passed, limit));
    }
    return true;
  }

  /** Grows with the wait, so that short waits are exact and long ones are cheap. */
  static Duration pollInterval(long passedNanos, Duration limit) {
    long interval = Math.min(Math.max(passedNanos / 4, 10_000_000), 1_000_000_000);
    return Duration.ofNanos(Math.min(interval, limit.toNanos() - passedNanos));
  }

  /** Advances all clocks at once. Timers and waits keep their remaining time. */
  public void skip(Duration time) {
    skippedNanos += time.toNanos();
  }

  /**
   * Adds a line to the trace. It must contain nothing that the seed does not decide, such as a key.
   */
  public void note(String event) {
    trace.add(now() + " " + event);
  }

  public List<String> trace() {
    return Collections.unmodifiableList(trace);
  }

  public long handledEvents() {
    return handled;
  }

  /** Ends the test's present wait with an error. Only the first failure counts. */
  public void fail(Throwable cause) {
    if (failure == null) {
      failure = cause;
    }
  }

  /** One blocking call of the thread that runs now. */
  final class Wait {
    private final Thread thread = Thread.currentThread();
    private final @Nullable SimulatedWorker worker = current;
    private final @Nullable Object monitor;
    private boolean isOver;

    /** Creates a wait that releases this monitor meanwhile, if there is one. */
    Wait(@Nullable Object monitor) {
      this.monitor = monitor;
      if (!thread.equals(running)) {
        throw new IllegalStateException(thread + " is no thread of the simulation");
      }
    }

    void end() {
      after(Duration.ZERO, this::resume);
    }

    private void resume() {
      if (isOver) {
        return;
      }
      if (worker != null && worker.process.isPaused()) {
        worker.process.afterPause(this::resume);
      } else {
        isOver = true;
        resumed = this;
      }
    }

    /**
     * Returns after the timeout or {@link #end}. A worker that is closed or killed ends its wait.
     */
    void block(Duration timeout) {
      if (worker != null) {
        worker.blocks(this);
      }
      if (thread.equals(test)) {
        ofTest = this;
      }
      after(timeout, this::resume);
      startCarrier();
      awaitTurn(monitor);
      isOver = true;
      current = worker;
      if (worker != null) {
        worker.blocks(null);
      }
      Throwable cause = failure;
      if (cause != null && thread.equals(test)) {
        failure = null;
        throw new AssertionError("at %s: %s".formatted(now(), cause), cause);
      }
    }

    private void takeTurn() {
      if (monitor == null) {
        running = thread;
        LockSupport.unpark(thread);
      } else {
        synchronized (monitor) {
          running = thread;
          monitor.notifyAll();
        }
      }
    }
  }

  private void startCarrier() {
    Thread carrier = idleCarriers.poll();
    if (carrier == null) {
      carrier = new Thread(this::carry, "simulation");
      carrier.setDaemon(true);
      running = carrier;
      carrier.start();
    } else {
      running = carrier;
      LockSupport.unpark(carrier);
    }
  }

  @SuppressWarnings("checkstyle:IllegalCatch") // The test's thread reports each failure.
  private void carry() {
    while (!isClosed) {
      try {
        Wait next = runEvent();
        if (next != null) {
          idleCarriers.push(Thread.currentThread());
          next.takeTurn();
          awaitTurn(null);
        }
      } catch (RuntimeException | Error e) {
        fail(e);
      }
    }
  }

  /** Returns the wait whose thread continues now, if there is one. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // Only the running thread writes.
  private @Nullable Wait runEvent() {
    current = null;
    if (failure != null) {
      return ofTest;
    }

    Event event = events.remove();
    nanos = event.atNanos();
    handled++;
    event.action().run();
    var _ = Thread.interrupted(); // The next event belongs to another simulated thread.
    Wait next = resumed;
    resumed = null;
    return next;
  }

  private void awaitTurn(@Nullable Object monitor) {
    Thread own = Thread.currentThread();
    boolean isInterrupted = false;
    long seen = handled;
    long seenAtNanos = System.nanoTime();
    while (!own.equals(running)) {
      if (isClosed) {
        throw new ProcessKilledError();
      }
      try {
        if (monitor == null) {
          LockSupport.parkNanos(STUCK.toNanos() / 10);
        } else {
          monitor.wait(STUCK.toMillis() / 10);
        }
      } catch (InterruptedException e) {
        own.interrupt();
      }
      isInterrupted |= Thread.interrupted();
      if (seen != handled) {
        seen = handled;
        seenAtNanos = System.nanoTime();
      } else if (own.equals(test) && System.nanoTime() - seenAtNanos > STUCK.toNanos()) {
        isClosed = true;
        var stuck = new AssertionError("this code blocks without its runtime, or never ends");
        stuck.setStackTrace(running.getStackTrace());
        throw stuck;
      }
    }
    if (isInterrupted) {
      own.interrupt();
    }
  }

  /** Kills all processes, and ends all threads. */
  @Override
  public void close() {
    if (isClosed) {
      return;
    }

    failure = null;
    try {
      List.copyOf(processes).forEach(SimulatedProcess::kill);
      run(Duration.ofNanos(1));
    } finally {
      isClosed = true;
      idleCarriers.forEach(LockSupport::unpark);
    }
  }

  /** Whether the caller is the one thread that may use the simulation now. */
  public boolean ownsCurrentThread() {
    return Thread.currentThread().equals(running);
  }
}
