package io.sealift.net.dial;

import java.io.IOException;

/**
 * Thrown when a connection through an HTTP proxy cannot be established. The message names the
 * proxy, the port and a remedy.
 */
public final class ProxyException extends IOException {
  private static final long serialVersionUID = 1L;

  private final boolean isRefusal;

  ProxyException(String message, boolean isRefusal) {
    super(message);
    this.isRefusal = isRefusal;
  }

  /** Whether the proxy's rules forbid the connection, so that trying again does not help. */
  public boolean isRefusal() {
    return isRefusal;
  }
}
