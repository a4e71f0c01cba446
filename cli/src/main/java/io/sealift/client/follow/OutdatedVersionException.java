package io.sealift.client.follow;

import java.io.IOException;

/**
 * Thrown if a site offers an outdated version without a signed rollback, which may be a replay
 * attack. The host keeps its templates.
 */
public final class OutdatedVersionException extends IOException {

  OutdatedVersionException(String message) {
    super(message);
  }
}
