package io.sealift.client.transfer;

/**
 * Bytes or hashes do not match their digest, or the agent says that its store is damaged. Only
 * another copy can help.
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
