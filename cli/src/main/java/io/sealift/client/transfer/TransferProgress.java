package io.sealift.client.transfer;

/**
 * A listener for the progress of an upload or download. Its byte counts exclude blocks of zeros,
 * which are not sent.
 */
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
