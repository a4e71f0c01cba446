package io.sealift.protocol.message;

import java.util.Optional;

/**
 * Announces the upload or the download of one segment at an agent's control port. The bytes then
 * cross the block port, sealed with the key.
 */
public final class SegmentTransfer {
  /** Start of the {@code Authorization} header at the block port. The transfer's id follows. */
  public static final String SCHEME = "Sealift-Transfer ";

  private SegmentTransfer() {}

  /**
   * What the client sends: the key of this transfer, 32 new random bytes in base64.
   *
   * @param transfer how the agent asks for blocks, and whether it may send them compressed. By
   *     default, {@code FULL}
   */
  public record Start(String key, Optional<TransferMode> transfer) {
    // Omits the key, which must not be logged.
    @Override
    public String toString() {
      return "Start[]";
    }
  }

  /**
   * The answer to a request for the hashes of a disk's segments.
   *
   * @param hashes the encoded list, in base64
   */
  public record SegmentList(String hashes) {}

  /**
   * What the agent answers.
   *
   * @param endpoint the agent's block port
   * @param transferId allows one request there, within a minute
   */
  public record Ready(Endpoint endpoint, String transferId) {
    public Ready {
      // The id goes into the head of a request, and the agent may be hostile.
      if (!transferId.matches("[a-z0-9-]{1,64}")) {
        throw new IllegalArgumentException("the id of the transfer is malformed");
      }
    }
  }
}
