package io.sealift.agent.envelope;

import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.release.NewerReleaseException;

/**
 * Thrown when encrypted data is malformed, was altered, or needs a newer Sealift release. Another
 * copy of the data may still be intact. The exception message must not include the data.
 */
public class EnvelopeException extends FailureException {
  public EnvelopeException(String message) {
    super(FailureCode.SOURCE_CORRUPT, message);
  }

  EnvelopeException(String message, Throwable cause) {
    super(FailureCode.SOURCE_CORRUPT, message, cause);
  }

  EnvelopeException(NewerReleaseException cause) {
    super(FailureCode.NEEDS_UPGRADE, String.valueOf(cause.getMessage()), cause);
  }
}
