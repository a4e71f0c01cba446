package io.sealift.blocks.patch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.runtime.schedule.SystemRuntime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class PatchBufferPoolTest {
  private final PatchBufferPool pool = new PatchBufferPool(SystemRuntime.INSTANCE, 0);

  private static final StopSignal CANCELLED =
      () -> {
        throw new FailureException(FailureCode.CANCELLED, "cancelled");
      };

  @Test
  void theMemoryAndTheProcessorsLimitTheCount() {
    assertThat(pool.capacity()).isEqualTo(1);
    assertThat(
            new PatchBufferPool(SystemRuntime.INSTANCE, 2L * PatchBuffers.MAX_BYTES - 1).capacity())
        .isEqualTo(1);
    assertThat(new PatchBufferPool(SystemRuntime.INSTANCE, Long.MAX_VALUE).capacity())
        .isEqualTo(Runtime.getRuntime().availableProcessors());
  }

  @Test
  void workThatWaitsCanBeStopped() throws Exception {
    pool.lenderFor(StopSignal.NONE)
        .lend(held ->
            assertThatThrownBy(() -> pool.lenderFor(CANCELLED).lend(second -> {}))
                .hasMessage("cancelled"));

    assertThatCode(() -> pool.lenderFor(CANCELLED).lend(free -> {})).doesNotThrowAnyException();
  }

  @Test
  void buffersComeBackWipedAlsoAfterAFailure() throws Exception {
    List<byte[]> arrays = new ArrayList<>();
    PatchBuffers.Work failing =
        buffers -> {
          for (PatchBuffers.Buffer each :
              List.of(buffers.plain, buffers.dictionary, buffers.newBytes, buffers.frame)) {
            arrays.add(each.zeros(10));
          }
          arrays.forEach(array -> Arrays.fill(array, (byte) 1));
          CANCELLED.check();
        };

    assertThatThrownBy(() -> pool.lenderFor(StopSignal.NONE).lend(failing)).hasMessage("cancelled");

    assertThat(arrays).hasSize(4).allSatisfy(array -> assertThat(array).containsOnly(0));
    pool.lenderFor(CANCELLED)
        .lend(next -> assertThat(next.plain.zeros(10)).isSameAs(arrays.get(0)));
  }

  @Test
  void workThatWasGivenUpKeepsItsBuffersButNotItsPlace() throws Exception {
    StopSignal givenUp =
        new StopSignal() {
          @Override
          public void check() {}

          @Override
          public boolean isAbandoned() {
            return true;
          }
        };

    pool.lenderFor(givenUp)
        .lend(held -> pool.lenderFor(CANCELLED).lend(other -> assertThat(other).isNotSameAs(held)));
  }

  @Test
  void workGetsItsBuffersInTheOrderOfItsRequests() throws Exception {
    List<Integer> order = new CopyOnWriteArrayList<>();
    List<Future<Boolean>> waiting = new ArrayList<>();
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      pool.lenderFor(StopSignal.NONE)
          .lend(held -> {
            for (int number : List.of(0, 1, 2, 3)) {
              AtomicBoolean waits = new AtomicBoolean();
              waiting.add(
                  threads.submit(() -> {
                    pool.lenderFor(() -> waits.set(true)).lend(buffers -> order.add(number));
                    return true;
                  }));
              await().untilTrue(waits);
            }
            assertThat(order).isEmpty();
          });
      for (Future<Boolean> work : waiting) {
        assertThat(work.get()).isTrue();
      }
    } finally {
      threads.shutdownNow();
    }

    assertThat(order).containsExactly(0, 1, 2, 3);
  }
}
