package io.sealift.agent.kms;

import io.sealift.copy.FailureCode;
import io.sealift.copy.FailureException;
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
          FailureCode.KEY_SERVICE_UNAVAILABLE);

  private final boolean isOutage;

  /** Creates an exception. {@code code} must be one of the {@code KEY_} codes. */
  public KmsException(FailureCode code, String message) {
    super(requireKeyCode(code), message);
    this.isOutage = false;
  }

  public KmsException(FailureCode code, String message, Throwable cause) {
    super(requireKeyCode(code), message, cause);
    this.isOutage = false;
  }

  private KmsException(String message) {
    super(FailureCode.KEY_SERVICE_UNAVAILABLE, message);
    this.isOutage = true;
  }

  /** Vault or the key ring's bucket cannot be used now. This says nothing about the keys. */
  public static KmsException outage(String message) {
    return new KmsException(message);
  }

  public boolean isOutage() {
    return isOutage;
  }

  private static FailureCode requireKeyCode(FailureCode code) {
    if (!CODES.contains(code)) {
      throw new IllegalArgumentException("not a failure of the key service: " + code);
    }
    return code;
  }
}
