package io.sealift.agent.envelope;

/**
 * A block with ciphertext that was altered or belongs elsewhere. None of its plain bytes were
 * released.
 */
public final class TamperedBlockException extends EnvelopeException {
  public TamperedBlockException(int segment, int block) {
    super("cannot open block %d of segment %d: tag mismatch".formatted(block, segment));
  }
}
