package io.sealift.client.disk;

import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import java.io.IOException;

/** Thrown when a local file cannot be read or written, or has changed. Retrying does not help. */
public sealed class LocalFileException extends IOException {
  public LocalFileException(String message) {
    super(message);
  }

  public LocalFileException(String message, IOException cause) {
    super(message, cause);
  }

  /**
   * Wraps this exception as {@code FILE_REFUSED} for the transfer code that is shared with agents.
   * {@link #of} unwraps it.
   */
  public FailureException asFailure() {
    return new FailureException(FailureCode.FILE_REFUSED, String.valueOf(getMessage()), this);
  }

  /**
   * Unwraps the local file error behind a failure. Any other failure becomes a plain, retryable
   * {@link IOException}.
   */
  public static IOException of(FailureException failure) {
    return failure.getCause() instanceof LocalFileException local
        ? local
        : new IOException(failure.getMessage(), failure);
  }

  /** Thrown if a VM, a mounted file system or a loop device is using the file. */
  public static final class InUse extends LocalFileException {
    InUse(String message) {
      super(message);
    }
  }

  /** A disk image file has data that cannot be decoded. */
  public static final class Damaged extends LocalFileException {
    Damaged(String message) {
      super(message);
    }
  }
}
