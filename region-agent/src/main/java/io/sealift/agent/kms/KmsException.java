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

  /**
   * Creates an exception for a temporary outage of Vault or of the key ring's bucket. It does not
   * mean that a key is lost.
   */
  public static KmsException outage(String message) {
    return new KmsException(Kind.OUTAGE, FailureCode.KEY_SERVICE_UNAVAILABLE, message);
  }

  public boolean isOutage() {
    return kind == Kind.OUTAGE || isUnwritable();
  }

  /** Creates an exception for an outage in which the key ring can be read, but not written. */
  public static KmsException unwritable(String message) {
    return new KmsException(Kind.UNWRITABLE, FailureCode.KEY_SERVICE_UNAVAILABLE, message);
  }

  public boolean isUnwritable() {
    return kind == Kind.UNWRITABLE;
  }

  /**
   * Creates an exception for a ciphertext that the {@link ExternalMasterKey} cannot decrypt,
   * although that key is available.
   */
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
