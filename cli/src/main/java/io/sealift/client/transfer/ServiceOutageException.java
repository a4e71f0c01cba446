package io.sealift.client.transfer;

import java.io.IOException;

/**
 * Thrown if the agent is reachable, but its region's S3 server or key service is down. Retry later.
 */
final class ServiceOutageException extends IOException {
  ServiceOutageException(String message) {
    super(message);
  }
}
