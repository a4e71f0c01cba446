package io.sealift.net.server;

import java.util.HashMap;
import java.util.Map;

/**
 * Shares a limited number of slots among clients, so that a few clients cannot starve the others. A
 * client is refused once its slot count reaches half the number of free slots. So one client gets
 * at most a third of all slots, which leaves room for other clients. Safe for use by many threads.
 *
 * @param <C> identifies a client
 */
public final class FairShareLimiter<C> {
  private final int maxSlots;
  private final int maxPerClient;
  private final Map<C, Integer> slotsByClient = new HashMap<>();
  private int usedSlots;

  public FairShareLimiter(int maxSlots) {
    this(maxSlots, maxSlots);
  }

  public FairShareLimiter(int maxSlots, int maxPerClient) {
    this.maxSlots = maxSlots;
    this.maxPerClient = maxPerClient;
  }

  /** Takes a slot for the client. Returns false if the client has reached its fair share. */
  public synchronized boolean tryAcquire(C client) {
    int clientSlots = slotsByClient.getOrDefault(client, 0);
    if (2 * clientSlots >= maxSlots - usedSlots || clientSlots >= maxPerClient) {
      return false;
    }
    add(client);
    return true;
  }

  /**
   * Takes a slot for the client unconditionally: unlike {@link #tryAcquire}, even beyond its fair
   * share or the total limit.
   */
  public synchronized void add(C client) {
    slotsByClient.merge(client, 1, Integer::sum);
    usedSlots++;
  }

  /** Returns the number of free slots. It can be negative after {@link #add}. */
  public synchronized int available() {
    return maxSlots - usedSlots;
  }

  public synchronized void release(C client) {
    slotsByClient.computeIfPresent(client, (key, count) -> count == 1 ? null : count - 1);
    usedSlots--;
  }
}
