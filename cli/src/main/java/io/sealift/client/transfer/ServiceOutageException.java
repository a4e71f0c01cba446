package io.sealift.client.transfer;

import java.io.IOException;

/** The agent answers, but its region's S3 server or key service is away. Waiting helps. */
final class ServiceOutageException extends IOException {
  ServiceOutageException(String message) {
    super(message);
  }
}
