package io.sealift.client.follow;

import java.io.IOException;

/** Thrown before writing if a new template would not leave the reserved space free. */
public final class InsufficientSpaceException extends IOException {
  InsufficientSpaceException(String message) {
    super(message);
  }
}
