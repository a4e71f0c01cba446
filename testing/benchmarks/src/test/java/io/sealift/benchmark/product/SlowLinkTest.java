package io.sealift.benchmark.product;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlowLinkTest {
  private static final InetAddress HOST = InetAddress.getLoopbackAddress();
  private static final int TIMEOUT_MILLIS = 30_000;

  @ParameterizedTest
  @CsvSource({
    "0, 0, 0",
    "99, 0, 0",
    "100, 1, 60",
    "159, 1, 1",
    "160, 1, 0",
    "259, 1, 0",
    "270, 2, 50"
  })
  void anOutageFollowsEachTimeOfWork(long elapsed, long started, long left) {
    OutageSchedule outages = new OutageSchedule(Duration.ofSeconds(100), Duration.ofSeconds(60));

    assertThat(outages.startedAfter(Duration.ofSeconds(elapsed))).isEqualTo(started);
    assertThat(outages.leftAfter(Duration.ofSeconds(elapsed))).isEqualTo(Duration.ofSeconds(left));
  }

  @Test
  void theLinkCountsBothDirections() throws IOException {
    try (SlowLink link = new SlowLink(1 << 20, Duration.ofMillis(2))) {
      SlowLink.Route route = link.newRoute();
      try (ServerSocket far = new ServerSocket(route.farPort(), 0, HOST);
          Socket client = connect(route);
          Socket server = far.accept()) {
        client.getOutputStream().write(new byte[3]);
        server.getOutputStream().write(new byte[40_000]);

        assertThat(server.getInputStream().readNBytes(3)).hasSize(3);
        assertThat(client.getInputStream().readNBytes(40_000)).hasSize(40_000);
        assertThat(link.forwardedBytes()).isEqualTo(40_003);
      }
    }
  }

  /** At this rate, a short pause of a thread is longer than a chunk. Not every run has one. */
  @RepeatedTest(8)
  void bytesArriveInTheirOrder() throws IOException {
    byte[] sent = new byte[32 << 20];
    new Random(1).nextBytes(sent);
    try (SlowLink link = new SlowLink(200 << 20, Duration.ofMillis(50))) {
      SlowLink.Route route = link.newRoute();
      try (ServerSocket far = new ServerSocket(route.farPort(), 0, HOST);
          Socket client = connect(route);
          Socket server = far.accept()) {
        // The link keeps what the client has not read yet, so this does not wait for it.
        server.getOutputStream().write(sent);
        server.shutdownOutput();

        assertThat(Arrays.mismatch(client.getInputStream().readAllBytes(), sent))
            .as("the first wrong byte")
            .isEqualTo(-1);
      }
    }
  }

  @Test
  void anOutageClosesNewConnections() throws IOException {
    try (SlowLink link = new SlowLink(1 << 20, Duration.ofMillis(2))) {
      SlowLink.Route route = link.newRoute();
      link.interrupt(new OutageSchedule(Duration.ZERO, Duration.ofDays(1)));
      try (ServerSocket far = new ServerSocket(route.farPort(), 0, HOST);
          Socket client = connect(route)) {
        assertThat(far.isBound()).isTrue();
        assertThat(client.getInputStream().read()).isEqualTo(-1);
      }
    }
  }

  @Test
  void aConnectionDoesNotSurviveAnOutage() throws IOException {
    try (SlowLink link = new SlowLink(1 << 20, Duration.ofMillis(2))) {
      SlowLink.Route route = link.newRoute();
      try (ServerSocket far = new ServerSocket(route.farPort(), 0, HOST);
          Socket client = connect(route);
          Socket server = far.accept()) {
        link.interrupt(new OutageSchedule(Duration.ZERO, Duration.ofMillis(1)));
        server.getOutputStream().write(1);

        assertThat(client.getInputStream().read()).isEqualTo(-1);
        assertThat(link.forwardedBytes()).isZero();
      }
    }
  }

  private static Socket connect(SlowLink.Route route) throws IOException {
    Socket client = new Socket(HOST, route.nearPort());
    client.setSoTimeout(TIMEOUT_MILLIS);
    return client;
  }
}
