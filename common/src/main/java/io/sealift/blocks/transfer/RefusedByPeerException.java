package io.sealift.blocks.transfer;

import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;

/**
 * Thrown if the peer of a {@link SealedChannel} refuses the transfer. The refusal arrived as an
 * authenticated message, so no third party can have forged it.
 */
public final class RefusedByPeerException extends FailureException {
  private final int status;

  RefusedByPeerException(int status, String reason) {
    super(FailureCode.CANCELLED, reason);
    this.status = status;
  }

  /** Returns the HTTP status of the refusal, which indicates whether a retry may succeed. */
  public int status() {
    return status;
  }
}
