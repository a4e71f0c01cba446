package io.sealift.net.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FairShareLimiterTest {
  private final FairShareLimiter<String> places = new FairShareLimiter<>(600);

  private int takeAll(String client) {
    return (int) IntStream.range(0, 1_000).takeWhile(place -> places.tryAcquire(client)).count();
  }

  @Test
  void greedyClientsLeaveRoomForAnother() {
    assertThat(takeAll("a")).isEqualTo(200);
    for (String greedy : new String[] {"b", "c", "d"}) {
      assertThat(takeAll(greedy)).isPositive();
    }

    assertThat(takeAll("e")).isGreaterThan(30);
    assertThat(takeAll("a")).isZero();
  }

  @Test
  void aFreedPlaceCanBeTakenAgain() {
    assertThat(takeAll("a")).isEqualTo(200);

    places.release("a");

    assertThat(takeAll("a")).isEqualTo(1);
  }

  @Test
  void anAddedPlaceCounts() {
    for (int i = 0; i < 700; i++) {
      places.add("a");
    }

    assertThat(places.tryAcquire("b")).isFalse();
  }
}
