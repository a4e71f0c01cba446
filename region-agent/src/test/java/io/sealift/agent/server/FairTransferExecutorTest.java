package io.sealift.agent.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.model.AccountId;
import io.sealift.runtime.schedule.SystemRuntime;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class FairTransferExecutorTest {
  private static final AccountId SLOW = new AccountId("slow");
  private static final AccountId OTHER = new AccountId("other");
  private static final int TIMEOUT_SECONDS = 30;

  @Test
  void slowTransfersOfOneAccountLeaveThreadsForOthers() throws Exception {
    Semaphore released = new Semaphore(0);
    Semaphore ended = new Semaphore(0);
    try (FairTransferExecutor executor = new FairTransferExecutor(SystemRuntime.INSTANCE, 8)) {
      Runnable slow =
          () -> {
            released.acquireUninterruptibly();
            ended.release();
          };
      AtomicInteger accepted = new AtomicInteger();
      assertThatThrownBy(
              () -> {
                while (true) {
                  executor.execute(SLOW, slow);
                  accepted.incrementAndGet();
                }
              })
          .isInstanceOf(RejectedExecutionException.class);

      CountDownLatch done = new CountDownLatch(1);
      executor.execute(OTHER, done::countDown);

      assertThat(done.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
      released.release(accepted.get());
      assertThat(ended.tryAcquire(accepted.get(), TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
    }
  }

  @Test
  void aWithdrawnTransferNeverRuns() throws Exception {
    Semaphore released = new Semaphore(0);
    AtomicInteger runs = new AtomicInteger();
    Runnable first = released::acquireUninterruptibly;
    Runnable second = runs::incrementAndGet;
    CountDownLatch third = new CountDownLatch(1);
    try (FairTransferExecutor executor = new FairTransferExecutor(SystemRuntime.INSTANCE, 1)) {
      List.of(first, second, third::countDown).forEach(each -> executor.execute(SLOW, each));

      assertThat(executor.cancelQueued(SLOW, first)).isFalse();
      assertThat(executor.cancelQueued(SLOW, second)).isTrue();
      released.release();
      assertThat(third.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
      assertThat(runs).hasValue(0);
    }
  }
}
