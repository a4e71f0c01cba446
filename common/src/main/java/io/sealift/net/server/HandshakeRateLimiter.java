package io.sealift.net.server;

import java.util.HashMap;
import java.util.Map;

/**
 * Limits the new connections that a port accepts in one period. A limit on open connections is not
 * enough: each TLS handshake takes milliseconds from the threads that serve everybody. Not
 * thread-safe.
 */
public final class HandshakeRateLimiter {
  private final int maxPerKnownClient;
  private final int maxPerUnknownClient;
  private final Map<String, Integer> countsByClient = new HashMap<>();
  private int remainingForUnknownClients;

  /**
   * Creates a budget with three limits on new connections: per known client, per unknown client,
   * and for all unknown clients together. A known client has shown valid credentials before.
   */
  public HandshakeRateLimiter(
      int maxPerKnownClient, int maxPerUnknownClient, int maxForUnknownClients) {
    this.maxPerKnownClient = maxPerKnownClient;
    this.maxPerUnknownClient = maxPerUnknownClient;
    this.remainingForUnknownClients = maxForUnknownClients;
  }

  /** Counts a new connection of a client, and returns whether it may start its handshake. */
  public boolean tryAcquire(String client, boolean isKnown) {
    if (isKnown) {
      return countsByClient.merge(client, 1, Integer::sum) <= maxPerKnownClient;
    }
    if (remainingForUnknownClients == 0
        || countsByClient.merge(client, 1, Integer::sum) > maxPerUnknownClient) {
      return false;
    }
    remainingForUnknownClients--;
    return true;
  }
}
