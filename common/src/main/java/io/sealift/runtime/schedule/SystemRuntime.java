package io.sealift.runtime.schedule;

import io.sealift.model.IdSource;
import io.sealift.model.RandomIdSource;
import io.sealift.runtime.file.BootId;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;

/** The operating system's clocks and threads. */
public enum SystemRuntime implements RoleRuntime {
  INSTANCE;

  @Override
  public Instant instant() {
    return Instant.now();
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public void sleep(Duration duration) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(duration.toNanos());
  }

  @Override
  public void waitOn(Object monitor, Duration timeout) throws InterruptedException {
    TimeUnit.NANOSECONDS.timedWait(monitor, timeout.toNanos());
  }

  @Override
  public boolean await(Time.TimedWait event, Duration timeout) throws InterruptedException {
    return event.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public <T> T get(CompletableFuture<T> result, Duration timeout)
      throws InterruptedException, ExecutionException, TimeoutException {
    return result.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public Worker worker(String name) {
    return new ThreadWorker(name);
  }

  @Override
  public Executor threads(String name) {
    Executor pool = Executors.newCachedThreadPool(ThreadWorker.daemonThreadFactory(name));
    return task -> pool.execute(() -> ThreadWorker.run(task::run));
  }

  @Override
  public <T> CompletableFuture<T> orTimeout(CompletableFuture<T> result, Duration timeout) {
    return result.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public RandomGenerator random() {
    return ThreadLocalRandom.current();
  }

  @Override
  public IdSource ids() {
    return new RandomIdSource();
  }

  @Override
  public String bootId() {
    return BootId.CURRENT;
  }
}
