package io.sealift.blocks.patch;

import static io.sealift.blocks.patch.MemoryDisk.BLOCK;
import static io.sealift.blocks.patch.MemoryDisk.PAGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.runtime.schedule.SystemRuntime;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The key of an older version is disabled while a transfer uses it. */
class WithdrawnBaseTest {
  @Test
  @Timeout(60)
  void itsBlocksAndPagesAreNoLongerFound() throws FailureException {
    MemoryDisk disk = new MemoryDisk(2 * BLOCK).put(0, 2 * BLOCK, 1);

    AtomicBoolean isDisabled = new AtomicBoolean();
    DeltaBase.Opener opener =
        () -> {
          if (isDisabled.get()) {
            throw new FailureException(FailureCode.KEY_DISABLED, "disabled");
          }
          return disk.disk();
        };
    try (DeltaBase base = DeltaBase.open(SystemRuntime.INSTANCE, opener, disk.geometry())) {
      assertThat(base.read(0, new byte[PAGE], 0, PAGE)).isEqualTo(PAGE);

      isDisabled.set(true);

      await().pollInSameThread().forever().until(() -> base.readFrame(0, 0, new byte[BLOCK]) <= 0);
      assertThat(base.read(BLOCK, new byte[PAGE], 0, PAGE)).isZero();
      assertThat(base.read(0, new byte[PAGE], 0, PAGE)).isZero();
      assertThat(base.hashes(0)).isEmpty();
    }
  }

  @Test
  @Timeout(60)
  void anOutageOfTheKeyServiceIsNoWithdrawal() throws FailureException {
    MemoryDisk disk = new MemoryDisk(BLOCK).put(0, BLOCK, 1);
    AtomicBoolean isDown = new AtomicBoolean();
    DeltaBase.Opener opener =
        () -> {
          if (isDown.get()) {
            throw new FailureException(FailureCode.KEY_SERVICE_UNAVAILABLE, "sealed");
          }
          return disk.disk();
        };
    try (DeltaBase base = DeltaBase.open(SystemRuntime.INSTANCE, opener, disk.geometry())) {
      isDown.set(true);
      await()
          .pollInSameThread()
          .forever()
          .untilAsserted(() -> assertThatThrownBy(() -> base.hashes(0)).hasMessage("sealed"));

      isDown.set(false);
      assertThat(base.hashes(0)).isPresent();
    }
  }
}
