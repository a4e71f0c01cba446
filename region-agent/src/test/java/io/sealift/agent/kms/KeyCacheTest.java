package io.sealift.agent.kms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.agent.envelope.DataKey;
import io.sealift.copy.FailureException;
import java.time.Instant;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class KeyCacheTest {
  private Instant now = Instant.EPOCH;
  private final KeyCache<String> cache = new KeyCache<>(() -> now);
  private int made;

  private KeyCache.Lease lease() throws FailureException {
    return cache.lease("s-1", this::make);
  }

  private DataKey make() {
    made++;
    return DataKey.takeOwnershipOf(new byte[DataKey.LENGTH]);
  }

  private static void assertWiped(DataKey key) {
    assertThatThrownBy(() -> key.withBytes(bytes -> bytes.length)).hasMessage("data key is closed");
  }

  @Test
  void aKeyIsMadeOnceInFiveMinutes() throws Exception {
    lease().close();
    now = now.plusSeconds(299);
    lease().close();
    assertThat(made).isEqualTo(1);

    now = now.plusSeconds(1);
    lease().close();
    assertThat(made).isEqualTo(2);
  }

  @Test
  void threadsThatMissAKeyTogetherGetItOnce() throws Exception {
    FutureTask<KeyCache.Lease> second = new FutureTask<>(this::lease);
    Thread thread = new Thread(second);

    KeyCache.Lease first =
        cache.lease(
            "s-1",
            () -> {
              thread.start();
              while (!second.isDone() && thread.getState() != Thread.State.TIMED_WAITING) {
                Thread.onSpinWait();
              }
              return make();
            });

    assertThat(second.get().dataKey()).isSameAs(first.dataKey());
    assertThat(made).isEqualTo(1);
  }

  @Test
  void anExpiredKeyIsWipedAfterItsLastUse() throws Exception {
    KeyCache.Lease one = lease();
    KeyCache.Lease other = lease();
    now = now.plusSeconds(300);
    cache.dropExpired();
    one.close();
    one.close();
    int length = other.dataKey().withBytes(bytes -> bytes.length);
    assertThat(length).isEqualTo(DataKey.LENGTH);

    other.close();

    assertWiped(other.dataKey());
  }

  @Test
  void aRenewedKeyReplacesTheOlderOne() throws Exception {
    KeyCache.Lease older = lease();
    older.close();

    KeyCache.Lease renewed = cache.renew("s-1", this::make);

    assertWiped(older.dataKey());
    assertThat(lease().dataKey()).isSameAs(renewed.dataKey());
  }
}
