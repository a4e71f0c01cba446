package io.sealift.net.server;

import java.util.HashMap;
import java.util.Map;

/**
 * Limits the new connections that a port accepts in one period. A limit on open connections is not
 * enough: each TLS handshake takes milliseconds from the threads that serve everybody. Not
 * thread-safe.
 */
public final class HandshakeRateLimiter {
  private final int perKnown;
  private final int perStranger;
  private final Map<String, Integer> used = new HashMap<>();
  private int leftForStrangers;

  /**
   * Creates a budget with three limits on new connections: per known client, per unknown client,
   * and for all unknown clients together. A known client has shown valid credentials before.
   */
  public HandshakeRateLimiter(int perKnown, int perStranger, int allStrangers) {
    this.perKnown = perKnown;
    this.perStranger = perStranger;
    this.leftForStrangers = allStrangers;
  }

  /** Counts a new connection of a client, and returns whether it may start its handshake. */
  public boolean admits(String client, boolean isKnown) {
    if (isKnown) {
      return used.merge(client, 1, Integer::sum) <= perKnown;
    }
    if (leftForStrangers == 0 || used.merge(client, 1, Integer::sum) > perStranger) {
      return false;
    }
    leftForStrangers--;
    return true;
  }
}
