package io.sealift.client.transfer;

/** Bytes or hashes do not match their digest. Only another copy can help. */
public final class DigestMismatchException extends TransferRefusedException {
  DigestMismatchException(String reason) {
    super(reason);
  }

  DigestMismatchException(String reason, Exception cause) {
    this(reason);
    initCause(cause);
  }
}
