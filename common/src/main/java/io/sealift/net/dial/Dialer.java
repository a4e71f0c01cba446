package io.sealift.net.dial;

import io.sealift.protocol.message.Endpoint;
import io.sealift.runtime.config.Loopback;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * Opens connections to one server, on the first of its routes that works. If all routes fail, it
 * reports the error for the server's first address, because the user recognizes that address. Safe
 * for use by many threads.
 *
 * <p>The same private IP address can belong to different machines in different networks. So connect
 * to a server with several endpoints by TLS first, and then reach its plain ports on the verified
 * route with {@link DialRoute#toPort}.
 */
public record Dialer(List<DialRoute> ways) {
  private static final LastRoutes LAST_ROUTES = new LastRoutes(System::nanoTime);

  public Dialer {
    ways =
        ways.stream()
            .distinct()
            .sorted(Comparator.comparing(way -> way.tunnel().isPresent()))
            .toList();
  }

  /**
   * Returns a dialer that uses only the tunnel. The endpoint names the server for TLS and in
   * messages.
   */
  public static Dialer through(Endpoint server, Tunnel tunnel) {
    return new Dialer(List.of(DialRoute.of(server, tunnel)));
  }

  /** Returns a dialer that tries all IP addresses of the server's host name, without a proxy. */
  public static Dialer of(Endpoint server) {
    return of(List.of(server));
  }

  /** Returns a dialer that tries these alternative addresses of one server, without a proxy. */
  public static Dialer of(List<Endpoint> endpoints) {
    return new Dialer(
        endpoints.stream().map(each -> DialRoute.of(each, Optional.empty())).toList());
  }

  /**
   * Returns a dialer for a URL's server. If a proxy applies to the URL, only the proxy is used. For
   * plain HTTP, the dialer connects to the proxy itself and opens no tunnel.
   *
   * @throws IOException if the proxy setting is malformed
   */
  public static Dialer of(URI url, ProxySettings proxies) throws IOException {
    Optional<HttpProxy> proxy = proxies.proxyFor(url);
    return proxy.isPresent() && !url.getScheme().equals("https")
        ? of(proxy.get().endpoint())
        : new Dialer(List.of(DialRoute.of(Urls.server(url), proxy)));
  }

  /**
   * Returns a dialer that falls back to the configured proxy. Direct routes are tried first,
   * because a host must be able to reach its own site without the proxy.
   */
  public Dialer orThrough(ProxySettings proxies) {
    List<DialRoute> all = new ArrayList<>(ways);
    try {
      for (DialRoute way : ways) {
        all.add(
            DialRoute.of(
                way.endpoint(), proxies.proxyFor(URI.create("https://" + way.endpoint()))));
      }
    } catch (IOException malformed) {
      // Use only direct routes, so that a malformed proxy setting does not cut off the local site.
      // The user still sees the error on requests to the head office.
      return this;
    }
    return new Dialer(all);
  }

  /** Returns a dialer that falls back to the tunnel, after all other routes. */
  public Dialer orThrough(Tunnel tunnel) {
    return new Dialer(
        Stream.concat(ways.stream(), Stream.of(DialRoute.of(endpoint(), tunnel))).toList());
  }

  /**
   * Returns a dialer that also tries the loopback address, in case the server runs on this machine.
   * Its public address may not work from here, because many routers lack hairpin NAT.
   */
  public Dialer orThisMachine() {
    DialRoute own = DialRoute.of(new Endpoint("127.0.0.1", endpoint().port()), Optional.empty());
    return Loopback.isLoopback(endpoint().host())
        ? this
        : new Dialer(Stream.concat(ways.stream(), Stream.of(own)).toList());
  }

  /**
   * Returns the server's first endpoint. It appears in error messages, and TLS verifies its host
   * name on every route.
   */
  public Endpoint endpoint() {
    return ways.get(0).endpoint();
  }

  /**
   * Returns the route on which this process last connected to this server, or empty if it never
   * has. A tunnel is forgotten after five minutes.
   */
  public Optional<DialRoute> lastRoute() {
    return LAST_ROUTES.of(this);
  }

  /**
   * Connects without TLS. An interrupt ends the wait.
   *
   * @param reach the connect timeout for each address
   * @throws IOException if no route accepts the connection in time
   */
  public DialedConnection open(Duration reach) throws IOException {
    return open(reach, () -> {});
  }

  /**
   * Connects without TLS, and can be cancelled.
   *
   * @param reach the TCP connect timeout for each address
   * @param wanted polled while connecting; throws to cancel
   * @throws IOException if the name does not resolve, or no address connects in time
   * @throws E if {@code wanted} cancels the attempt
   */
  public <E extends Exception> DialedConnection open(Duration reach, CancellationCheck<E> wanted)
      throws IOException, E {
    return dial(reach, socket -> socket, wanted);
  }

  /**
   * Connects with TLS. An address is chosen only after its handshake succeeds, so a wrong machine
   * at one address gets no request, and the other addresses are still tried.
   *
   * @param reach the TCP connect timeout for each address
   * @param timeout for each read, also after the handshake
   * @throws IOException if no route completes the handshake
   */
  public DialedConnection openTls(SSLSocketFactory trust, Duration reach, Duration timeout)
      throws IOException {
    return openTls(trust, reach, timeout, () -> {});
  }

  /**
   * Connects with TLS, and can be cancelled.
   *
   * @param reach the TCP connect timeout for each address
   * @param timeout the timeout for each read
   * @param wanted polled while connecting; throws to cancel
   * @throws IOException if no address connects and completes the handshake in time
   * @throws E if {@code wanted} cancels the attempt
   */
  public <E extends Exception> DialedConnection openTls(
      SSLSocketFactory trust, Duration reach, Duration timeout, CancellationCheck<E> wanted)
      throws IOException, E {
    return dial(reach, socket -> secure(socket, trust, timeout), wanted);
  }

  private Socket secure(Socket plain, SSLSocketFactory trust, Duration timeout) throws IOException {
    plain.setSoTimeout(Math.toIntExact(timeout.toMillis()));
    String name = endpoint().host().replaceAll("[\\[\\]]|\\.$", "");
    SSLSocket socket = (SSLSocket) trust.createSocket(plain, name, endpoint().port(), true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }

  private <E extends Exception> DialedConnection dial(
      Duration reach, HappyEyeballs.Handshake handshake, CancellationCheck<E> wanted)
      throws IOException, E {
    HappyEyeballs race = new HappyEyeballs(this, reach, InetAddress::getAllByName, handshake);
    DialedConnection winner = race.run(wanted);
    LAST_ROUTES.connected(this, race.preferred(), winner.way());
    return winner;
  }

  /** Throws if the connection is no longer wanted. It is asked at least ten times a second. */
  @FunctionalInterface
  public interface CancellationCheck<E extends Exception> {
    void check() throws E;
  }
}
