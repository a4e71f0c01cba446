package io.sealift.protocol.message;

/** A position with a coordinator's signature. It proves that the journal once had that state. */
public record SignedPosition(JournalPosition position, String signature) {
  /** The signature covers this purpose and the position's text. */
  public static final String PURPOSE = "sealift/1/journal-position";

  private static final int MAX_CHARACTERS = 128;

  public SignedPosition {
    if (signature.length() > MAX_CHARACTERS || !TextSanitizer.isPrintable(signature)) {
      throw new IllegalArgumentException("a signature has at most 128 characters, all printable");
    }
  }
}
