package io.sealift.agent.rate;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.RegionId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.Test;

class SendRateLimiterTest {

  private static final long RATE = 2_300_000;

  /** What {@link #RATE} carries in ten seconds, without packet headers. */
  private static final long PAYLOAD = 22_000_000;

  private static final Percentage ROUGHLY = Percentage.withPercentage(2);

  private record Timer(long nanos, Runnable action) {}

  private final PriorityQueue<Timer> timers =
      new PriorityQueue<>(Comparator.comparingLong(Timer::nanos));
  private final Map<String, Long> sent = new HashMap<>();
  private long now;
  private final SendRateLimiter limiter = new SendRateLimiter(() -> now);

  private void after(long nanos, Runnable action) {
    timers.add(new Timer(now + nanos, action));
  }

  /** Starts a connection whose socket takes a slice after this time. */
  private void connect(String region, boolean isBackground, long millis) {
    limiter.request(
        new SendRateLimiter.Flow(new RegionId(region), isBackground),
        bytes -> {
          limiter.charge(bytes);
          sent.merge(region, bytes, Long::sum);
          after(TimeUnit.MILLISECONDS.toNanos(millis), () -> connect(region, isBackground, millis));
        },
        this::after);
  }

  private void runTenSeconds() {
    limiter.setLimit(Optional.of(RATE));
    while (now < TimeUnit.SECONDS.toNanos(10)) {
      Timer next = timers.remove();
      now = next.nanos();
      next.action().run();
    }
  }

  @Test
  void thirtySitesGetEqualPartsHoweverManyConnectionsTheyHave() {
    for (int site = 1; site <= 30; site++) {
      for (int connection = 0; connection < site; connection++) {
        connect("shop-" + site, false, 0);
      }
    }
    runTenSeconds();

    assertThat(sent.values())
        .hasSize(30)
        .allSatisfy(
            bytes -> assertThat(bytes).isCloseTo(PAYLOAD / 30, Percentage.withPercentage(4)));
  }

  @Test
  void aRequiredSiteComesFirst() {
    connect("optional", true, 0);
    connect("required", false, 0);
    runTenSeconds();

    assertThat(sent).containsOnlyKeys("required");
    assertThat(sent.get("required")).isCloseTo(PAYLOAD, ROUGHLY);
  }

  @Test
  void slowAndDeadSitesLeaveTheirPartsEvenToAnOptionalOne() {
    connect("slow", false, 1000);
    connect("dead", false, 1_000_000);
    connect("optional", true, 0);
    runTenSeconds();

    assertThat(sent.get("optional")).isCloseTo(PAYLOAD, ROUGHLY);
  }

  @Test
  void aTurnPaysForTheBytesThatItsFlowHasSentOnCredit() {
    var flow = new SendRateLimiter.Flow(new RegionId("shop"), false);
    limiter.chargeLater(flow, PAYLOAD / 2);
    assertThat(limiter.hasCredit(flow)).isFalse();
    connect("shop", false, 0);

    runTenSeconds();

    assertThat(limiter.hasCredit(flow)).isTrue();
    assertThat(sent.get("shop")).isCloseTo(PAYLOAD / 2, ROUGHLY);
  }
}
