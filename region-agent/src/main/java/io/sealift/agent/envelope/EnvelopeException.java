package io.sealift.agent.envelope;

import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.release.NewerReleaseException;

/**
 * Sealed bytes that are malformed or were altered, or that need a newer release. Another copy of
 * them may still be good. The message must not quote sealed bytes.
 */
public class EnvelopeException extends FailureException {
  public EnvelopeException(String message) {
    super(FailureCode.SOURCE_CORRUPT, message);
  }

  EnvelopeException(String message, Throwable cause) {
    super(FailureCode.SOURCE_CORRUPT, message, cause);
  }

  EnvelopeException(NewerReleaseException newer) {
    super(FailureCode.NEEDS_UPGRADE, String.valueOf(newer.getMessage()), newer);
  }
}
