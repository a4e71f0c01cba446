package io.sealift.agent.kms;

import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import java.util.EnumSet;
import java.util.Set;

/**
 * The key service refused a call or did not answer. The code tells users why. The message never
 * contains key material.
 */
public final class KmsException extends FailureException {
  private static final Set<FailureCode> CODES =
      EnumSet.of(
          FailureCode.KEY_NOT_FOUND,
          FailureCode.KEY_DISABLED,
          FailureCode.KEY_PENDING_DELETION,
          FailureCode.KEY_FOREIGN,
          FailureCode.QUOTA_EXCEEDED,
          FailureCode.KEY_SERVICE_UNAVAILABLE);

  private enum Kind {
    OTHER,
    OUTAGE,
    UNWRITABLE,
    LOST
  }

  private final Kind kind;

  /**
   * Creates an exception. {@code code} must be one of the {@code KEY_} codes, or {@code
   * QUOTA_EXCEEDED}.
   */
  public KmsException(FailureCode code, String message) {
    super(requireKeyCode(code), message);
    this.kind = Kind.OTHER;
  }

  public KmsException(FailureCode code, String message, Throwable cause) {
    super(requireKeyCode(code), message, cause);
    this.kind = Kind.OTHER;
  }

  private KmsException(Kind kind, FailureCode code, String message) {
    super(code, message);
    this.kind = kind;
  }

  /** Vault or the key ring's bucket cannot be used now. This says nothing about the keys. */
  public static KmsException outage(String message) {
    return new KmsException(Kind.OUTAGE, FailureCode.KEY_SERVICE_UNAVAILABLE, message);
  }

  public boolean isOutage() {
    return kind == Kind.OUTAGE || isUnwritable();
  }

  /** An outage in which the key ring can still be read. */
  public static KmsException unwritable(String message) {
    return new KmsException(Kind.UNWRITABLE, FailureCode.KEY_SERVICE_UNAVAILABLE, message);
  }

  public boolean isUnwritable() {
    return kind == Kind.UNWRITABLE;
  }

  /** The outer key works, but cannot decrypt this ciphertext. */
  public static KmsException lost(String message) {
    return new KmsException(Kind.LOST, FailureCode.KEY_NOT_FOUND, message);
  }

  public boolean isLost() {
    return kind == Kind.LOST;
  }

  private static FailureCode requireKeyCode(FailureCode code) {
    if (!CODES.contains(code)) {
      throw new IllegalArgumentException("not a failure of the key service: " + code);
    }
    return code;
  }
}
