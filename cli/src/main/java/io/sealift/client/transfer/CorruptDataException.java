package io.sealift.client.transfer;

/**
 * Thrown if downloaded data does not match its digest, or the agent reports a damaged store. The
 * caller must read from another copy of the image.
 */
public final class CorruptDataException extends TransferRefusedException {
  CorruptDataException(String reason) {
    super(reason);
  }

  CorruptDataException(String reason, Exception cause) {
    this(reason);
    initCause(cause);
  }
}
