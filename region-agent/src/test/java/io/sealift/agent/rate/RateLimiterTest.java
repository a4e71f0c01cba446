package io.sealift.agent.rate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.runtime.schedule.SystemRuntime;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class RateLimiterTest {
  @Test
  void bytesPassAtTheRate() throws Exception {
    RateLimiter rateLimiter = new RateLimiter(SystemRuntime.INSTANCE, Optional.of(1_000_000L));
    long start = System.nanoTime();
    for (int i = 0; i < 6; i++) {
      rateLimiter.acquire(100_000, StopSignal.NONE);
    }
    // The last block is taken when the five before it are paid.
    assertThat(Duration.ofNanos(System.nanoTime() - start))
        .isBetween(Duration.ofMillis(490), Duration.ofMillis(1500));
  }

  @Test
  void withoutARateNothingWaits() throws Exception {
    RateLimiter rateLimiter = new RateLimiter(SystemRuntime.INSTANCE, Optional.empty());
    AtomicInteger waits = new AtomicInteger();
    for (int i = 0; i < 10_000; i++) {
      rateLimiter.acquire(1L << 20, waits::incrementAndGet);
    }
    assertThat(waits).hasValue(0);
  }

  @Test
  void aHigherRateFreesThoseWhoWait() throws Exception {
    RateLimiter rateLimiter = new RateLimiter(SystemRuntime.INSTANCE, Optional.of(1L));
    rateLimiter.acquire(1_000_000, StopSignal.NONE);
    CountDownLatch waits = new CountDownLatch(1);
    CompletableFuture<Void> passed =
        CompletableFuture.runAsync(
            () -> {
              try {
                rateLimiter.acquire(1, waits::countDown);
              } catch (FailureException e) {
                throw new AssertionError(e);
              }
            },
            task -> new Thread(task).start());
    assertThat(waits.await(30, TimeUnit.SECONDS)).isTrue();
    rateLimiter.setLimit(Optional.empty());
    passed.get(30, TimeUnit.SECONDS);
  }

  @Test
  void aStopEndsTheWait() throws Exception {
    RateLimiter rateLimiter = new RateLimiter(SystemRuntime.INSTANCE, Optional.of(1L));
    rateLimiter.acquire(1_000_000, StopSignal.NONE);
    assertThatThrownBy(() ->
            rateLimiter.acquire(
                1,
                () -> {
                  throw new FailureException(FailureCode.PAUSED, "paused");
                }))
        .hasMessage("paused");
  }
}
