package io.sealift.agent.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.runtime.schedule.SystemRuntime;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HungTransferTest {
  @Test
  void aReleasedTransferLeavesItsPlaceThoughItsThreadStillHangs() throws Exception {
    Semaphore disk = new Semaphore(0);
    Runnable hung = disk::acquireUninterruptibly;
    CountDownLatch next = new CountDownLatch(1);
    try (FairTransferExecutor executor = new FairTransferExecutor(SystemRuntime.INSTANCE, 1)) {
      executor.execute("host", hung);
      executor.execute("host", next::countDown);

      executor.release("host", hung);

      assertThat(next.await(1, TimeUnit.MINUTES)).isTrue();
    } finally {
      disk.release();
    }
  }
}
