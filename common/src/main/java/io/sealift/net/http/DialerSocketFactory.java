package io.sealift.net.http;

import io.sealift.net.dial.DialedConnection;
import io.sealift.net.dial.Dialer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.SocketFactory;
import okhttp3.ConnectionPool;
import okhttp3.ConnectionSpec;
import okhttp3.Dispatcher;
import okhttp3.Dns;
import okhttp3.OkHttpClient;

/**
 * Makes OkHttp use the connections of a {@link Dialer}, because in OkHttp's own Happy Eyeballs an
 * address is chosen before TLS has verified the server. The dialer does the name lookup, the
 * proxy's tunnel and TLS. So OkHttp sees only plain HTTP, and all its URLs begin with {@code
 * http://}.
 */
final class DialerSocketFactory extends SocketFactory {
  private static final InetAddress PLACEHOLDER_ADDRESS = InetAddress.getLoopbackAddress();

  /** Makes OkHttp put the whole URL into the request line, as a forwarding proxy expects. */
  private static final Proxy FORWARD_PROXY =
      new Proxy(Proxy.Type.HTTP, new InetSocketAddress(PLACEHOLDER_ADDRESS, 1));

  private static final OkHttpClient BASE_CLIENT =
      new OkHttpClient.Builder()
          // Close idle connections after 5 s, before a NAT router can silently drop them.
          .connectionPool(new ConnectionPool(64, 5, TimeUnit.SECONDS))
          .connectionSpecs(List.of(ConnectionSpec.CLEARTEXT))
          .proxy(Proxy.NO_PROXY)
          .fastFallback(false)
          .followRedirects(false)
          .retryOnConnectionFailure(false)
          .readTimeout(Duration.ZERO)
          .writeTimeout(Duration.ZERO)
          .build();

  /** A step that waits for the network. */
  interface Blocking<T> {
    T run() throws IOException;
  }

  /**
   * A dummy DNS resolver that partitions the connection pool by key: OkHttp shares a connection
   * only between clients with equal resolvers.
   */
  private record PoolPartition(Object key) implements Dns {
    @Override
    public List<InetAddress> lookup(String host) {
      return List.of(PLACEHOLDER_ADDRESS);
    }
  }

  private final Blocking<Socket> connector;

  private DialerSocketFactory(Blocking<Socket> connector) {
    this.connector = connector;
  }

  /**
   * Returns a builder for an OkHttp client that reuses a pooled connection to the target, or calls
   * {@code connector} to open a new one.
   */
  static OkHttpClient.Builder client(HttpTarget target, Blocking<DialedConnection> connector) {
    return BASE_CLIENT
        .newBuilder()
        .dns(new PoolPartition(target.poolKey()))
        .proxy(target.forwardProxy().isPresent() ? FORWARD_PROXY : Proxy.NO_PROXY)
        .socketFactory(new DialerSocketFactory(() -> new OkHttpSocketAdapter(connector.run())));
  }

  /**
   * Returns a builder for a client that makes one asynchronous call on this socket. Its thread does
   * not keep the process alive.
   */
  static OkHttpClient.Builder clientOn(OkHttpSocketAdapter socket) {
    var executor =
        new ThreadPoolExecutor(
            0,
            1,
            0,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            task -> {
              Thread thread = new Thread(task, "web-socket");
              thread.setDaemon(true);
              return thread;
            });
    return BASE_CLIENT
        .newBuilder()
        .dns(new PoolPartition(socket))
        .dispatcher(new Dispatcher(executor))
        .socketFactory(new DialerSocketFactory(() -> socket));
  }

  @Override
  public Socket createSocket() throws IOException {
    return connector.run();
  }

  @Override
  public Socket createSocket(String host, int port) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Socket createSocket(InetAddress host, int port) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress localAddress, int localPort) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress localAddress, int localPort) {
    throw new UnsupportedOperationException();
  }
}
