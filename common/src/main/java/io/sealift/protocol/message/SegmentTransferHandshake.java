package io.sealift.protocol.message;

import java.util.Optional;

/**
 * The messages with which a client sets up the upload or the download of one segment at an agent's
 * control port. The data then goes through the block port, encrypted with a key that the client
 * chose.
 */
public final class SegmentTransferHandshake {
  /** Start of the {@code Authorization} header at the block port. The transfer's id follows. */
  public static final String SCHEME = "Sealift-Transfer ";

  private SegmentTransferHandshake() {}

  /**
   * The client's request to start a transfer. {@code key} is the transfer's encryption key: 32
   * fresh random bytes in base64.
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
   * The agent's response when it is ready to transfer the segment.
   *
   * @param endpoint the agent's block port
   * @param transferId a single-use token that authorizes one request to the block port, within a
   *     minute
   */
  public record Ready(Endpoint endpoint, String transferId) {
    public Ready {
      // Validate the id, because the client puts it into an HTTP header, and the agent may be
      // hostile.
      if (!transferId.matches("[a-z0-9-]{1,64}")) {
        throw new IllegalArgumentException("the id of the transfer is malformed");
      }
    }
  }
}
