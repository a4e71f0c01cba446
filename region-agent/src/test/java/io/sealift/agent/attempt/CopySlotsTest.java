package io.sealift.agent.attempt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.runtime.schedule.SystemRuntime;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class CopySlotsTest {
  private static final CopyJobId JOB = new CopyJobId("j-1");
  private static final StopSignal CANCELLED =
      () -> {
        throw new FailureException(FailureCode.CANCELLED, "the target was cancelled");
      };

  @Test
  void neverMoreThanItsCountMoveBytesAtOnce() throws Exception {
    CopySlots slots = new CopySlots(SystemRuntime.INSTANCE, 2, 0, job -> false);
    AtomicInteger moving = new AtomicInteger();
    AtomicInteger max = new AtomicInteger();
    ExecutorService attempts = Executors.newFixedThreadPool(8);
    try {
      Future<?>[] running = new Future<?>[8];
      for (int attempt = 0; attempt < running.length; attempt++) {
        running[attempt] =
            attempts.submit(() -> {
              for (int round = 0; round < 1_000; round++) {
                slots.acquire(JOB, StopSignal.NONE);
                max.accumulateAndGet(moving.incrementAndGet(), Math::max);
                Thread.onSpinWait();
                moving.decrementAndGet();
                slots.release(JOB, StopSignal.NONE);
              }
              return null;
            });
      }
      for (Future<?> each : running) {
        each.get(1, TimeUnit.MINUTES);
      }
    } finally {
      attempts.shutdownNow();
    }
    assertThat(max).hasValueBetween(1, 2);
  }

  @Test
  void anAttemptThatIsCancelledWhileItWaitsLeavesTheTurnsAsTheyWere() throws Exception {
    CopySlots slots = new CopySlots(SystemRuntime.INSTANCE, 1, 0, job -> false);
    slots.acquire(JOB, StopSignal.NONE);
    assertThatThrownBy(() -> slots.acquire(JOB, CANCELLED)).hasMessage("the target was cancelled");
    slots.release(JOB, StopSignal.NONE);

    slots.acquire(JOB, CANCELLED); // Is free, and so does not wait.
    assertThatThrownBy(() -> slots.acquire(JOB, CANCELLED)).isInstanceOf(FailureException.class);
  }

  @Test
  void threeAttemptsWithARateLimitNeedNoSlot() throws Exception {
    CopySlots slots = new CopySlots(SystemRuntime.INSTANCE, 2, 3, JOB::equals);
    for (int i = 0; i < 3; i++) {
      slots.acquire(JOB, CANCELLED);
    }
    assertThat(slots.free()).isEqualTo(2);

    slots.acquire(JOB, CANCELLED);
    assertThat(slots.free()).isEqualTo(1);
  }

  @Test
  void aLimitThatIsSetLaterFreesTheSlotUntilItIsRemoved() throws Exception {
    AtomicBoolean limited = new AtomicBoolean();
    CopySlots slots = new CopySlots(SystemRuntime.INSTANCE, 1, 3, job -> limited.get());
    slots.acquire(JOB, CANCELLED);
    assertThat(slots.free()).isZero();

    limited.set(true);
    assertThat(slots.free()).isEqualTo(1);

    limited.set(false);
    assertThat(slots.free()).isZero();
  }
}
