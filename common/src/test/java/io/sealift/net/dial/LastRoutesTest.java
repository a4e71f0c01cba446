package io.sealift.net.dial;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.protocol.message.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LastRoutesTest {
  private static final Endpoint NORTH = new Endpoint("north.invalid", 9101);
  private static final DialRoute DIRECT = DialRoute.of(NORTH, Optional.empty());
  private static final DialRoute TUNNEL = DialRoute.of(NORTH, channel -> 0);
  private static final Dialer SERVER = new Dialer(List.of(DIRECT, TUNNEL));

  private Duration now = Duration.ZERO;
  private final LastRoutes routes = new LastRoutes(() -> now.toNanos());

  @Test
  void anAttemptThatSpansTheEndOfATunnelsFiveMinutesDoesNotRenewThem() {
    routes.recordSuccess(SERVER, Optional.empty(), TUNNEL);
    now = Duration.ofSeconds(299);
    Optional<DialRoute> preferred = routes.find(SERVER);
    assertThat(preferred).contains(TUNNEL);

    now = Duration.ofSeconds(301);
    routes.recordSuccess(SERVER, preferred, TUNNEL);

    assertThat(routes.find(SERVER)).isEmpty();
  }

  @Test
  void aSlowAttemptThatPreferredTheTunnelDoesNotReplaceADirectRoute() {
    routes.recordSuccess(SERVER, Optional.empty(), DIRECT);

    routes.recordSuccess(SERVER, Optional.of(TUNNEL), TUNNEL);

    assertThat(routes.find(SERVER)).contains(DIRECT);
  }

  @Test
  void aTunnelIsPreferredAgainIfTheDirectRoutesHaveFailed() {
    routes.recordSuccess(SERVER, Optional.empty(), TUNNEL);
    now = Duration.ofMinutes(6);
    routes.recordSuccess(SERVER, routes.find(SERVER), TUNNEL);
    assertThat(routes.find(SERVER)).contains(TUNNEL);

    routes.recordSuccess(SERVER, routes.find(SERVER), DIRECT);
    now = Duration.ofDays(1);
    assertThat(routes.find(SERVER)).contains(DIRECT);

    routes.recordSuccess(SERVER, routes.find(SERVER), TUNNEL);
    assertThat(routes.find(SERVER)).contains(TUNNEL);
  }
}
