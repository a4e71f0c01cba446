package io.sealift.protocol.message;

import io.sealift.model.release.NewerReleaseException;
import java.util.Optional;

/** A message that is malformed, out of range, or of an unknown type or version. */
public class MessageFormatException extends Exception {
  /**
   * Creates the exception with a one-line reason, which must not quote the whole invalid message.
   */
  public MessageFormatException(String reason) {
    super(reason);
  }

  public MessageFormatException(String reason, Throwable cause) {
    super(reason, cause);
  }

  /**
   * Returns the cause if the message was refused only because it needs a newer Sealift release;
   * otherwise empty.
   */
  public Optional<NewerReleaseException> newerReleaseCause() {
    return NewerReleaseException.findIn(this);
  }
}
