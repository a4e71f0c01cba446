package io.sealift.agent.transfer;

import io.sealift.blocks.patch.FingerprintExchange;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;

/**
 * The source has no patch for the segment yet, but will make one. A client throws this only after
 * verifying the source's signature on the response.
 */
public final class PatchPendingException extends FailureException {
  /** The HTTP status with which a source responds while it is still computing the patch. */
  public static final int STATUS_COMPUTING = 425;

  /**
   * The HTTP status of a source that needs the site's answers to a {@link FingerprintExchange}
   * first.
   */
  public static final int STATUS_NEEDS_FINGERPRINTS = 428;

  private final int status;

  public PatchPendingException(int status, String reason) {
    super(FailureCode.UNSUPPORTED, reason);
    this.status = status;
  }

  public int status() {
    return status;
  }
}
