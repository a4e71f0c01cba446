package io.sealift.agent.attempt;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.AttemptId;
import io.sealift.model.CopyJobId;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinkConnectionScalerTest {
  private static final CopyJobId JOB = new CopyJobId("j-1");
  private static final AttemptId FIRST = new AttemptId("a-1");
  private static final AttemptId SECOND = new AttemptId("a-2");
  private final Semaphore further = new Semaphore(LinkConnectionScaler.MAX_CONNECTIONS);
  private final LinkConnectionScaler link = new LinkConnectionScaler(further);
  private long nanos;

  /**
   * Pulls over a link that carries this many kilobytes per second. Each connection carries at most
   * one window per round trip.
   */
  private int connectionsAfterPulls(long rate, Duration roundTrip, long window) {
    link.begin(JOB, FIRST, nanos);
    for (int i = 0; i < 100; i++) {
      nanos += roundTrip.toNanos();
      double roundTrips = (double) roundTrip.toNanos() / Duration.ofSeconds(1).toNanos();
      long arrived =
          (long)
              Math.min(rate * 1000 * roundTrips, (double) link.openConnections() * window * 1000);
      link.recordBytesReceived(arrived, roundTrip.toNanos(), nanos);
      while (link.tryAddConnection(FIRST)) {
        assertThat(link.openConnections())
            .isLessThanOrEqualTo(LinkConnectionScaler.MAX_CONNECTIONS);
      }
    }
    return link.openConnections();
  }

  @ParameterizedTest
  @CsvSource({
    // A fast network in one building, and loopback: one connection is enough.
    "1_250_000, PT0.0002S, 4000, 1",
    "2_400_000, PT0.00005S, 4000, 1",
    // 150 Mbit/s over 150 ms: without losses, with 0.01 % and with 0.1 % of lost packets.
    "18_750, PT0.15S, 4000, 32",
    "18_750, PT0.15S, 360, 32",
    "18_750, PT0.15S, 60, 32",
    // 1 Gbit/s over 20 ms.
    "125_000, PT0.02S, 170, 32",
    // Slow links are full with a few connections.
    "1250, PT0.05S, 60, 5",
    "125, PT0.15S, 60, 3",
  })
  void aLinkGetsAsManyConnectionsAsItsRateAndItsRoundTripNeed(
      String rate, Duration roundTrip, long window, int connections) {
    assertThat(connectionsAfterPulls(Long.parseLong(rate.replace("_", "")), roundTrip, window))
        .isEqualTo(connections);
  }

  @Test
  void noConnectionIsAddedIfTheLastOnesDidNotMakeTheLinkFaster() {
    // Each connection keeps only a few packets on their way, because most are lost.
    assertThat(connectionsAfterPulls(18_750, Duration.ofMillis(150), 8)).isEqualTo(2);
  }

  @Test
  void anAttemptAlwaysHasAConnectionAndOthersComeOnlyWhileTheLinkNeedsThem() {
    link.begin(JOB, FIRST, nanos);
    link.begin(JOB, FIRST, nanos);

    assertThat(link.openConnections()).isEqualTo(2);
    assertThat(link.tryAddConnection(FIRST)).isFalse();
  }

  @Test
  void allLinksOfAnAgentShareTheFurtherConnections() {
    assertThat(connectionsAfterPulls(18_750, Duration.ofMillis(150), 60)).isEqualTo(32);
    LinkConnectionScaler other = new LinkConnectionScaler(further);
    other.begin(JOB, FIRST, nanos);
    other.recordBytesReceived(10_000_000, Duration.ofMillis(150).toNanos(), nanos + 1_000_000_000);

    assertThat(other.tryAddConnection(FIRST)).isTrue();
    assertThat(other.tryAddConnection(FIRST)).isFalse();
    link.removeConnection();
    assertThat(other.tryAddConnection(FIRST)).isTrue();
  }

  @Test
  void theAttemptsOfAJobEndOneAfterTheOther() {
    link.begin(JOB, FIRST, nanos);
    link.begin(JOB, SECOND, nanos);
    link.begin(new CopyJobId("j-2"), new AttemptId("a-3"), nanos);
    link.recordBytesReceived(10_000_000, Duration.ofMillis(150).toNanos(), nanos + 1_000_000_000);

    assertThat(link.tryAddConnection(SECOND)).isFalse();
    assertThat(link.tryAddConnection(FIRST)).isTrue();
    assertThat(link.tryAddConnection(new AttemptId("a-3"))).isTrue();
    link.markSaturated(FIRST);
    assertThat(link.tryAddConnection(FIRST)).isFalse();
    assertThat(link.tryAddConnection(SECOND)).isTrue();
  }
}
