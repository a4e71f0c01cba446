package io.sealift.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Optional;

/**
 * Announces the upload or the download of one segment at an agent's control port. The bytes then
 * cross the block port, sealed with the key.
 */
public final class SegmentTransfer {
  /** Start of the {@code Authorization} header at the block port. The transfer's id follows. */
  public static final String SCHEME = "Sealift-Transfer ";

  /**
   * The status of an upload if a page in the older version was not equal, but had the same
   * fingerprint.
   */
  public static final int WRONG_PAGES = 412;

  private SegmentTransfer() {}

  /**
   * What the client sends: the key of this transfer, 32 new random bytes in base64.
   *
   * @param key the key itself
   * @param sealedKey the key as HPKE encrypts it for the agent, if the client cannot reach the
   *     agent without a coordinator in between
   * @param held what the client has of the segment, if the agent may have some of it, too
   * @param packed whether each uploaded block has a length, because it may be compressed
   * @param part for a download over a slow link: replaces the whole segment
   */
  @JsonInclude(JsonInclude.Include.NON_ABSENT)
  public record Start(
      Optional<String> key,
      Optional<String> sealedKey,
      Optional<Fingerprints> held,
      Optional<Boolean> packed,
      Optional<Part> part) {
    public static Start sealed(String key, Optional<Fingerprints> held) {
      return new Start(
          Optional.empty(), Optional.of(key), held, Optional.empty(), Optional.empty());
    }

    // Omits the key, which must not be logged.
    @Override
    public String toString() {
      return "Start[]";
    }
  }

  /**
   * Fingerprints of some blocks. Only the holders of the transfer's key can compute them.
   *
   * @param blocks a bitmap of the blocks, in hexadecimal digits
   * @param tags 16 bytes for each of these blocks, in base64
   */
  public record Fingerprints(String blocks, String tags) {}

  /**
   * Asks for some blocks of a download in packed form. The bitmaps are those of {@link
   * BlockBitmap}, and an empty text names nothing.
   *
   * @param fingerprints whether only the fingerprints of the blocks' pages are sent
   * @param heldPages the pages of these blocks that the client has
   */
  public record Part(String blocks, boolean fingerprints, String heldPages) {
    /** The most pages in the blocks of one part. */
    public static final int MAX_PAGES = 16_384;

    /** An agent keeps many announcements in memory. */
    private static final int MAX_DIGITS = 8192;

    public Part {
      if (blocks.length() + heldPages.length() > MAX_DIGITS) {
        throw new IllegalArgumentException("the bitmaps of a part are too long");
      }
    }
  }

  /**
   * What the agent answers.
   *
   * @param endpoint the agent's block port
   * @param transferId allows one request there, within a minute
   * @param equal the blocks that both sides have, and that are not transferred
   */
  @JsonInclude(JsonInclude.Include.NON_ABSENT)
  public record Ready(Endpoint endpoint, String transferId, Optional<String> equal) {}

  /**
   * Asks for pages in the older version of an image that is imported.
   *
   * @param fingerprints 8 bytes for each page, in base64
   */
  public record PageSearch(String fingerprints) {
    /** The most pages in one request. */
    public static final int MAX_PAGES = 8192;
  }

  /**
   * What the agent answers.
   *
   * @param pages the number of an equal page in the older version for each page, or -1; 4 bytes
   *     each, in base64
   */
  public record FoundPages(String pages) {}
}
