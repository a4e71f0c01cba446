package io.sealift.coordinator.policy.routing;

/** How a target reaches a source. Every choice of a source prefers them in this order. */
public enum Reachability {
  /** The source's own ports answer, or the source is the head office's agent. */
  OPEN,

  /** No probe and no registration allows a prediction. */
  UNKNOWN,

  /**
   * The last probe of the head office's agent has failed. A relay is no way around that, because it
   * needs the same port.
   */
  INTERRUPTED,

  /**
   * The head office relays a remote site. That loads two uplinks, and the remote site's is often
   * metered.
   */
  RELAYED,

  CLOSED;

  /** Whether the source is open, or nothing suggests otherwise. */
  public boolean seemsOpen() {
    return this == OPEN || this == UNKNOWN;
  }

  /** Returns the place in the order for choices that treat an unknown source like an open one. */
  public Reachability rank() {
    return seemsOpen() ? OPEN : this;
  }

  public boolean isBetterThan(Reachability other) {
    return compareTo(other) < 0;
  }
}
