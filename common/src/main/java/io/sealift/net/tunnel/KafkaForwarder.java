package io.sealift.net.tunnel;

import io.sealift.net.dial.Dialer;
import io.sealift.net.dial.LoopbackSockets;
import io.sealift.net.http.ClientWebSocket;
import io.sealift.protocol.message.Endpoint;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.schedule.Worker;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.commons.io.IOUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves one broker's address {@code localhost:PORT} on a site, and carries each connection through
 * a tunnel. Kafka's clients always go to the address that the broker advertises, so the port is the
 * same in the whole cluster. Agents of one user on one machine share it: the first one listens, and
 * another takes over when that one stops. Thread-safe.
 */
public final class KafkaForwarder implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(KafkaForwarder.class);
  private static final int MAX_CONNECTIONS = 200;
  private static final Duration LOCAL_TIMEOUT = Duration.ofSeconds(10);

  private final RoleRuntime runtime = SystemRuntime.INSTANCE;
  private final TunnelClient tunnels;
  private final TunnelTarget broker;
  private final InetSocketAddress address;
  private final Worker worker = runtime.worker("kafka-forwarder");
  private final Set<SocketChannel> connections = ConcurrentHashMap.newKeySet();
  private Backoff backoff = Backoff.CONNECTION;
  private int failures;
  private long nextAttemptNanos;

  /**
   * Starts to forward in the background. Each forwarder listens once its broker has answered.
   *
   * @param brokers {@code localhost:PORT} for each broker, separated by commas
   * @return one forwarder for each broker, which the caller must close
   */
  public static List<KafkaForwarder> start(TunnelClient tunnels, String brokers) {
    List<Integer> ports =
        Stream.of(brokers.split(",", -1)).map(broker -> Endpoint.parse(broker).port()).toList();
    return ports.stream().map(port -> new KafkaForwarder(tunnels, port)).toList();
  }

  private KafkaForwarder(TunnelClient tunnels, int port) {
    this.tunnels = tunnels;
    this.broker = TunnelTarget.ofBroker(port);
    this.address = LoopbackSockets.loopbackAddress(port);
    worker.repeat(Duration.ZERO, Duration.ofSeconds(1), this::listen);
  }

  private void listen() {
    if (hasListener() || !mayAttempt()) {
      return;
    }
    try (ServerSocketChannel listener = ServerSocketChannel.open()) {
      // Bind only while the broker listens. If it runs on this machine, we would otherwise take its
      // port during a restart.
      openTunnel().close();
      listener.bind(address, MAX_CONNECTIONS);
      while (true) {
        SocketChannel accepted = listener.accept();
        // Other users of this machine must not use up the site's tunnels and traffic.
        if (connections.size() < MAX_CONNECTIONS
            && SocketOwners.read()
                .isTrusted((InetSocketAddress) accepted.getRemoteAddress(), address.getPort())) {
          connections.add(accepted);
          runtime.start("tunnel", () -> forward(accepted));
        } else {
          accepted.close();
        }
      }
    } catch (IOException e) {
      logFailure(e);
    }
  }

  private boolean hasListener() {
    try {
      Dialer.of(new Endpoint(address.getHostString(), address.getPort()))
          .open(LOCAL_TIMEOUT)
          .close();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private void forward(SocketChannel client) {
    try (client) {
      if (awaitFirstBytes(client) && mayAttempt()) {
        LoopbackSockets.configure(client);
        openTunnel().relay(client);
      }
    } catch (IOException e) {
      logFailure(e);
    } finally {
      connections.remove(client);
    }
  }

  /** Waits for the client's first bytes, so that the probes of other agents cause no traffic. */
  private static boolean awaitFirstBytes(SocketChannel client) throws IOException {
    try (Selector selector = Selector.open()) {
      client.configureBlocking(false).register(selector, SelectionKey.OP_READ);
      selector.select(LOCAL_TIMEOUT.toMillis());
    }
    client.configureBlocking(true);
    return client.socket().getInputStream().available() > 0;
  }

  private ClientWebSocket openTunnel() throws TunnelException {
    try {
      ClientWebSocket tunnel = tunnels.connect(broker);
      synchronized (this) {
        failures = 0;
      }
      return tunnel;
    } catch (TunnelException e) {
      synchronized (this) {
        backoff = e.backoff();
        if (failures++ == 0) {
          nextAttemptNanos = runtime.nanoTime();
        }
      }
      throw e;
    }
  }

  /** After a failure, lets only one of Kafka's clients try in each pause, to save traffic. */
  private synchronized boolean mayAttempt() {
    if (failures > 0 && runtime.nanoTime() - nextAttemptNanos < 0) {
      return false;
    }
    nextAttemptNanos =
        runtime.nanoTime() + backoff.withJitter(failures, runtime.random()).toNanos();
    return true;
  }

  // The agent's status names the cause, from its own probe of the tunnel.
  private static void logFailure(IOException e) {
    LOGGER.atDebug().addKeyValue("reason", e.getMessage()).log("connection to Kafka not forwarded");
  }

  @Override
  public void close() {
    worker.close();
    connections.forEach(IOUtils::closeQuietly);
  }
}
