package io.sealift.agent.kms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.agent.envelope.DataKey;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.runtime.schedule.ManualRuntime;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class DataKeyCacheTest {
  private final ManualTime clock = new ManualTime(Instant.EPOCH);
  private final DataKeyCache<String> cache = new DataKeyCache<>(new ManualRuntime(clock, clock));
  private int made;

  private DataKey get() throws FailureException {
    return cache.get("s-1", this::make);
  }

  private DataKey make() {
    byte[] bytes = new byte[DataKey.LENGTH];
    bytes[0] = (byte) ++made;
    return DataKey.takeOwnershipOf(bytes);
  }

  private static int numberOf(DataKey key) {
    return key.withBytes(bytes -> (int) bytes[0]);
  }

  private DataKey cachedCopy() {
    return Objects.requireNonNull(cache.keys.getIfPresent("s-1")).join();
  }

  @Test
  void aKeyIsMadeOnceInFiveMinutes() throws Exception {
    get().close();
    clock.advance(Duration.ofSeconds(299));
    assertThat(numberOf(get())).isEqualTo(1);

    clock.advance(Duration.ofSeconds(1));
    assertThat(numberOf(get())).isEqualTo(2);
  }

  @Test
  void threadsThatMissAKeyTogetherGetItOnce() throws Exception {
    FutureTask<DataKey> second = new FutureTask<>(this::get);
    Thread thread = new Thread(second);

    cache
        .get(
            "s-1",
            () -> {
              thread.start();
              while (!second.isDone() && thread.getState() != Thread.State.WAITING) {
                Thread.onSpinWait();
              }
              return make();
            })
        .close();

    assertThat(numberOf(second.get())).isEqualTo(1);
  }

  @Test
  void aFailureIsNotKept() throws Exception {
    assertThatThrownBy(() ->
            cache.get(
                "s-1",
                () -> {
                  throw new KmsException(FailureCode.KEY_DISABLED, "no");
                }))
        .hasMessage("no");

    get().close();
    assertThat(numberOf(get())).isEqualTo(1);
  }

  @Test
  void anExpiredKeyIsWipedAndTheCallersCopyStays() throws Exception {
    DataKey mine = get();
    DataKey cached = cachedCopy();
    clock.advance(Duration.ofSeconds(302));

    cache.evictExpired();

    assertThat(cached.copy()).isEmpty();
    assertThat(numberOf(mine)).isEqualTo(1);
  }

  @Test
  void aRenewedKeyReplacesAndWipesTheOlderOne() throws Exception {
    get().close();
    DataKey older = cachedCopy();

    cache.reload("s-1", this::make).close();

    assertThat(older.copy()).isEmpty();
    assertThat(numberOf(get())).isEqualTo(2);
  }

  @Test
  void closingWipesAllKeys() throws Exception {
    get().close();
    DataKey cached = cachedCopy();

    cache.close();

    assertThat(cached.copy()).isEmpty();
  }
}
