package io.sealift.model;

/**
 * Thrown when work fails, is refused or has to stop. The message is one line for users, without
 * secrets.
 */
public class FailureException extends Exception {
  private final FailureCode code;

  public FailureException(FailureCode code, String message) {
    super(message);
    this.code = code;
  }

  public FailureException(FailureCode code, String message, Throwable cause) {
    super(message, cause);
    this.code = code;
  }

  /** Returns the failure code, which determines whether the work is retried. */
  public final FailureCode code() {
    return code;
  }
}
