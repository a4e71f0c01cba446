package io.sealift.coordinator.tunnel;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.model.RegionId;
import io.sealift.net.dial.LoopbackSockets;
import io.sealift.net.dial.LoopbackSockets.CallerKind;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TunnelLimitsTest {
  private final TunnelLimits limits = new TunnelLimits(new SimpleMeterRegistry());

  private static TunnelGrant grant(CallerKind kind, String caller) {
    return new TunnelGrant(
        kind,
        caller,
        new TunnelGrant.Listener(List.of(LoopbackSockets.loopbackAddress(1))),
        () -> true);
  }

  private List<Runnable> takeAll(TunnelGrant grant) {
    return Stream.generate(() -> limits.acquire(grant, false))
        .limit(10_000)
        .flatMap(Optional::stream)
        .toList();
  }

  @Test
  void aSiteAtItsLimitKeepsKafkaAndLeavesRoomForOthers() {
    TunnelGrant shop = grant(CallerKind.SITE, "shop");
    List<Runnable> taken = takeAll(shop);
    assertThat(taken).hasSize(TunnelLimits.MAX_TUNNELS_PER_CALLER);
    assertThat(limits.acquire(shop, true)).isPresent();
    assertThat(takeAll(grant(CallerKind.SITE, "other")))
        .hasSize(TunnelLimits.MAX_TUNNELS_PER_CALLER);
    taken.get(0).run();
    assertThat(takeAll(shop)).hasSize(1);
  }

  @Test
  void usersCannotCrowdOutSites() {
    IntStream.range(0, 30).forEach(number -> takeAll(grant(CallerKind.USER, "ak-" + number)));
    assertThat(takeAll(grant(CallerKind.SITE, "shop")))
        .hasSize(TunnelLimits.MAX_TUNNELS_PER_CALLER);
  }

  @ParameterizedTest
  @CsvSource({
    "false, " + TunnelLimits.MAX_CALLS_PER_MINUTE,
    "true, " + TunnelLimits.MAX_PROBE_CALLS_PER_HOUR
  })
  void aSiteCannotMakeAnotherDialBackWithoutEnd(boolean isProbe, int calls) {
    var call =
        new TunnelGrant(
            CallerKind.SITE,
            "shop",
            new TunnelGrant.CalledAgent(
                new RegionId("metered"),
                isProbe ? TunnelGrant.Purpose.PROBE : TunnelGrant.Purpose.RELAY,
                id -> {}),
            () -> true);
    for (int i = 0; i < calls; i++) {
      limits.acquire(call, false).orElseThrow().run();
    }
    assertThat(limits.acquire(call, false)).isEmpty();
    assertThat(limits.acquire(grant(CallerKind.SITE, "shop"), false)).isPresent();
  }

  @Test
  void onlySmallFramesBeyondTheBurstCauseAPause() {
    AtomicLong now = new AtomicLong();
    var frames = new FrameRateLimiter(10, now::get);
    assertThat(IntStream.range(0, 1_000).mapToLong(any -> frames.charge(8_000))).containsOnly(0L);
    assertThat(IntStream.range(0, 10).mapToLong(any -> frames.charge(0))).containsOnly(0L);
    assertThat(frames.charge(1)).isEqualTo(100_000_000);
    now.addAndGet(200_000_000);
    assertThat(frames.charge(1)).isZero();
  }
}
