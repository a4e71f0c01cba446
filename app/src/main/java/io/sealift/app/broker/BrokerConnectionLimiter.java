package io.sealift.app.broker;

import io.sealift.net.kafka.Principals;
import io.sealift.net.server.HandshakeRateLimiter;
import io.sealift.net.server.KnownClientAddresses;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.memory.SimpleMemoryPool;
import org.apache.kafka.common.network.InvalidReceiveException;
import org.apache.kafka.common.network.KafkaChannel;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the broker's memory and work for unauthenticated clients, and for each site. A user's own
 * Kafka client, which belongs to an access key, is limited like a site. Kafka's own limits are the
 * same for all clients, so an attacker who reaches them locks everybody out. Thread-safe.
 */
final class BrokerConnectionLimiter {
  /** The window of all rate limits. A TLS handshake times out after one to two periods. */
  static final int PERIOD_SECONDS = 10;

  private static final Logger LOGGER = LoggerFactory.getLogger(BrokerConnectionLimiter.class);

  /** The limit of concurrent TLS handshakes. Each handshake takes up to 100 KiB. */
  private static final int MAX_PENDING_HANDSHAKES = 512;

  /**
   * How many connections a Kafka user may open per rate-limit period, from the IP addresses where
   * it has authenticated before.
   */
  private static final int MAX_HANDSHAKES_PER_USER = 500;

  private static final int MAX_HANDSHAKES_PER_UNKNOWN_ADDRESS = 30;
  private static final int MAX_UNKNOWN_HANDSHAKES = 150;

  /** The limit of one site's open connections. An agent needs about 11. */
  private static final int MAX_SITE_CONNECTIONS = 200;

  /**
   * The bytes that a site may send in a period. Kafka's write quota keeps honest agents far below
   * this limit, but reconnecting evades the quota.
   */
  private static final int MAX_SITE_BYTES = 4 << 20;

  /**
   * The bytes per rate-limiting period for a site that has no Kafka ACLs, such as a removed one. It
   * is just enough for the site to send a request and receive Kafka's authorization error.
   */
  private static final int MAX_REFUSED_SITE_BYTES = 256 << 10;

  /**
   * The overhead in bytes that is charged to a site's budget for each request, on top of the
   * request's size.
   */
  private static final int REQUEST_OVERHEAD_BYTES = 256;

  /** How many addresses the broker remembers for each Kafka user. */
  static final int ADDRESSES_PER_USER = 8;

  private final KnownClientAddresses knownAddresses;
  private Predicate<String> hasAcls = user -> false;
  // The connections that have sent no request yet and so count as handshakes, oldest first.
  private final List<Connection> handshakes = new ArrayList<>();
  private final Map<String, SiteUsage> sites = new ConcurrentHashMap<>();

  private HandshakeRateLimiter handshakeLimiter = newHandshakeLimiter();

  private static final class SiteUsage {
    final List<Connection> connections = new ArrayList<>();
    final KafkaRequestFilter requestFilter;
    boolean isAllowed;
    volatile boolean isOverBudget;
    long usedBytes;

    SiteUsage(String user) {
      requestFilter =
          Principals.belongsToAccessKey(user)
              ? KafkaRequestFilter.ofProducer()
              : new KafkaRequestFilter();
    }

    /** Throws if the site exceeds a limit, which makes Kafka close the connection. */
    void require(boolean isWithinLimits) {
      if (!isWithinLimits) {
        isOverBudget = true;
        throw new InvalidReceiveException("the site sends too much");
      }
    }
  }

  /**
   * A client connection. It extends Kafka's memory pool in order to learn the size of each request
   * before Kafka reads the body.
   */
  private final class Connection extends SimpleMemoryPool {
    final SelectionKey key;
    final String address;
    String user = "";
    boolean isFromPreviousPeriod;
    int lastRequestBytes;

    Connection(SelectionKey key) {
      super(1, 1, false, null);
      this.key = key;
      this.address = ((SocketChannel) key.channel()).socket().getInetAddress().getHostAddress();
    }

    @Override
    public ByteBuffer tryAllocate(int size) {
      admit(this, size);
      return ByteBuffer.allocate(size);
    }
  }

  BrokerConnectionLimiter(KnownClientAddresses knownAddresses) {
    this.knownAddresses = knownAddresses;
  }

  /** Sets the predicate that tells whether a Kafka user has ACLs. Called at each broker start. */
  synchronized void useAclLookup(Predicate<String> aclLookup) {
    hasAcls = aclLookup;
  }

  /**
   * Registers a new connection, and returns its memory pool. If too many handshakes are pending,
   * drops the oldest handshake of the busiest client address.
   */
  synchronized MemoryPool register(SelectionKey key) {
    Connection newConnection = new Connection(key);
    Optional<String> user = knownAddresses.userOf(newConnection.address);
    if (!handshakeLimiter.tryAcquire(user.orElse(newConnection.address), user.isPresent())) {
      shutDown(key);
    } else if (addAndCheckOverflow(handshakes, newConnection, MAX_PENDING_HANDSHAKES)) {
      Map<String, Integer> countByAddress = new HashMap<>();
      handshakes.forEach(connection -> countByAddress.merge(connection.address, 1, Integer::sum));
      Connection evicted =
          Collections.max(
              handshakes,
              Comparator.comparing(connection -> countByAddress.get(connection.address)));
      handshakes.remove(evicted);
      shutDown(evicted.key);
    }
    return newConnection;
  }

  private static HandshakeRateLimiter newHandshakeLimiter() {
    return new HandshakeRateLimiter(
        MAX_HANDSHAKES_PER_USER, MAX_HANDSHAKES_PER_UNKNOWN_ADDRESS, MAX_UNKNOWN_HANDSHAKES);
  }

  private static boolean addAndCheckOverflow(
      List<Connection> connections, Connection added, int max) {
    connections.removeIf(connection -> !connection.key.isValid());
    connections.add(added);
    return connections.size() > max;
  }

  private synchronized void admit(Connection connection, int size) {
    if (connection.user.isEmpty()) {
      onAuthenticated(connection);
    }
    @Nullable SiteUsage site = sites.get(connection.user);
    if (site != null) {
      connection.lastRequestBytes = size;
      site.usedBytes += size + REQUEST_OVERHEAD_BYTES;
      site.isAllowed = site.isAllowed || hasAcls.test(connection.user);
      site.require(site.usedBytes <= (site.isAllowed ? MAX_SITE_BYTES : MAX_REFUSED_SITE_BYTES));
    }
  }

  /**
   * Checks a fully received request before Kafka parses it. The check locks only the sending site's
   * state, so other sites do not wait for the lock.
   */
  void checkRequest(KafkaChannel channel, ByteBuffer request) {
    @Nullable SiteUsage site = sites.get(channel.principal().getName());
    if (site != null) {
      synchronized (site) {
        site.require(site.requestFilter.allows(channel, request));
      }
    }
  }

  private void onAuthenticated(Connection connection) {
    connection.user = ((KafkaChannel) connection.key.attachment()).principal().getName();
    handshakes.remove(connection);
    knownAddresses.add(connection.address, connection.user);
    if (connection.user.startsWith(Principals.AGENT_PREFIX)
        || Principals.belongsToAccessKey(connection.user)) {
      SiteUsage site = sites.computeIfAbsent(connection.user, SiteUsage::new);
      if (addAndCheckOverflow(site.connections, connection, MAX_SITE_CONNECTIONS)) {
        // Above the limit, shut down the oldest connection. It stays in the list until Kafka has
        // answered and closed it, so refuse new connections only at twice the limit.
        site.require(site.connections.size() <= 2 * MAX_SITE_CONNECTIONS);
        shutDown(site.connections.get(site.connections.size() - MAX_SITE_CONNECTIONS - 1).key);
      }
    }
  }

  /**
   * Starts the next rate-limiting period. Disconnects removed sites, and clients whose handshake
   * takes too long.
   */
  synchronized void nextPeriod() {
    handshakes.stream()
        .filter(connection -> connection.isFromPreviousPeriod)
        .forEach(connection -> shutDown(connection.key));
    handshakes.forEach(connection -> connection.isFromPreviousPeriod = true);
    handshakeLimiter = newHandshakeLimiter();
    sites.forEach(this::nextPeriod);
    knownAddresses.sync();
  }

  private void nextPeriod(String user, SiteUsage site) {
    if (site.isOverBudget) {
      LOGGER.atWarn().addKeyValue("subject", user).log("a site sends too much to kafka");
    }
    site.isOverBudget = false;
    site.isAllowed = hasAcls.test(user);
    site.connections.removeIf(connection -> !connection.key.isValid());
    site.connections.stream()
        .filter(connection -> !site.isAllowed)
        .forEach(connection -> shutDown(connection.key));
    // Reset the site's byte count to the size of each connection's last request, and not to zero:
    // that request may be only half received, and then still occupies its buffer.
    site.usedBytes =
        site.connections.stream().mapToLong(connection -> connection.lastRequestBytes).sum();
  }

  /**
   * Shuts the socket down, so that Kafka sees the end of the stream and frees the connection. Kafka
   * would not notice a closed socket.
   */
  static void shutDown(SelectionKey key) {
    try {
      ((SocketChannel) key.channel()).shutdownInput().shutdownOutput();
    } catch (IOException e) {
      LOGGER.atDebug().addKeyValue("reason", e.toString()).log("connection has ended already");
    }
  }
}
