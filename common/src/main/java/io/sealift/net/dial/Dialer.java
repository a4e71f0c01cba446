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
public record Dialer(List<DialRoute> routes) {
  private static final LastRoutes LAST_ROUTES = new LastRoutes(System::nanoTime);

  public Dialer {
    routes =
        routes.stream()
            .distinct()
            .sorted(Comparator.comparing(route -> route.tunnel().isPresent()))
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
        endpoints.stream().map(endpoint -> DialRoute.of(endpoint, Optional.empty())).toList());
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
  public Dialer withFallback(ProxySettings proxies) {
    List<DialRoute> allRoutes = new ArrayList<>(routes);
    try {
      for (DialRoute route : routes) {
        allRoutes.add(
            DialRoute.of(
                route.endpoint(), proxies.proxyFor(URI.create("https://" + route.endpoint()))));
      }
    } catch (IOException e) {
      // Use only direct routes, so that a malformed proxy setting does not cut off the local site.
      // The user still sees the error on requests to the head office.
      return this;
    }
    return new Dialer(allRoutes);
  }

  /** Returns a dialer that falls back to the tunnel, after all other routes. */
  public Dialer withFallback(Tunnel tunnel) {
    return new Dialer(
        Stream.concat(routes.stream(), Stream.of(DialRoute.of(endpoint(), tunnel))).toList());
  }

  /**
   * Returns a dialer that also tries the loopback address, in case the server runs on this machine.
   * Its public address may not work from here, because many routers lack hairpin NAT.
   */
  public Dialer withLoopbackFallback() {
    DialRoute loopbackRoute =
        DialRoute.of(new Endpoint("127.0.0.1", endpoint().port()), Optional.empty());
    return Loopback.isLoopback(endpoint().host())
        ? this
        : new Dialer(Stream.concat(routes.stream(), Stream.of(loopbackRoute)).toList());
  }

  /**
   * Returns the server's first endpoint. It appears in error messages, and TLS verifies its host
   * name on every route.
   */
  public Endpoint endpoint() {
    return routes.get(0).endpoint();
  }

  /**
   * Returns the route on which this process last connected to this server, or empty if it never
   * has. A tunnel is forgotten after five minutes.
   */
  public Optional<DialRoute> lastRoute() {
    return LAST_ROUTES.find(this);
  }

  /**
   * Connects without TLS. An interrupt ends the wait.
   *
   * @param connectTimeout the connect timeout for each address
   * @throws IOException if no route accepts the connection in time
   */
  public DialedConnection open(Duration connectTimeout) throws IOException {
    return open(connectTimeout, () -> {});
  }

  /**
   * Connects without TLS, and can be cancelled.
   *
   * @param connectTimeout the TCP connect timeout for each address
   * @param cancellation polled while connecting; throws to cancel
   * @throws IOException if the name does not resolve, or no address connects in time
   * @throws E if {@code cancellation} cancels the attempt
   */
  public <E extends Exception> DialedConnection open(
      Duration connectTimeout, CancellationCheck<E> cancellation) throws IOException, E {
    return dial(connectTimeout, socket -> socket, cancellation);
  }

  /**
   * Connects with TLS. An address is chosen only after its handshake succeeds, so a wrong machine
   * at one address gets no request, and the other addresses are still tried.
   *
   * @param connectTimeout the TCP connect timeout for each address
   * @param readTimeout for each read, also after the handshake
   * @throws IOException if no route completes the handshake
   */
  public DialedConnection openTls(
      SSLSocketFactory socketFactory, Duration connectTimeout, Duration readTimeout)
      throws IOException {
    return openTls(socketFactory, connectTimeout, readTimeout, () -> {});
  }

  /**
   * Connects with TLS, and can be cancelled.
   *
   * @param connectTimeout the TCP connect timeout for each address
   * @param readTimeout the timeout for each read
   * @param cancellation polled while connecting; throws to cancel
   * @throws IOException if no address connects and completes the handshake in time
   * @throws E if {@code cancellation} cancels the attempt
   */
  public <E extends Exception> DialedConnection openTls(
      SSLSocketFactory socketFactory,
      Duration connectTimeout,
      Duration readTimeout,
      CancellationCheck<E> cancellation)
      throws IOException, E {
    return dial(
        connectTimeout, socket -> startTls(socket, socketFactory, readTimeout), cancellation);
  }

  private Socket startTls(Socket plainSocket, SSLSocketFactory socketFactory, Duration readTimeout)
      throws IOException {
    plainSocket.setSoTimeout(Math.toIntExact(readTimeout.toMillis()));
    String hostName = endpoint().host().replaceAll("[\\[\\]]|\\.$", "");
    SSLSocket socket =
        (SSLSocket) socketFactory.createSocket(plainSocket, hostName, endpoint().port(), true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }

  private <E extends Exception> DialedConnection dial(
      Duration connectTimeout, HappyEyeballs.Handshake handshake, CancellationCheck<E> cancellation)
      throws IOException, E {
    HappyEyeballs race =
        new HappyEyeballs(this, connectTimeout, InetAddress::getAllByName, handshake);
    DialedConnection winner = race.run(cancellation);
    LAST_ROUTES.recordSuccess(this, race.preferred(), winner.route());
    return winner;
  }

  /** Throws if the connection is no longer wanted. It is asked at least ten times a second. */
  @FunctionalInterface
  public interface CancellationCheck<E extends Exception> {
    void check() throws E;
  }
}
