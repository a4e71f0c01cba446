package io.sealift.runtime.privilege;

import java.io.IOException;

/**
 * Thrown when a process running as root is given a path that another user can change. The message
 * names the cause and the remedy.
 */
public final class UntrustedPathException extends IOException {
  private static final long serialVersionUID = 1;

  UntrustedPathException(String message) {
    super(message);
  }
}
