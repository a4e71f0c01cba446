package io.sealift.runtime.schedule;

import io.sealift.model.IdSource;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;

/**
 * Real threads and waits with clocks that a test sets, for tests that cannot run in a simulation
 * because they use sockets.
 */
public record ManualRuntime(InstantSource wall, InstantSource monotonic, IdSource ids)
    implements RoleRuntime {
  /** Replaces only the wall clock. */
  public ManualRuntime(InstantSource wall) {
    this(wall, SystemRuntime.INSTANCE.monotonic());
  }

  public ManualRuntime(InstantSource wall, InstantSource monotonic) {
    this(wall, monotonic, SystemRuntime.INSTANCE.ids());
  }

  public ManualRuntime withIds(IdSource other) {
    return new ManualRuntime(wall, monotonic, other);
  }

  @Override
  public Instant instant() {
    return wall.instant();
  }

  @Override
  public long nanoTime() {
    return Duration.between(Instant.EPOCH, monotonic.instant()).toNanos();
  }

  @Override
  public void sleep(Duration time) throws InterruptedException {
    SystemRuntime.INSTANCE.sleep(time);
  }

  @Override
  public void waitOn(Object monitor, Duration timeout) throws InterruptedException {
    SystemRuntime.INSTANCE.waitOn(monitor, timeout);
  }

  @Override
  public boolean await(Time.TimedWait event, Duration timeout) throws InterruptedException {
    return SystemRuntime.INSTANCE.await(event, timeout);
  }

  @Override
  public <T> T get(CompletableFuture<T> result, Duration timeout)
      throws InterruptedException, ExecutionException, TimeoutException {
    return SystemRuntime.INSTANCE.get(result, timeout);
  }

  @Override
  public Worker worker(String name) {
    return SystemRuntime.INSTANCE.worker(name);
  }

  @Override
  public Executor threads(String name) {
    return SystemRuntime.INSTANCE.threads(name);
  }

  @Override
  public <T> CompletableFuture<T> orTimeout(CompletableFuture<T> result, Duration timeout) {
    return SystemRuntime.INSTANCE.orTimeout(result, timeout);
  }

  @Override
  public RandomGenerator random() {
    return SystemRuntime.INSTANCE.random();
  }

  @Override
  public String bootId() {
    return SystemRuntime.INSTANCE.bootId();
  }
}
