package io.sealift.protocol.message;

/**
 * A {@link JournalPosition} with a coordinator's signature. It proves that the journal once had
 * that state.
 */
public record SignedJournalPosition(JournalPosition position, String signature) {
  /** The domain separation label that is signed together with the journal position. */
  public static final String PURPOSE = "sealift/1/journal-position";

  private static final int MAX_CHARACTERS = 128;

  public SignedJournalPosition {
    if (signature.length() > MAX_CHARACTERS || !TextSanitizer.isPrintable(signature)) {
      throw new IllegalArgumentException("a signature has at most 128 characters, all printable");
    }
  }
}
