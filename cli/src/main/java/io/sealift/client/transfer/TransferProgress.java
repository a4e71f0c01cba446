package io.sealift.client.transfer;

/** Receives the progress of a transfer. Blocks of zeros are not sent, and count as no work. */
@FunctionalInterface
public interface TransferProgress {
  /**
   * Reports how many bytes are done, and the total. Both numbers may be revised as more of the disk
   * is examined.
   */
  void report(long bytesDone, long bytesTotal);

  /** Reports why a segment has failed several times. The transfer keeps trying. */
  default void retrying(String reason) {}
}
