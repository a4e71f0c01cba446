package io.sealift.runtime.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ThreadWorkerTest {
  @Test
  void anErrorDoesNotEndTheRepetition() throws InterruptedException {
    CountDownLatch runs = new CountDownLatch(2);
    try (Worker schedule = SystemRuntime.INSTANCE.worker("test")) {
      schedule.repeat(
          Duration.ZERO,
          Duration.ofMillis(10),
          () -> {
            runs.countDown();
            throw new NoClassDefFoundError("a jar is gone");
          });

      assertThat(runs.await(1, TimeUnit.MINUTES)).isTrue();
    }
  }
}
