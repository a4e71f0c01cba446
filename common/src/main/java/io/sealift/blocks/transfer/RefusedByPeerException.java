package io.sealift.blocks.transfer;

import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;

/** The other side of a {@link SealedChannel} has refused the transfer. The refusal is authentic. */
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
