package io.sealift.client.transfer;

import java.io.IOException;

/** Thrown when an agent refuses a segment permanently. Retrying does not help. */
public sealed class TransferRefusedException extends IOException permits CorruptDataException {
  public TransferRefusedException(String reason) {
    super(reason);
  }
}
