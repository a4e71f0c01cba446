package io.sealift.agent.server.management;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.agent.server.AgentHttpServer;
import io.sealift.agent.server.BlockingFutures;
import io.sealift.net.server.KnownClientAddresses;
import io.sealift.runtime.telemetry.RoleMetricsRegistry;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Clock;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ManagementPortTest {
  private static final String HERE = "127.0.0.1";
  private static final String THERE = "127.0.0.2";

  private final Vertx vertx = AgentHttpServer.newVertx(KnownClientAddresses.inMemory());
  private final RoleMetricsRegistry metrics = new RoleMetricsRegistry();
  private final HttpClient http = HttpClient.newHttpClient();
  private Optional<String> wanted = Optional.of(HERE);

  @AfterEach
  void stop() {
    metrics.close();
    BlockingFutures.await(vertx.close(), "stop");
  }

  private ManagementPort open() {
    return new ManagementPort(
        certificate -> new ManagementServer(vertx, metrics, Optional::empty, certificate),
        this::find,
        0,
        Optional.empty(),
        Clock.systemUTC(),
        metrics.registry());
  }

  /** The host keeps its name and changes its address. */
  private InetAddress find() throws UnknownHostException {
    String address = wanted.orElseThrow(() -> new UnknownHostException("out of the network"));
    return InetAddress.getByAddress("agents.region", InetAddress.getByName(address).getAddress());
  }

  private int ask(String host, ManagementPort port) throws IOException, InterruptedException {
    URI ready = URI.create("http://%s:%d/health/ready".formatted(host, port.port()));
    return http.send(HttpRequest.newBuilder(ready).build(), HttpResponse.BodyHandlers.discarding())
        .statusCode();
  }

  @Test
  void theServerMovesToANewAddressAndKeepsItsPort() throws Exception {
    try (ManagementPort port = open()) {
      int number = port.port();
      assertThat(ask(HERE, port)).isEqualTo(200);

      assertMoves(port, HERE, THERE);
      assertMoves(port, THERE, HERE);
      assertThat(port.port()).isEqualTo(number);
    }
  }

  private void assertMoves(ManagementPort port, String from, String to) throws Exception {
    wanted = Optional.of(to);
    port.rebindIfMoved();

    assertThat(ask(to, port)).isEqualTo(200);
    assertThatThrownBy(() -> ask(from, port)).isInstanceOf(ConnectException.class);
  }

  @Test
  void theServerKeepsListeningWhileNoAddressIsFound() throws Exception {
    try (ManagementPort port = open()) {
      wanted = Optional.empty();
      port.rebindIfMoved();

      assertThat(ask(HERE, port)).isEqualTo(200);
    }
  }

  @Test
  void theServerDoesNotStartWithoutAnAddress() {
    wanted = Optional.empty();

    assertThatThrownBy(this::open)
        .isInstanceOf(UncheckedIOException.class)
        .hasMessage("cannot open the management port: out of the network");
  }
}
