package io.sealift.cli.disk;

import java.io.IOException;

/** Thrown when a local file cannot be read or written, or has changed. Retrying does not help. */
public sealed class LocalFileException extends IOException {
  LocalFileException(String message) {
    super(message);
  }

  LocalFileException(String message, IOException cause) {
    super(message, cause);
  }

  /** The file has other bytes than an image that it was compared with. */
  public static final class Differs extends LocalFileException {
    Differs(String message) {
      super(message);
    }
  }
}
