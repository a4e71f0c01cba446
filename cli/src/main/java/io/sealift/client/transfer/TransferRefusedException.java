package io.sealift.client.transfer;

import java.io.IOException;

/** Thrown when an agent refuses a segment permanently. Retrying does not help. */
public final class TransferRefusedException extends IOException {
  public TransferRefusedException(String reason) {
    super(reason);
  }
}
