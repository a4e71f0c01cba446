package io.sealift.agent.envelope;

/**
 * Thrown when a block fails authentication, because its ciphertext was altered or moved from
 * another position. No plaintext is returned to the caller.
 */
public final class TamperedBlockException extends EnvelopeException {
  public TamperedBlockException(int segment, int block) {
    super("cannot open block %d of segment %d: tag mismatch".formatted(block, segment));
  }
}
